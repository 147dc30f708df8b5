package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState.BucketActive;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.client.PurgeClient;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.QueryService;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.TestRestore;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The real object and chunk processors behind the real client, with a packer that moves no bytes.
 */
final class PackFixture implements CommandLog, EndOffsetSource {
    static final int OBJECT_PARTITIONS = 2;
    static final long MINUTE_MS = 60_000;
    static final long LEASE_MS = 60 * MINUTE_MS;
    static final long HORIZON_MS = 300 * MINUTE_MS;
    static final int ENTRY_BYTES = 16;

    final QueryService queries;
    final Metadata metadata;
    final PurgeClient purges;
    final StateCounts counts;
    final BucketId bucket;
    final FoldTask chunks;
    final List<FoldTask> objects = new ArrayList<>();
    final List<ObjectEvent> events = new ArrayList<>();
    final List<ObjectNotification> notifications = new ArrayList<>();
    final Set<StreamId> deleted = new HashSet<>();
    final Set<ChunkId> deletedChunks = new HashSet<>();
    final List<Integer> requestedTicks = new ArrayList<>();
    long nowMs = 1_000_000_000_000L;

    /** Whether the stream events of each command are delivered twice. */
    boolean repeatsEvents;

    /** The offset of placements for which queries wait. */
    long placementsEnd;

    private final List<TopicLog<ObjectCommand>> commands = new ArrayList<>();
    final TopicLog<ShardEvent> shardEvents = new TopicLog<>(Topics.SHARD_EVENTS, 0);
    final TopicLog<PlacementEvent> placements = new TopicLog<>(Topics.PLACEMENTS, 0);
    final TopicLog<StreamEvent> streams = new TopicLog<>(Topics.STREAM_EVENTS, 0);
    final ServedPartitions served = new ServedPartitions();
    private final TopicLog<BucketCommand> bucketCommands =
            new TopicLog<>(Topics.BUCKET_COMMANDS, 0);
    private final FoldTask buckets;
    private final Path directory;
    private final FoldLimits limits;
    private long idCount = 100;

    PackFixture(Path directory) {
        this(directory, OBJECT_PARTITIONS);
    }

    PackFixture(Path directory, int partitionCount) {
        this.directory = directory;
        limits = limits(HORIZON_MS, partitionCount, requestedTicks::add);
        addPartitions(partitionCount);
        chunks =
                FoldTask.of(
                        directory,
                        AggregateKind.CHUNKS,
                        served,
                        limits,
                        0,
                        List.of(placements, streams, shardEvents));
        queries =
                new QueryService(
                        served,
                        this,
                        _ -> List.of(),
                        partition ->
                                CompletableFuture.completedFuture(
                                        apply(partition, new IdleTick(command()))));
        buckets =
                FoldTask.of(
                        directory,
                        AggregateKind.BUCKETS,
                        served,
                        limits,
                        0,
                        List.of(bucketCommands));
        metadata = new RoutedMetadata(queries, this, Duration.ofMinutes(1));
        purges = new PurgeClient(queries, Duration.ofMinutes(1));
        counts = new StateCounts(queries, Duration.ofMinutes(1));
        bucket = Given.BUCKET;
        setWindow(HORIZON_MS);
    }

    void addPartitions(int count) {
        for (int i = objects.size(); i < count; i++) {
            commands.add(new TopicLog<>(Topics.OBJECT_COMMANDS, i));
            objects.add(
                    FoldTask.of(
                            directory,
                            AggregateKind.OBJECTS,
                            served,
                            limits,
                            i,
                            List.of(commands.get(i))));
        }
    }

    LayoutRow layout(int partition) {
        return served.object(partition).layout();
    }

    static FoldSettings settings(long windowMs) {
        return new FoldSettings(windowMs, 3 * LEASE_MS);
    }

    void setWindow(long windowMs) {
        broadcast(() -> proposal(windowMs));
    }

    ProposeSettings proposal(long windowMs) {
        return new ProposeSettings(command(), "a", settings(windowMs), List.of());
    }

    CommandId command() {
        return Given.command(++idCount);
    }

    /** Places a pack with one entry per key. */
    List<Packed> pack(List<WrappedKey> keys) {
        StreamId pack = new StreamId(Given.id(++idCount));
        placements.append(StreamWrites.placed(pack, nowMs, nowMs + LEASE_MS), nowMs);
        var shape =
                new PackShape(
                        "COMPACT",
                        List.of(),
                        RedundancyScheme.RS_4_2,
                        ENTRY_BYTES * keys.size(),
                        keys.size());
        List<Packed> entries = new ArrayList<>();
        for (WrappedKey key : keys) {
            entries.add(
                    new Packed(
                            pack,
                            entries.size(),
                            entries.size() * ENTRY_BYTES,
                            ENTRY_BYTES,
                            key,
                            nowMs + LEASE_MS,
                            shape));
        }
        return entries;
    }

