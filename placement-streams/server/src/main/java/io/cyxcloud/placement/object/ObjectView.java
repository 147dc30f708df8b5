package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.DeletedVersion;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedUpload;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAnnotations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueTransitions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindInlineVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindKeyUses;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataQuery.ListDeleted;
import io.cyxcloud.placement.api.query.MetadataResponse.AnnotationsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CloneSpaceResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ClonesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.MovingRowsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.row.FenceRow;
import io.cyxcloud.placement.row.ProposalsRow;
import io.cyxcloud.placement.runtime.CachedRowCounter;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.PartitionHistory;
import io.cyxcloud.placement.runtime.PartitionView;
import io.cyxcloud.placement.store.DueCounter;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Read access to an object partition. Thread-safe. Reads throw {@link
 * io.cyxcloud.placement.runtime.NotServedException} once the partition is closed.
 */
public final class ObjectView implements PartitionView {
    private final OpenPartition<ObjectReply> open;
    private final Rows rows;
    private final long initialWindowMs;
    private final ObjectTables tables;
    private final GrowthTables growth;
    private final ObjectScan scan;
    private final CloneScan inherited;
    private final PartitionDigester digests;
    private final CachedRowCounter<StoredSize> counts;
    private final DueCounter dueKeys;
    private final LongAdder futureExpirations = new LongAdder();

    public ObjectView(
            OpenPartition<ObjectReply> open,
            Rows rows,
            int initialCount,
            long initialWindowMs,
            int rowsAsOfMax) {
        this.open = open;
        this.rows = rows;
        this.initialWindowMs = initialWindowMs;
        this.tables = new ObjectTables(rows);
        this.growth = new GrowthTables(rows, open.partition(), initialCount);
        this.scan = new ObjectScan(rows, rowsAsOfMax);
        this.inherited = new CloneScan(rows, Math.min(rowsAsOfMax, CloneScan.ROWS_MAX));
        this.digests = new PartitionDigester(MetadataTable.OBJECTS, open, rows);
        this.counts = new CachedRowCounter<>(open, rows, 'S', StoredSizes.CurrentTotal::new);
        this.dueKeys = rows.countDue(LifecycleIndex.after(0));
    }

    @Override
    public OpenPartition<ObjectReply> open() {
        return open;
    }

    @Override
    public PartitionDigester digests() {
        return digests;
    }

    GrowthTables growth() {
        return growth;
    }

    public LayoutRow layout() {
        return open.read(growth::layout);
    }

    /** Returns whether a growth has given a key to another partition. */
    public boolean hasMoved(BucketId bucket, String key) {
        return growth.layout().offsetBase() > 0 && !growth.owns(bucket, key);
    }

    /** Waits for a switch in progress, which hides rows before it publishes its count. */
    public int partitionCount() {
        return open.readAtomically(growth::layout).count();
    }

    public MovingRowsResponse movingRows(FindMovingRows find) {
        return open.readAtomically(() -> MovingRowsScan.page(rows, growth.layout(), find));
    }

    /** Returns the counter of this partition's objects. */
    public CachedRowCounter<StoredSize> counts() {
        return counts;
    }

    /**
     * Returns the deletion that fenced the bucket in this partition, or null. Call it before
     * reading rows: if the bucket is not fenced, those rows belong to a bucket that existed when
     * the query arrived.
     */
    public @Nullable DeletionId fencedBy(BucketId bucket) {
        if (bucket.isSnapshot()) {
            return open.read(() -> tables.clones().base(bucket)) == null
                    ? new DeletionId(bucket.value())
                    : null;
        }
        FenceRow fence = open.read(() -> tables.fence(bucket));
        return fence == null ? null : fence.deletion();
    }

    /**
     * Returns the named version, or the current one if {@code version} is null, including inline
     * bytes.
     */
    public @Nullable VersionRow version(
            BucketId bucket, String key, @Nullable VersionName version) {
        return open.readAtomically(() -> find(bucket, key, version));
    }

    /**
     * The result of {@link #lookUp}.
     *
     * @param copyLease null unless the version has streams
     */
    public record Lookup(@Nullable VersionRow version, @Nullable CopyLease copyLease) {}

