package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.UndeleteBucket;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForClone;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.RetainedHistory;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.DeletedVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAnnotations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBacklog;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunkCounts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindChunks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCodedStreams;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletionTimes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueTransitions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindGenerations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHistory;
import io.cyxcloud.placement.api.query.MetadataQuery.FindInlineVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindJobs;
import io.cyxcloud.placement.api.query.MetadataQuery.FindKeyUses;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastChange;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastPurge;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPacks;
import io.cyxcloud.placement.api.query.MetadataQuery.FindParts;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSetting;
import io.cyxcloud.placement.api.query.MetadataQuery.FindStoredSize;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataQuery.ListClaims;
import io.cyxcloud.placement.api.query.MetadataQuery.ListDeleted;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjects;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjectsAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.ListPurges;
import io.cyxcloud.placement.api.query.MetadataQuery.ListStoredVersions;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.AnnotationsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunkCountsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ChunksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CloneSpaceResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ClonesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.CodedStreamsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletedBucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletedVersionResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.DeletionTimesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.GenerationsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.HistoryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.JobsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LastChangeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.LastPurgeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PartsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.SettingResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredSizeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.SettingRow;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.client.routing.StaleReads;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Metadata} by routing queries to partition owners and appending commands to the
 * event log.
 */
public final class RoutedMetadata implements Metadata {
    private final RetryingQueryClient client;
    private final Partitions partitions;
    private final CommandExecutor commands;
    private final BucketDirectory buckets;
    private final BucketNames names =
            new BucketNames(
                    () -> bucketPages(new FindBuckets("", "", null, FindBuckets.COUNT_MAX)));
    private final MergedReads merged;
    private final FenceAwareWrites writes;
    private final BucketDeletion deletion;
    private final BucketRulesBroadcast rulesBroadcast;
    private final LogClock clock;
    private final Duration deadline;
    private final MetadataRoute route;
    private final CommandLog log;
    private final @Nullable BucketId settingsOf;
    private final AtomicReference<RoutedMetadata> pinned = new AtomicReference<>(this);
    private @Nullable Metadata staleOk; // guarded by this

    /**
     * Creates a client.
     *
     * @param route closed with the client, unlike the log
     * @param deadline the timeout of each call
     */
    public RoutedMetadata(MetadataRoute route, CommandLog log, Duration deadline) {
        this(route, log, deadline, null);
    }

    private RoutedMetadata(
            MetadataRoute route, CommandLog log, Duration deadline, @Nullable Partitions current) {
        this.route = route;
        this.log = log;
        this.clock = new LogClock(System::currentTimeMillis);
        this.client = new RetryingQueryClient(route);
        this.partitions = new Partitions(log, client, current);
        this.commands = new CommandExecutor(log, client, partitions);
        this.buckets = new BucketDirectory(client);
        this.merged = new MergedReads(client, partitions);
        this.writes = new FenceAwareWrites(client, commands, buckets, Clock.systemUTC());
        this.deletion = new BucketDeletion(commands, Clock.systemUTC());
        this.rulesBroadcast = new BucketRulesBroadcast(client, commands, Clock.systemUTC());
        this.deadline = deadline;
        this.settingsOf = null;
    }

    /**
     * Creates a client that shares the query client and clock of another but has its own bucket
     * directory or log.
     */
    private RoutedMetadata(
            RoutedMetadata source,
            BucketDirectory buckets,
            CommandLog log,
            @Nullable BucketId settingsOf) {
        this.settingsOf = settingsOf;
        this.route = source.route;
        this.log = log;
        this.clock = source.clock;
        this.client = source.client;
        this.partitions = source.partitions;
        this.commands = new CommandExecutor(log, client, partitions);
        this.buckets = buckets;
        this.merged = new MergedReads(client, partitions);
        this.writes = new FenceAwareWrites(client, commands, buckets, Clock.systemUTC());
        this.deletion = new BucketDeletion(commands, Clock.systemUTC());
        this.rulesBroadcast = new BucketRulesBroadcast(client, commands, Clock.systemUTC());
        this.deadline = source.deadline;
    }