    List<Packed> pack(int entryCount) {
        return pack(Stream.generate(() -> inline().key()).limit(entryCount).toList());
    }

    /** Places a stream of one chunk. */
    Streamed streamed() {
        StreamManifest stream = Given.stream(++idCount, 400);
        placements.append(StreamWrites.placed(stream.stream(), nowMs, nowMs + LEASE_MS), nowMs);
        return new Streamed(List.of(stream));
    }

    Inline inline() {
        return Given.inline(++idCount, ENTRY_BYTES);
    }

    /** Writes a new pack with an entry for each key, and returns its id. */
    StreamId putPack(String... keys) {
        List<Packed> entries = pack(keys.length);
        for (int i = 0; i < keys.length; i++) {
            put(keys[i], entries.get(i), 0);
        }
        return entries.getFirst().pack();
    }

    ObjectReply put(String key, ObjectBody body, long restoredFromMs) {
        return put(bucket, key, body, restoredFromMs);
    }

    ObjectReply put(BucketId into, String key, ObjectBody body, long restoredFromMs) {
        return put(into, key, body, restoredFromMs, null);
    }

    ObjectReply put(
            BucketId into,
            String key,
            ObjectBody body,
            long restoredFromMs,
            @Nullable CopyLease lease) {
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(Given.id(++idCount)), nowMs),
                        ObjectContent.withoutParts("e" + idCount, Map.of(), body),
                        ObjectAttributes.DEFAULT.withStorageClass("COMPACT"));
        return metadata.execute(
                new CommitObject(
                        command(),
                        into,
                        key,
                        version,
                        new Always(),
                        WriteMethod.PUT,
                        restoredFromMs,
                        List.of(),
                        RequestOrigin.UNKNOWN,
                        lease));
    }

    void delete(String key) {
        metadata.execute(
                new DeleteObject(command(), bucket, key, new Always(), nowMs, null, false));
    }

    /** Starts a restore. The race runs between the lookups of a key and its command. */
    PointInTimeRestore restore(Point to, Runnable race) {
        var row = new BucketRow("b", bucket, "o", "", 0, new BucketActive(), command());
        return TestRestore.start(
                metadata,
                row,
                to,
                () -> {
                    race.run();
                    return UUID.randomUUID();
                });
    }

    /** Undeletes a key. The race runs before each command. */
    List<RestoreStep> undelete(BucketId in, String key, Undeletion.Scope scope, Runnable race) {
        var row = new BucketRow("b", in, "o", "", 0, new BucketActive(), command());
        Supplier<UUID> ids =
                () -> {
                    race.run();
                    return command().value();
                };
        return TestRestore.run(
                TestRestore.undelete(metadata, row, scope, ids), key, TestRestore.ALL, false);
    }

    /**
     * Folds the object commands again with another initial window, and returns the rows of tables.
     */
    List<Map<String, String>> replay(Path directory, long historyWindowMs, String tables) {
        List<Map<String, String>> rows = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            FoldTask task =
                    FoldTask.of(
                            directory,
                            AggregateKind.OBJECTS,
                            new ServedPartitions(),
                            limits(historyWindowMs, limits.initialPartitionCount(), _ -> {}),
                            i,
                            List.of(commands.get(i)));
            task.drain();
            rows.add(task.rows(tables));
        }
        return rows;
    }

    static FoldLimits limits(long historyWindowMs) {
        return limits(historyWindowMs, OBJECT_PARTITIONS, _ -> {});
    }

    private static FoldLimits limits(
            long historyWindowMs, int partitionCount, IntConsumer sendIdleTick) {
        return new FoldLimits(
                MembershipLimits.DEFAULT,
                GarbageLimits.of(historyWindowMs, 3 * LEASE_MS),
                partitionCount,
                1,
                sendIdleTick);
    }

    void purge(String key) {
        metadata.execute(Given.purge(command(), bucket, key, null));
    }

    ObjectRow current(String key) {
        return metadata.object(bucket, key).orElseThrow();
    }

    /** Returns the commands that move versions into one new pack. */
    List<RelocateData> repack(List<StoredVersion> versions) {
        List<RelocateData> moves = new ArrayList<>();
        if (!versions.isEmpty()) {
            List<Packed> entries = pack(versions.stream().map(v -> dataKey(v.row())).toList());
            versions.forEach(
                    version -> moves.add(version.relocateTo(command(), entries.get(moves.size()))));
        }
        return moves;
    }

    /** Moves all members of the packs into one new pack. */
    void compact(List<StreamId> packs) {
        sweep();
        metadata.relocate(repack(metadata.packMembers(packs)));
    }

    List<StreamId> candidates(CompactionReason reason) {
        sweep();
        List<StreamId> packs = new ArrayList<>();
        Bytes cursor = Bytes.EMPTY;
        do {
            PacksResponse page = metadata.packsToCompact(0, reason, nowMs + 1, cursor, 2);
            page.packs().forEach(pack -> packs.add(pack.pack()));
            cursor = page.next();
        } while (cursor.size() > 0);
        return packs;
    }

    /** Returns what a purge that began at a log time waits for. */
    Map<StreamId, RemnantKind> remnants(long purgeMs) {
        sweep();
        Map<StreamId, RemnantKind> found = new HashMap<>();
        Bytes cursor = Bytes.EMPTY;
        do {
            RemnantsResponse page =
                    purges.remnants(
                            new FindRemnants(0, purgeMs, purgeMs + LEASE_MS, List.of(), cursor));
            page.remnants().forEach(remnant -> found.put(remnant.stream(), remnant.kind()));
            cursor = page.next();
        } while (cursor.size() > 0);
        return found;
    }

    /** Reports to every partition that the backup has all relocations so far. */
    void backUp() {
        long backedUpMs = nowMs;
        broadcast(() -> new AdvancePurge(command(), backedUpMs, -1));
    }

    List<StoredVersion> inlineVersions(long beforeMs) {
        List<StoredVersion> versions = new ArrayList<>();
        for (int partition = 0; partition < layout(0).count(); partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                StoredVersionsResponse page =
                        metadata.inlineVersions(partition, beforeMs, cursor, 2);
                versions.addAll(page.versions());
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        if (beforeMs == Long.MAX_VALUE) {
            assertThat(counts.backlog(MetadataTable.OBJECTS, layout(0).count()))
                    .isEqualTo(versions.size());
        }
        return versions;
    }

    static WrappedKey dataKey(ObjectRow row) {
        return switch (row.version().body()) {
            case Inline inline -> inline.key();
            case Packed packed -> packed.key();
            case Streamed streamed -> streamed.streams().getFirst().key();
        };
    }

    void broadcast(Supplier<ObjectCommand> command) {
        for (int partition = 0; partition < layout(0).count(); partition++) {
            apply(partition, command.get());
        }
    }

    /** Advances log time in steps that are no clock jumps, and sweeps after each. */
    void advance(long minutes) {
        for (long left = minutes; left > 0; left -= 30) {
            nowMs += Math.min(left, 30) * MINUTE_MS;
            broadcast(() -> new IdleTick(command()));
            sweep();
        }
    }

    /** Lets the chunk partition catch up, and returns all streams whose deletion was ordered. */
    Set<StreamId> sweep() {
        chunks.setClock(nowMs);
        chunks.drain();
        for (int step = 0; step < 4; step++) {
            chunks.punctuate(nowMs);
        }
        for (var command : chunks.take(Topics.DISK_COMMANDS)) {
            ((DeleteShards) command).shards().forEach(shard -> deletedChunks.add(shard.chunk()));
        }
        deletedChunks.forEach(chunk -> deleted.add(chunk.stream()));
        return deleted;
    }

    @Override
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        if (value instanceof BucketCommand command) {
            bucketCommands.append(command, nowMs);
            buckets.drain();
            return CompletableFuture.completedFuture(new LogPosition(0, buckets.read[0] - 1L));
        }
        return CompletableFuture.completedFuture(
                new LogPosition(partition, apply(partition, (ObjectCommand) value)));
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        if (topic.equals(Topics.OBJECT_COMMANDS)) {
            return objects.size();
        }
        return topic.equals(Topics.WITH_INITIAL_COUNT) ? limits.initialPartitionCount() : 1;
    }

    @Override
    public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
        if (topic.equals(Topics.PLACEMENTS)) {
            return CompletableFuture.completedFuture(placementsEnd);
        }
        return CompletableFuture.completedFuture(0L); // Commands are applied on append.
    }

    @Override
    public void close() {}

    ObjectReply execute(int partition, ObjectCommand command) {
        long offset = apply(partition, command);
        return served.object(partition).open().outcome(offset, command.commandId()).orElseThrow();
    }

    synchronized long apply(int partition, ObjectCommand command) {
        commands.get(partition).append(command, ++nowMs);
        FoldTask task = objects.get(partition);
        task.drain();
        events.addAll(task.peek(Topics.OBJECT_EVENTS));
        List<StreamEvent> emitted = task.peek(Topics.STREAM_EVENTS, to -> to <= 0);
        notifications.addAll(task.take(Topics.NOTIFICATIONS));
        for (int copy = repeatsEvents ? 2 : 1; copy > 0; copy--) {
            emitted.forEach(event -> streams.append(event, nowMs));
        }
        return task.read[0] - 1L;
    }
}