    /** Like {@link #version}, with a lease that starts at a log time at which it existed. */
    public Lookup lookUp(BucketId bucket, String key, @Nullable VersionName version) {
        return open.readAtomically(() -> {
            VersionRow found = find(bucket, key, version);
            return new Lookup(
                    found,
                    found instanceof ObjectRow row && row.version().body() instanceof Streamed
                            ? CopyLease.startingAt(ClockTable.read(rows).timeMs(), readWindowMs())
                            : null);
        });
    }

    /** Returns the body of a version that exists and has no annotations, or else null. */
    public @Nullable ObjectBody onlyBody(BucketId bucket, String key, ExactVersion name) {
        return open.readAtomically(() -> {
            CloneTables.Located at =
                    tables.versions().find(bucket, key, name) instanceof ObjectRow own
                            ? new CloneTables.Located(own, bucket, name)
                            : tables.clones().inherited(bucket, key);
            if (at == null || !at.row().hasName(name)) {
                return null;
            }
            var total = ObjectKeys.annotationTotal(at.bucket(), key, at.stored().id());
            return rows.findBytes(total) == null ? at.row().version().body() : null;
        });
    }

    /** Returns annotations of a version. */
    public AnnotationsResponse annotations(FindAnnotations find) {
        DeletionId fence = fencedBy(find.bucket());
        return open.readAtomically(() -> {
            VersionTables versions = tables.versions();
            CloneTables.Located shared = tables.clones().inherited(find.bucket(), find.key());
            if (shared != null && shared.row().hasName(find.version())) {
                return new AnnotationsResponse(
                        true,
                        versions.annotations()
                                .find(
                                        shared.bucket(),
                                        find.key(),
                                        shared.stored().id(),
                                        find.name()),
                        fence);
            }
            VersionId id = find.version().id();
            if (find.asOfMs() > 0) {
                long historyMs = ClockTable.read(rows).historyMs(find.asOfMs());
                return new AnnotationsResponse(
                        historyMs >= versions.history().completeFromMs(),
                        versions.annotations().asOf(find.bucket(), find.key(), id, historyMs),
                        fence);
            }
            return new AnnotationsResponse(
                    versions.find(find.bucket(), find.key(), find.version()) != null,
                    versions.annotations().find(find.bucket(), find.key(), id, find.name()),
                    fence);
        });
    }

    /** Returns the current version without inline bytes. */
    public @Nullable VersionRow newest(BucketId bucket, String key) {
        return open.readAtomically(() -> tables.versions().newest(bucket, key));
    }

    /** Returns the partition's clock after its last command. */
    public PartitionClock clock() {
        return open.readAtomically(() -> ClockTable.read(rows));
    }

    /** Returns the history window in effect, in ms. */
    public long historyWindowMs() {
        return open.read(this::readWindowMs);
    }

    private long readWindowMs() {
        return tables.versions()
                .history()
                .proposals()
                .settings()
                .map(FoldSettings::historyWindowMs)
                .orElse(initialWindowMs);
    }

    public ProposalsRow proposals() {
        return open.read(() -> tables.versions().history().proposals());
    }

    /** Returns the range of log time for which this partition can serve as-of reads. */
    public PartitionHistory history() {
        return open.read(() -> {
            long shiftMs = ClockTable.read(rows).row().shiftMs();
            long logMs = rows.timeMs();
            long historyWindowMs = readWindowMs(); // A longer window is written after its cutoff.
            long completeFromMs = tables.versions().history().completeFromMs();
            long fromMs =
                    logMs - historyWindowMs; // Negative if the partition was never written to.
            return new PartitionHistory(
                    logMs - shiftMs,
                    (completeFromMs == 0 ? fromMs : Math.max(fromMs, completeFromMs)) - shiftMs);
        });
    }

    /** Returns the object that was current at a log time in Unix ms, including inline bytes. */
    public @Nullable ObjectRow objectAsOf(BucketId bucket, String key, long timeMs) {
        return open.readAtomically(() -> {
            long historyMs = ClockTable.read(rows).historyMs(timeMs);
            CloneTables.Located shared = tables.clones().inherited(bucket, key);
            return shared != null && shared.row().sinceMs() <= historyMs
                    ? shared.row()
                    : tables.versions().findAsOf(bucket, key, historyMs);
        });
    }

    /**
     * Returns the tag sets that a read of {@code past} as of {@code timeMs} (Unix ms) must satisfy
     * besides its own: the latest tags of that version, and those of the key's current object.
     */
    public List<Map<String, String>> latestTags(
            BucketId bucket, String key, ObjectRow past, long timeMs) {
        return open.readAtomically(() ->
                tables.versions()
                        .latestTags(bucket, key, past, ClockTable.read(rows).historyMs(timeMs)));
    }