    @Override
    public Optional<BucketRow> bucket(String name) {
        return buckets.find(name, Deadline.in(deadline));
    }

    @Override
    public Optional<BucketRow> resolve(String name) {
        return buckets.resolve(name, Deadline.in(deadline));
    }

    @Override
    public BucketsResponse buckets(FindBuckets query) {
        return client.query(query, BucketsResponse.class, Deadline.in(deadline));
    }

    @Override
    public BucketReply execute(BucketCommand command) {
        Deadline until = Deadline.in(deadline);
        BucketReply reply = commands.execute(command, until);
        if (reply instanceof BucketDone(BucketRow row)) {
            rulesBroadcast.ensure(row, until);
        }
        if (command instanceof UndeleteBucket undo && reply instanceof BucketDone) {
            // A writer lifts a fence that this misses.
            var _ =
                    commands.executeInAll(
                            new ObjectCommand.UnfenceBucket(
                                    undo.commandId(), undo.bucket(), undo.deletion()),
                            Deadline.in(deadline));
        }
        if (command instanceof CreateBucket && reply instanceof BucketDone(BucketRow row)) {
            buckets.cache(row);
        } else {
            buckets.invalidate(command.name());
        }
        return reply;
    }

    @Override
    public Optional<BucketRules> rules(String name) {
        Deadline until = Deadline.in(deadline);
        Optional<BucketRow> row = buckets.find(name, until);
        row.ifPresent(found -> rulesBroadcast.ensure(found, until));
        return row.map(BucketRow::rules);
    }

    @Override
    public Optional<SettingRow> setting(String name, BucketSetting setting) {
        return Optional.ofNullable(
                client.query(
                                new FindSetting(name, setting, settingsOf),
                                SettingResponse.class,
                                Deadline.in(deadline))
                        .row());
    }

    @Override
    public JobsResponse jobs(FindJobs query) {
        return client.query(query, JobsResponse.class, Deadline.in(deadline));
    }

    @Override
    public BucketReply deleteBucket(String name, RequestOrigin origin) {
        Deadline until = Deadline.in(deadline);
        try {
            Optional<BucketRow> row = buckets.find(name, until);
            if (row.isEmpty()) {
                return new BucketRejected(Rejection.NO_SUCH_BUCKET, name);
            }
            if (hasVersions(row.get().bucket(), until)) { // avoids fencing writers unnecessarily
                return new BucketRejected(Rejection.BUCKET_NOT_EMPTY, name);
            }
            return deletion.delete(name, origin, history().fromMs(), until);
        } finally {
            buckets.invalidate(name);
        }
    }

    @Override
    public Stream<DeletedBucket> deletedBuckets(String prefix) {
        long fromMs = history().fromMs();
        return storedDeletedBuckets(prefix).filter(one -> one.deletedMs() >= fromMs);
    }

    @Override
    public void forgetDeletedBuckets() {
        storedDeletedBuckets("")
                .min(Comparator.comparingLong(DeletedBucket::deletedMs))
                .ifPresent(oldest ->
                        deletion.forget(oldest, history().fromMs(), Deadline.in(deadline)));
    }

    private Stream<DeletedBucket> storedDeletedBuckets(String prefix) {
        Function<Bytes, DeletedBucketsResponse> read =
                after ->
                        client.query(
                                new FindDeletedBuckets(prefix, after),
                                DeletedBucketsResponse.class,
                                Deadline.in(deadline));
        var end = new DeletedBucketsResponse(List.of(), Bytes.EMPTY);
        return Stream.iterate(
                        read.apply(Bytes.EMPTY),
                        page -> !page.rows().isEmpty(),
                        page -> page.next().size() == 0 ? end : read.apply(page.next()))
                .flatMap(page -> page.rows().stream());
    }

    @Override
    public ObjectReply execute(ObjectCommand.ForKey command) {
        return advanceClock(writes.execute(command, Deadline.in(deadline)));
    }

    @Override
    public List<CompletableFuture<ObjectReply>> executeAll(List<ObjectCommand.ForKey> batch) {
        return writes.executeAll(batch, Deadline.in(deadline)).stream()
                .map(reply -> reply.thenApply(this::advanceClock))
                .toList();
    }

