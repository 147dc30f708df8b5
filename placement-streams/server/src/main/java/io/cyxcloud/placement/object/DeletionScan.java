package io.cyxcloud.placement.object;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.placement.api.query.DeletedVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.object.ObjectScan.RowVerdict;
import io.cyxcloud.placement.restore.core.DeletionRange;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Reads one partition's deleted keys and versions, for an undelete. Read like {@link Rows}. */
final class DeletionScan {
    private static final int SUFFIX_BYTES = 2 * Long.BYTES;

    /** A history row, and the history time at which it was superseded. */
    private record Past(ObjectRow row, long untilMs) {}

    private final Rows rows;
    private final ObjectScan scan;
    private final VersionTables versions;
    private final PartitionClock clock;
    private final long fromMs;

    /** Takes the log time of the earliest deletion to return, in Unix ms. */
    DeletionScan(
            Rows rows, ObjectScan scan, VersionTables versions, PartitionClock clock, long fromMs) {
        this.rows = rows;
        this.scan = scan;
        this.versions = versions;
        this.clock = clock;
        this.fromMs = clock.historyMs(fromMs);
    }

    /** Returns a page that may be truncated before it is full. */
    Listing<ListedObject> keys(ListQuery query, boolean withVersions) {
        BucketId bucket = query.bucket();
        AtomicReference<Past> last = new AtomicReference<>();
        Listing<ListedObject> keys =
                scan.escaped(
                        'k',
                        SUFFIX_BYTES,
                        query,
                        (at, _) -> {
                            String key = ObjectKeys.historyKey(at);
                            Past past = deletedObject(bucket, key);
                            if (past != null) {
                                last.set(past);
                            }
                            return new RowVerdict(
                                    past != null,
                                    StoreKeys.after(ObjectKeys.historyOfKey(bucket, key)));
                        },
                        (key, _) -> {
                            Past past = Objects.requireNonNull(last.get());
                            return ObjectScan.listed(
                                    key, past.row().withSince(logMs(past.untilMs())));
                        });
        return withVersions
                ? Listing.mergePartiallyScanned(
                        List.of(keys, keysWithVersions(query)), query.keysMax())
                : keys;
    }

    private Listing<ListedObject> keysWithVersions(ListQuery query) {
        return scan.escaped(
                'g',
                SUFFIX_BYTES,
                query,
                (at, _) -> {
                    if (DeletionTables.untilMs(at) < fromMs) {
                        return RowVerdict.SKIP;
                    }
                    String key = ObjectKeys.escapedKey(at, SUFFIX_BYTES);
                    return new RowVerdict(
                            true, StoreKeys.after(ObjectKeys.ofKey('g', query.bucket(), key)));
                },
                (key, _) -> new Listing.Item<>(key, null, new ListedObject(key, 0, "", 0, "")));
    }

    /**
     * Returns the object that a key had before its deletion, or null. A client that deletes all
     * versions, newest first, makes each older one current for a moment. Those do not count.
     */
    private @Nullable Past deletedObject(BucketId bucket, String key) {
        if (versions.current(bucket, key) != null) {
            return null;
        }
        long firstMs = Math.max(fromMs, versions.history().purgedMs(bucket, key) + 1);
        Past[] found = {null};
        Bytes prefix = ObjectKeys.historyOfKey(bucket, key);
        rows.scanBackward(
                prefix,
                StoreKeys.after(prefix),
                (at, bytes) -> {
                    var past =
                            new Past(
                                    VersionTables.OBJECT.decode(bytes),
                                    ObjectKeys.historyUntilMs(at));
                    boolean counts =
                            past.untilMs() >= firstMs
                                    && (found[0] == null || uncovered(bucket, key, past, found[0]));
                    if (counts) {
                        found[0] = past;
                    }
                    return counts;
                });
        // The last object of such a key was deleted before the range.
        return found[0] == null
                        || versions.hasUndeletedAbove(bucket, key, found[0].row().sequence())
                ? null
                : found[0];
    }

    /**
     * Returns whether deleting a version made an older one current only in passing: that soon went
     * too, or the newer one has been undeleted.
     */
    private boolean uncovered(BucketId bucket, String key, Past newer, Past older) {
        return newer.row().sequence() > older.row().sequence()
                && (versions.noncurrent(bucket, key, newer.row().sequence()) != null
                        || (older.untilMs() - newer.untilMs() <= DeletionRange.PAUSE_MS_MAX
                                && versions.noncurrent(bucket, key, older.row().sequence())
                                        == null));
    }

    /** Call it within an atomic read. */
    @Nullable DeletedVersion version(FindDeletedVersion find, long historyWindowMs) {
        DeletionTables.Entry entry =
                versions.deletions()
                        .find(
                                find.bucket(),
                                find.key(),
                                find.belowSequence(),
                                one -> one.untilMs() >= fromMs);
        return entry == null
                ? null
                : new DeletedVersion(
                        entry.version() instanceof ObjectRow row
                                ? versions.withCurrentBody(find.bucket(), find.key(), row)
                                : null,
                        entry.version() instanceof MarkerRow marker ? marker : null,
                        logMs(entry.untilMs()),
                        CopyLease.startingAt(clock.timeMs(), historyWindowMs));
    }

    List<Long> timesMs(BucketId bucket) {
        return versions.deletions().timesMs(bucket).stream().map(this::logMs).toList();
    }

    private long logMs(long historyMs) {
        return historyMs - clock.row().shiftMs();
    }
}