    /** Returns the history time of a key's last change in ms, or 0 if none is known. */
    public long changedMs(BucketId bucket, String key) {
        return open.readAtomically(() -> {
            ObjectRow current = tables.versions().current(bucket, key);
            return current != null
                    ? current.sinceMs()
                    : tables.versions().history().supersededMs(bucket, key);
        });
    }

    /** Returns the purges that no purge pass has completed yet. */
    public PurgesResponse purges(FindPurges find) {
        long logMs = history().logMs();
        boolean hasExpired =
                find.checkHistory()
                        && open.read(() ->
                                tables.versions()
                                        .history()
                                        .hasExpired(rows.timeMs() - readWindowMs()));
        return open.readAtomically(
                () -> new PurgeTables(rows).pending(find.countMax(), logMs, hasExpired));
    }

    /** Returns the log time of the key's latest purge in Unix ms, or 0 if there was none. */
    public long purgedMs(BucketId bucket, String key) {
        return open.read(() -> tables.versions().history().purgedMs(bucket, key));
    }

    /**
     * Returns a listing as of a log time in Unix ms. The page may be truncated before it is full.
     */
    public Listing<ListedObject> objectsAsOf(ListQuery query, long timeMs) {
        long historyMs = clock().historyMs(timeMs);
        CloneBaseRow base = open.read(() -> tables.clones().base(query.bucket()));
        return base == null || base.sinceMs() > historyMs
                ? open.read(() -> scan.objectsAsOf(query, historyMs))
                : open.readAtomically(
                        () -> inherited.objects(query, scan.objectsAsOf(query, historyMs)));
    }

    /** Returns a page of the deleted keys. It may be truncated before it is full. */
    public Listing<ListedObject> deleted(ListDeleted list) {
        DeletionScan deletions = deletionsFrom(list.fromMs());
        return open.read(() -> deletions.keys(list.query(), list.versions()));
    }

    public @Nullable DeletedVersion deletedVersion(FindDeletedVersion find) {
        DeletionScan deletions = deletionsFrom(find.fromMs());
        return open.readAtomically(() -> deletions.version(find, readWindowMs()));
    }

    public List<Long> deletionTimesMs(BucketId bucket) {
        DeletionScan deletions = deletionsFrom(0);
        return open.read(() -> deletions.timesMs(bucket));
    }

    /** An undelete reads the moment before a deletion, which must be in the window too. */
    private DeletionScan deletionsFrom(long fromMs) {
        return new DeletionScan(
                rows, scan, tables.versions(), clock(), Math.max(fromMs, history().fromMs() + 1));
    }

    /** Returns the total stored size of the given buckets in this partition. */
    public StoredSize size(List<BucketId> buckets) {
        return buckets.stream()
                .map(bucket -> open.read(() -> tables.size(bucket)))
                .reduce(StoredSize.NONE, StoredSize::plus);
    }

    public BucketRules rules(BucketId bucket) {
        return open.read(() -> tables.rules(bucket));
    }

    /** Returns a page of the existing inline versions with their bytes, oldest first. */
    public StoredVersionsResponse inlineVersions(FindInlineVersions find) {
        return new RelocationScan(open, rows, tables).inline(find);
    }

    /** Returns the total of the inline bodies that await packing. */
    public StoredSize unpacked() {
        return layout().phase().isReadable()
                ? open.read(() -> BodyTables.unpacked(rows))
                : StoredSize.NONE;
    }

    /** Returns a page of the versions that are due for a lifecycle transition. */
    public StoredVersionsResponse dueTransitions(FindDueTransitions find) {
        return new TransitionScan(open, rows, tables).page(find);
    }

    /** Returns the versions of those members whose bytes are still in their pack. */
    public StoredVersionsResponse packedVersions(List<PackMember> members) {
        return new RelocationScan(open, rows, tables).packed(members);
    }

    /** Returns a page of the rows that need some key-encryption keys. */
    public KeyUsesResponse keyUses(FindKeyUses find) {
        return open.read(() -> KeyUseScan.page(rows, find));
    }

    /** Returns whether idle ticks have yet to index some keys under changed lifecycle rules. */
    public boolean isLifecycleIndexOutdated() {
        return open.read(() -> tables.lifecycleIndex().isOutdated());
    }