    private ObjectReply advanceClock(ObjectReply reply) {
        if (reply instanceof ObjectRejected rejected) {
            clock.advanceTo(rejected.logMs());
        }
        return reply;
    }

    @Override
    public long logMs() {
        return clock.nowMs();
    }

    @Override
    public FoundVersion find(BucketId bucket, String key, @Nullable VersionName version) {
        return find(bucket, key, (id, partition) -> new FindObject(partition, id, key, version));
    }

    @Override
    public void advanceLogTime(BucketId bucket, String key) {
        commands.tick(Partitions.of(bucket, key, objectPartitions()), Deadline.in(deadline));
    }

    @Override
    public OptionalLong timeMs(LogPosition position) {
        return commands.timeMs(position);
    }

    @Override
    public FoundVersion findAsOf(BucketId bucket, String key, long timeMs) {
        return find(bucket, key, (id, partition) -> new FindObjectAsOf(partition, id, key, timeMs));
    }

    private FoundVersion find(
            BucketId bucket,
            String key,
            BiFunction<BucketId, Integer, MetadataQuery> queryFactory) {
        Deadline until = Deadline.in(deadline);
        return inBucket(
                bucket,
                until,
                id -> {
                    ObjectResponse response =
                            queryOwner(
                                    id,
                                    key,
                                    p -> queryFactory.apply(id, p),
                                    ObjectResponse.class,
                                    until);
                    return new FencedRead<>(
                            new FoundVersion(
                                    response.row(),
                                    response.marker(),
                                    response.versioned(),
                                    response.expiry(),
                                    response.purgedMs(),
                                    response.latestTags(),
                                    response.copyLease()),
                            response.fencedBy());
                });
    }

    @Override
    public Optional<List<AnnotationRow>> annotations(
            BucketId bucket, String key, ObjectRow version, @Nullable String name) {
        return findAnnotations(bucket, key, version, name, 0);
    }

    @Override
    public Optional<List<AnnotationRow>> annotationsAsOf(
            BucketId bucket, String key, ObjectRow version, long timeMs) {
        return findAnnotations(bucket, key, version, null, timeMs);
    }

    private Optional<List<AnnotationRow>> findAnnotations(
            BucketId bucket, String key, ObjectRow version, @Nullable String name, long asOfMs) {
        Deadline until = Deadline.in(deadline);
        var exact = new ExactVersion(version.sequence(), version.id());
        return inBucket(
                bucket,
                until,
                id -> {
                    var response =
                            queryOwner(
                                    id,
                                    key,
                                    p -> new FindAnnotations(p, id, key, exact, name, asOfMs),
                                    AnnotationsResponse.class,
                                    until);
                    return new FencedRead<>(
                            response.exists() ? Optional.of(response.rows()) : Optional.empty(),
                            response.fencedBy());
                });
    }

    @Override
    public StoredSize size(List<BucketId> buckets) {
        Deadline until = Deadline.in(deadline);
        StoredSize sum = StoredSize.NONE;
        for (int at = 0; at < buckets.size(); at += FindStoredSize.BUCKETS_MAX) {
            List<BucketId> batch =
                    buckets.subList(at, Math.min(buckets.size(), at + FindStoredSize.BUCKETS_MAX));
            sum =
                    merged
                            .queryAllPartitions(
                                    partition -> new FindStoredSize(partition, batch),
                                    StoredSizeResponse.class,
                                    until)
                            .stream()
                            .map(StoredSizeResponse::size)
                            .reduce(sum, StoredSize::plus);
        }
        return sum;
    }

    @Override
    public RetainedHistory history() {
        List<HistoryResponse> retained =
                merged.queryAllPartitions(
                        FindHistory::new, HistoryResponse.class, Deadline.in(deadline));
        return new RetainedHistory(
                retained.stream().mapToLong(HistoryResponse::fromMs).max().orElse(0),
                retained.stream().mapToLong(HistoryResponse::historyWindowMs).min().orElse(0),
                retained.stream().map(HistoryResponse::historyMs).toList());
    }