    /**
     * Returns the number of keys that are due for a lifecycle action.
     *
     * @throws TimeoutException after a {@link System#nanoTime}; the next call continues
     */
    public long dueKeyCount(long untilNs) throws TimeoutException {
        while (!open.readBetweenCommands(
                () -> dueKeys.moveTo(LifecycleIndex.after(ClockTable.read(rows).timeMs())))) {
            if (System.nanoTime() - untilNs >= 0) {
                throw new TimeoutException("the due keys are still being counted");
            }
        }
        return dueKeys.count();
    }

    /** Counts the expirations that the writes since the partition was opened may lead to. */
    public LongAdder futureExpirations() {
        return futureExpirations;
    }

    /** Starts a scan for items that lifecycle rules may expire. */
    public LifecycleScan lifecycleScan() {
        return new LifecycleScan(open, rows);
    }

    /** Returns when a lifecycle rule expires the current version, or null if none does. */
    public @Nullable Expiry expiry(BucketId bucket, String key, ObjectRow current) {
        Lifecycle lifecycle = open.read(() -> tables.lifecycle(bucket));
        return Expirations.of(lifecycle, key, current.version());
    }

    public @Nullable PartPage parts(
            BucketId bucket, String key, UploadId upload, int afterPart, int partsMax) {
        return open.read(() -> tables.parts(bucket, key, upload, afterPart, partsMax));
    }

    public Listing<ListedObject> objects(ListQuery query) {
        return open.read(() -> isClone(query.bucket()))
                ? open.readAtomically(() -> inherited.objects(query, scan.objects(query)))
                : open.read(() -> scan.objects(query));
    }

    public Listing<ListedVersion> versions(VersionsQuery query) {
        return open.readAtomically(
                () -> isClone(query.bucket()) ? inherited.versions(query) : scan.versions(query));
    }

    public Listing<ListedUpload> uploads(UploadsQuery query) {
        return open.read(() -> scan.uploads(query));
    }

    /** Returns the log time of a purge of the key after a snapshot was taken, in Unix ms, or 0. */
    public long purgedSinceSnapshotMs(BucketId snapshot, String key) {
        CloneBaseRow base =
                snapshot.isSnapshot() ? open.read(() -> tables.clones().base(snapshot)) : null;
        long purgedMs = base == null ? 0 : purgedMs(base.source(), key);
        return base != null && purgedMs >= base.sinceMs() ? purgedMs : 0;
    }

    /** Returns the {@link #latestTags} of a snapshot's object; none for any other bucket. */
    public List<Map<String, String>> tagsSinceSnapshot(BucketId snapshot, String key) {
        return !snapshot.isSnapshot()
                ? List.of()
                : open.readAtomically(() -> {
                    CloneBaseRow base = tables.clones().base(snapshot);
                    CloneTables.Located past =
                            base == null ? null : tables.clones().atCut(base, key);
                    return base == null || past == null
                            ? List.of()
                            : tables.versions()
                                    .latestTags(base.source(), key, past.row(), base.sinceMs());
                });
    }

    public Listing<ListedObject> claims(ListQuery query) {
        return open.read(() -> scan.claims(query));
    }

    /** Lists the purged keys, as objects with the times of their latest purges. */
    public Listing<ListedObject> purgedKeys(ListQuery query) {
        return open.read(() -> scan.purgedKeys(query));
    }

    public UnreplicatedResponse unreplicated(FindUnreplicated find) {
        return open.readAtomically(() -> new ReplicationQueue(rows).page(find));
    }

    public ClonesResponse clones(FindClones find) {
        return open.readAtomically(() -> new CloneReports(rows, tables).clones(find));
    }

    public CloneSpaceResponse cloneSpace(FindCloneSpace find) {
        return open.read(() -> new CloneReports(rows, tables).space(find));
    }

    private boolean isClone(BucketId bucket) {
        return tables.clones().base(bucket) != null;
    }

    private @Nullable VersionRow find(BucketId bucket, String key, @Nullable VersionName name) {
        VersionRow own = tables.versions().find(bucket, key, name);
        CloneTables.Located shared = own == null ? tables.clones().inherited(bucket, key) : null;
        return shared != null && (name == null || shared.row().hasName(name)) ? shared.row() : own;
    }
}