    @Override
    public long purgedMs(BucketId bucket, String key) {
        return queryOwner(
                        bucket,
                        key,
                        p -> new FindLastPurge(p, bucket, key),
                        LastPurgeResponse.class,
                        Deadline.in(deadline))
                .logMs();
    }

    @Override
    public boolean hasChangedSince(BucketId bucket, String key, List<Long> endsMs) {
        return queryOwner(
                                bucket,
                                key,
                                p -> new FindLastChange(p, bucket, key),
                                LastChangeResponse.class,
                                Deadline.in(deadline))
                        .historyMs()
                > endsMs.get(Partitions.of(bucket, key, endsMs.size()));
    }

    @Override
    public Optional<PartPage> parts(
            BucketId bucket, String key, UploadId upload, int afterPart, int partsMax) {
        Deadline until = Deadline.in(deadline);
        return inBucket(
                bucket,
                until,
                id -> {
                    PartsResponse response =
                            queryOwner(
                                    id,
                                    key,
                                    p -> new FindParts(p, id, key, upload, afterPart, partsMax),
                                    PartsResponse.class,
                                    until);
                    return new FencedRead<>(
                            Optional.ofNullable(response.page()), response.fencedBy());
                });
    }

    @Override
    public ObjectPage list(ListQuery query) {
        Deadline until = Deadline.in(deadline);
        return inBucket(
                query.bucket(),
                until,
                id -> merged.listOnce(ListObjects::new, with(query, id), until));
    }

    @Override
    public ObjectPage listAsOf(ListQuery query, long timeMs) {
        Deadline until = Deadline.in(deadline);
        return inBucket(
                query.bucket(),
                until,
                id ->
                        merged.listOnce(
                                (p, page) -> new ListObjectsAsOf(p, page, timeMs),
                                with(query, id),
                                until));
    }

    @Override
    public ObjectPage listDeleted(ListQuery query, long fromMs, boolean versions) {
        return merged.listOnce(
                        (p, page) -> new ListDeleted(p, page, fromMs, versions),
                        query,
                        Deadline.in(deadline))
                .value();
    }

    @Override
    public Optional<DeletedVersion> deletedVersion(
            BucketId bucket, String key, long fromMs, long belowSequence) {
        return Optional.ofNullable(
                queryOwner(
                                bucket,
                                key,
                                p -> new FindDeletedVersion(p, bucket, key, fromMs, belowSequence),
                                DeletedVersionResponse.class,
                                Deadline.in(deadline))
                        .version());
    }

    @Override
    public List<Long> deletionTimesMs(BucketId bucket) {
        return merged
                .queryAllPartitions(
                        partition -> new FindDeletionTimes(partition, bucket),
                        DeletionTimesResponse.class,
                        Deadline.in(deadline))
                .stream()
                .flatMap(response -> response.timesMs().stream())
                .toList();
    }

    @Override
    public VersionPage versions(VersionsQuery query) {
        Deadline until = Deadline.in(deadline);
        return inBucket(query.bucket(), until, id -> merged.versionsOnce(with(query, id), until));
    }

    @Override
    public UploadPage uploads(UploadsQuery query) {
        Deadline until = Deadline.in(deadline);
        return inBucket(query.bucket(), until, id -> merged.uploadsOnce(with(query, id), until));
    }

    @Override
    public List<ChunkLocation> chunks(StreamId stream, int firstChunk, int chunkCount) {
        FindChunks query = new FindChunks(partitions.of(stream), stream, firstChunk, chunkCount);
        return client.query(query, ChunksResponse.class, Deadline.in(deadline)).chunks();
    }

    @Override
    public Metadata pinnedTo(BucketRow bucket) {
        return new RoutedMetadata(this, BucketDirectory.pinnedTo(client, bucket), log, settingsOf);
    }

    @Override
    public Metadata withSettingsOf(DeletedBucket bucket) {
        return new RoutedMetadata(this, buckets, log, bucket.row().bucket());
    }

    @Override
    public Metadata fencedBy(Runnable check) {
        return new RoutedMetadata(this, buckets, log.fencedBy(check), settingsOf);
    }

    @Override
    public Metadata pinned() {
        CommandLog now = log.pinned();
        return pinned.updateAndGet(last ->
                last.log.equals(now) ? last : new RoutedMetadata(this, buckets, now, settingsOf));
    }

    @Override
    public int chunkPartitions() {
        return partitions.chunkCount();
    }

    @Override
    public HeldShardsResponse shardsOnDisk(
            int partition, DiskId disk, @Nullable ChunkId from, int chunksMax) {
        FindHeldShards query = new FindHeldShards(partition, disk, from, chunksMax);
        return client.query(query, HeldShardsResponse.class, Deadline.in(deadline));
    }

    @Override
    public ChunkCountsResponse chunkCounts(int partition) {
        var query = new FindChunkCounts(partition, List.of());
        return client.query(query, ChunkCountsResponse.class, Deadline.in(deadline));
    }

    @Override
    public CodedStreamsResponse streamsCodedAs(int partition, ChunkCoding coding, Bytes after) {
        var query = new FindCodedStreams(partition, coding, after);
        return client.query(query, CodedStreamsResponse.class, Deadline.in(deadline));
    }

    @Override
    public GenerationsResponse generations(StreamId stream) {
        var query = new FindGenerations(partitions.of(stream), stream);
        return client.query(query, GenerationsResponse.class, Deadline.in(deadline));
    }

    @Override
    public void releaseClaims(ObjectCommand.ReleaseClaims command) {
        var _ = commands.executeInAll(command, Deadline.in(deadline));
    }

    @Override
    public List<Long> appendToAll(ObjectCommand command) {
        return commands.appendToAll(command, Deadline.in(deadline));
    }

    @Override
    public List<ObjectReply> executeIn(List<Integer> partitions, ForClone command) {
        Deadline until = Deadline.in(deadline);
        return client.inParallel(
                partitions.stream()
                        .<Supplier<ObjectReply>>map(
                                partition -> () -> commands.execute(command, partition, until))
                        .toList(),
                until);
    }

    @Override
    public ClonesResponse clones(FindClones query) {
        return client.query(query, ClonesResponse.class, Deadline.in(deadline));
    }

    @Override
    public CloneSpaceResponse cloneSpace(FindCloneSpace query) {
        return client.query(query, CloneSpaceResponse.class, Deadline.in(deadline));
    }

    @Override
    public ObjectPage claims(ListQuery query) {
        return merged.listOnce(ListClaims::new, query, Deadline.in(deadline)).value();
    }

    @Override
    public ObjectPage purgedKeys(ListQuery query) {
        return merged.listOnce(ListPurges::new, query, Deadline.in(deadline)).value();
    }

    @Override
    public boolean isClaimed(BucketId bucket, String key) {
        Deadline until = Deadline.in(deadline);
        return partitions.inOwner(
                bucket,
                key,
                partition -> {
                    var query = new ListClaims(partition, new ListQuery(bucket, key, "", "", 1));
                    ObjectPage page = client.query(query, ObjectPageResponse.class, until).page();
                    partitions.requireOwner(partition, bucket, key, until);
                    return page.entries().stream().anyMatch(first -> first.key().equals(key));
                });
    }

    @Override
    public UnreplicatedResponse unreplicated(FindUnreplicated query) {
        return client.query(query, UnreplicatedResponse.class, Deadline.in(deadline));
    }

    @Override
    public int objectPartitions() {
        return partitions.objectCount();
    }

    @Override
    public <T> T acrossPartitions(IntFunction<T> underCount) {
        return partitions.across(() -> Deadline.in(deadline), underCount);
    }

    @Override
    public StoredVersionsResponse inlineVersions(
            int partition, long beforeMs, Bytes after, int countMax) {
        var query = new FindInlineVersions(partition, beforeMs, after, countMax);
        return client.query(query, StoredVersionsResponse.class, Deadline.in(deadline));
    }

    @Override
    public StoredSize unpacked(int partition) {
        var query = new FindBacklog(MetadataTable.OBJECTS, partition);
        return client.query(query, StoredSizeResponse.class, Deadline.in(deadline)).size();
    }

    @Override
    public StoredVersionsResponse dueTransitions(int partition, long nowMs, Bytes after) {
        var query = new FindDueTransitions(partition, nowMs, after);
        return client.query(query, StoredVersionsResponse.class, Deadline.in(deadline));
    }

    @Override
    public StoredPageResponse storedVersions(int partition, VersionsQuery query) {
        var list = new ListStoredVersions(partition, query);
        return client.query(list, StoredPageResponse.class, Deadline.in(deadline));
    }

    @Override
    public KeyUsesResponse keyUses(int partition, List<String> kekIds, Bytes after) {
        var query = new FindKeyUses(partition, kekIds, after);
        return client.query(query, KeyUsesResponse.class, Deadline.in(deadline));
    }

    @Override
    public List<ObjectReply> rewrap(List<RewrapKeys> rewraps) {
        return new RelocationClient(client, commands, deadline)
                .execute(names.attribute(rewraps, _ -> "key-rotation"));
    }

    @Override
    public PacksResponse packsToCompact(
            int partition, CompactionReason reason, long beforeMs, Bytes after, int countMax) {
        var query = new FindPacks(partition, reason, beforeMs, after, countMax);
        return client.query(query, PacksResponse.class, Deadline.in(deadline));
    }

    @Override
    public List<StoredVersion> packMembers(List<StreamId> packs) {
        return new RelocationClient(client, commands, deadline).members(packs);
    }

    @Override
    public List<ObjectReply> relocate(List<RelocateData> relocations) {
        List<ObjectReply> replies =
                new RelocationClient(client, commands, deadline)
                        .execute(
                                names.attribute(
                                        relocations,
                                        move ->
                                                move.storageClass() == null
                                                        ? "packing"
                                                        : "lifecycle"));
        replies.forEach(this::advanceClock);
        return replies;
    }

    @Override
    public synchronized Metadata staleOk() {
        if (staleOk == null) {
            StaleReads stale = new StaleReads(route, log);
            staleOk = new RoutedMetadata(stale, stale, deadline, partitions);
        }
        return staleOk;
    }

    @Override
    public void close() {
        client.close();
        synchronized (this) {
            if (staleOk != null) {
                staleOk.close();
            }
        }
    }

    private <A extends MetadataResponse> A queryOwner(
            BucketId bucket,
            String key,
            IntFunction<MetadataQuery> query,
            Class<A> type,
            Deadline until) {
        return partitions.inOwner(bucket, key, p -> client.query(query.apply(p), type, until));
    }

    private boolean hasVersions(BucketId bucket, Deadline until) {
        VersionPage page =
                merged.versionsOnce(new VersionsQuery(bucket, "", "", "", null, 1), until).value();
        return !page.entries().isEmpty();
    }

    /**
     * Runs a read in a bucket. If the bucket is fenced, repeats the read in the bucket that now has
     * its name.
     */
    private <T> T inBucket(
            BucketId bucket, Deadline until, Function<BucketId, FencedRead<T>> read) {
        BucketId id = bucket;
        while (true) {
            FencedRead<T> result = read.apply(id);
            if (result.fencedBy() == null) {
                return result.value();
            }
            BucketRow current =
                    buckets.successor(id, until)
                            .orElseThrow(() -> new NoSuchBucketException("the bucket was deleted"));
            if (current.bucket().equals(id)) {
                return result.value();
            }
            id = current.bucket();
        }
    }

    private static ListQuery with(ListQuery query, BucketId bucket) {
        return new ListQuery(
                bucket, query.prefix(), query.delimiter(), query.startAfter(), query.keysMax());
    }

    private static VersionsQuery with(VersionsQuery query, BucketId bucket) {
        return new VersionsQuery(
                bucket,
                query.prefix(),
                query.delimiter(),
                query.keyMarker(),
                query.versionMarker(),
                query.entriesMax());
    }

    private static UploadsQuery with(UploadsQuery query, BucketId bucket) {
        return new UploadsQuery(
                bucket,
                query.prefix(),
                query.delimiter(),
                query.keyMarker(),
                query.uploadIdMarker(),
                query.uploadsMax());
    }
}
