package io.cyxcloud.placement.topology;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.disk.DiskCommand.DeleteShards;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.DiskEvent.DiskSuspected;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent.BucketFenced;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataQuery.FindHeldShards;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.identity.IdentityView;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.LifecycleScan.Step;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.QueryService;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.NotServedException;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.live.TemporaryStores;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the topology's wiring: topics, RocksDB stores, positions, outcomes and event ids. */
class PlacementTopologyTest {
    private static final long T0 = 1_000_000;
    private static final Bytes H = Bytes.EMPTY;
    private static final GarbageLimits GARBAGE = GarbageLimits.of(10_000, 60_000);

    private final ServedPartitions served = new ServedPartitions();
    private final List<Integer> ticks = new ArrayList<>();
    @TempDir private Path stateDir;
    private TopologyTestDriver driver;

    private long clockMs = T0;

    @BeforeEach
    void start() {
        Properties properties = new Properties();
        properties.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
        properties.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "none:1");
        properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDir.toString());
        driver =
                new TopologyTestDriver(
                        PlacementTopology.build(
                                served,
                                new FoldLimits(MembershipLimits.DEFAULT, GARBAGE, 1, 1, ticks::add),
                                SourceSeek.UNSUPPORTED,
                                TemporaryStores::named),
                        properties,
                        Instant.ofEpochMilli(T0));
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    private <T> void pipe(Topic<T> topic, byte[] key, T value) {
        TestInputTopic<byte[], byte[]> input =
                driver.createInputTopic(
                        topic.name(), new ByteArraySerializer(), RecordMarker.SERIALIZER);
        input.pipeInput(key, AvroCodec.forEvents(topic.valueType()).encode(value));
    }

    private List<TestRecord<byte[], byte[]>> records(Topic<?> topic) {
        TestOutputTopic<byte[], byte[]> output =
                driver.createOutputTopic(
                        topic.name(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        return output.readRecordsToList();
    }

    private <T> List<T> read(Topic<T> topic) {
        AvroCodec<T> codec = AvroCodec.forEvents(topic.valueType());
        return records(topic).stream().map(record -> codec.decode(record.value())).toList();
    }

    private void commit(long number, String key) {
        pipe(
                Topics.OBJECT_COMMANDS,
                RecordKeys.ofObject(Given.BUCKET, key),
                CommitObject.withoutAnnotations(
                        Given.command(number),
                        Given.BUCKET,
                        key,
                        Given.version(number, 1),
                        new Always()));
    }

    @Test
    void aCommitIsDecidedStoredForwardedAndPublished() {
        CompletableFuture<Void> second = served.object(0).open().whenApplied(1);
        commit(1, "a");
        assertThat(second).isNotDone();
        commit(2, "b");
        assertThat(second).isCompleted();

        ObjectView view = served.object(0);
        assertThat(view.open().applied()).isEqualTo(1);
        assertThat(view.open().outcome(1, Given.command(2)))
                .containsInstanceOf(ObjectWritten.class);
        assertThat(((ObjectRow) requireNonNull(view.version(Given.BUCKET, "b", null))).version())
                .isEqualTo(Given.version(2, 1));
        List<TestRecord<byte[], byte[]>> events = records(Topics.OBJECT_EVENTS);
        assertThat(events).hasSize(2);
        assertThat(events.get(1).key()).isEqualTo(RecordKeys.ofObject(Given.BUCKET, "b"));
        assertThat(
                        new String(
                                events.get(1).headers().lastHeader("cyx-event-id").value(),
                                StandardCharsets.UTF_8))
                .isEqualTo("cyx.object-commands/0/1/0");
        assertThat(
                        AvroCodec.forEvents(Topics.OBJECT_EVENTS.valueType())
                                .decode(events.get(1).value()))
                .isInstanceOf(ObjectCommitted.class);
    }

    @Test
    void noRequestWaitsForAnAbandonedTask() {
        List<CompletableFuture<Void>> waits = new ArrayList<>();
        served.inputs().values().forEach(open -> waits.add(open.whenApplied(9)));
        served.abandon();
        served.inputs().values().forEach(open -> waits.add(open.whenApplied(9)));

        assertThat(waits)
                .hasSize(10)
                .extracting(CompletableFuture::exceptionNow)
                .hasOnlyElementsOfType(NotServedException.class);
    }

    @Test
    void fenceRepliesAndRejectsLaterCommits() {
        commit(1, "a");
        pipe(
                Topics.OBJECT_COMMANDS,
                RecordKeys.ofBucket(Given.BUCKET),
                new FenceBucket(Given.command(2), Given.BUCKET, Given.deletion(1)));
        commit(3, "b");
        var open = served.object(0).open();
        assertThat(open.outcome(1, Given.command(2))).contains(new PartitionFenced(false, 0));
        assertThat(open.outcome(2, Given.command(3)))
                .hasValueSatisfying(reply ->
                        assertThat(((ObjectRejected) reply).reason())
                                .isEqualTo(Rejection.BUCKET_FENCED));
        assertThat(read(Topics.OBJECT_EVENTS)).hasSize(2).last().isInstanceOf(BucketFenced.class);
    }

    @Test
    void lifecycleScanExpiresNoncurrentVersions() {
        LifecycleRule rule =
                new LifecycleRule(
                        "r",
                        true,
                        LifecycleFilter.ofPrefix("k"),
                        false,
                        null,
                        1,
                        1,
                        0,
                        List.of(),
                        List.of());
        Lifecycle lifecycle =
                new Lifecycle(List.of(rule), TransitionMinimum.ALL_STORAGE_CLASSES_128K, 1);
        pipe(
                Topics.OBJECT_COMMANDS,
                RecordKeys.ofBucket(Given.BUCKET),
                new ApplyBucketRules(
                        Given.command(9),
                        Given.BUCKET,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        lifecycle,
                        notifications()));
        for (int number = 1; number <= 4; number++) {
            commit(number, "k");
        }
        ObjectView view = served.object(0);
        List<ForKey> due = view.lifecycleScan().step(T0).due();
        assertThat(due).hasSize(2);
        due.forEach(command ->
                pipe(
                        Topics.OBJECT_COMMANDS,
                        RecordKeys.ofObject(Given.BUCKET, command.key()),
                        command));
        assertThat(view.versions(new VersionsQuery(Given.BUCKET, "", "", "", null, 9)).items())
                .hasSize(2);
        assertThat(view.futureExpirations().sum()).as("three for each write").isEqualTo(12);
        assertThat(view.lifecycleScan().step(T0)).isEqualTo(new Step(List.of(), true));
        assertThat(read(Topics.NOTIFICATIONS))
                .extracting(ObjectNotification::event)
                .containsExactly(
                        EventType.OBJECT_CREATED_PUT,
                        EventType.OBJECT_CREATED_PUT,
                        EventType.OBJECT_CREATED_PUT,
                        EventType.OBJECT_CREATED_PUT,
                        EventType.LIFECYCLE_EXPIRATION_DELETE,
                        EventType.LIFECYCLE_EXPIRATION_DELETE);
    }

    private static BucketNotifications notifications() {
        return new BucketNotifications(
                "b",
                "o",
                List.of(
                        new NotificationRule(
                                "r",
                                "arn:aws:sns:::t",
                                List.of(EventType.OBJECT_CREATED, EventType.LIFECYCLE_EXPIRATION),
                                null,
                                null)));
    }

    @Test
    void skipsCorruptCommand() {
        driver.createInputTopic(
                        Topics.OBJECT_COMMANDS.name(),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())
                .pipeInput(new byte[16], new byte[] {1, 2, 3});
        commit(1, "a");
        var open = served.object(0).open();
        assertThat(open.outcome(0, Given.command(0))).containsInstanceOf(ObjectRejected.class);
        assertThat(open.outcome(1, Given.command(1))).containsInstanceOf(ObjectWritten.class);
        assertThat(served.object(0).futureExpirations().sum()).as("without rules").isZero();
    }

    @Test
    void bucketsAreServed() {
        pipe(
                Topics.BUCKET_COMMANDS,
                RecordKeys.ofText("b"),
                new CreateBucket(Given.command(1), "b", Given.BUCKET, "me", "", 5));
        assertThat(served.bucket(0).buckets(new FindBuckets("", "", null, 10)).rows()).hasSize(1);
        assertThat(requireNonNull(served.bucket(0).bucket("b")).bucket()).isEqualTo(Given.BUCKET);
        assertThat(read(Topics.BUCKET_EVENTS)).singleElement().isInstanceOf(BucketCreated.class);
    }

    @Test
    void servesUsersAndEmitsEventsKeyedByAccessKey() {
        CreateUser create =
                new CreateUser(Given.command(1), "alice", "Alice", "%064x".formatted(1), false, 5);
        String accessKey = "CYXKEYAAAAAAAAAAAAAA";
        EncryptedSecret secret =
                new EncryptedSecret(
                        new WrappedKey(
                                "kek", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8])),
                        Bytes.EMPTY);
        pipe(Topics.IDENTITY_COMMANDS, RecordKeys.ofText("alice"), create);
        pipe(
                Topics.IDENTITY_COMMANDS,
                RecordKeys.ofText(accessKey),
                new CreateAccessKey(
                        Given.command(2),
                        "alice",
                        accessKey,
                        secret,
                        AccessKeyStatus.ACTIVE,
                        KeyLimits.NONE,
                        6));
        pipe(Topics.IDENTITY_COMMANDS, RecordKeys.ofText("alice"), create);

        IdentityView view = served.identity(0);
        assertThat(view.users()).singleElement().satisfies(u -> assertThat(u.keys()).hasSize(1));
        assertThat(view.open().outcome(2, create.commandId()))
                .isEqualTo(view.open().outcome(0, create.commandId()));
        assertThat(view.findReply(Given.command(1)))
                .isEqualTo(view.open().outcome(0, create.commandId()).orElseThrow());
        List<TestRecord<byte[], byte[]>> events = records(Topics.IDENTITY_EVENTS);
        assertThat(events).hasSize(2);
        assertThat(events.getLast().key()).isEqualTo(RecordKeys.ofText(accessKey));
        assertThat(
                        AvroCodec.forEvents(Topics.IDENTITY_EVENTS.valueType())
                                .decode(events.getLast().value()))
                .isInstanceOfSatisfying(
                        AccessKeyCreated.class,
                        created -> assertThat(created.secret()).isEqualTo(secret));
    }

    @Test
    void chunksJoinPlacementsAndAcknowledgements() {
        ChunkId chunk = new ChunkId(new StreamId(Given.id(5)), 0);
        byte[] key = RecordKeys.ofStream(chunk.stream());
        List<DiskId> disks = IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();
        pipe(
                Topics.PLACEMENTS,
                key,
                new ChunkPlaced(
                        chunk,
                        "COMPACT",
                        RedundancyScheme.RS_4_2,
                        1,
                        400,
                        100,
                        disks,
                        1,
                        0,
                        List.of()));
        for (int i = 0; i < 6; i++) {
            pipe(
                    Topics.SHARD_EVENTS,
                    key,
                    new ShardStored(new ShardId(chunk, i), disks.get(i), 100, Bytes.EMPTY, 2));
        }
        assertThat(served.chunk(0).open().applied()).isZero();
        assertThat(served.chunk(0).chunks(chunk.stream(), 0, 10))
                .singleElement()
                .satisfies(location -> assertThat(location.shards()).hasSize(6));
        assertThat(served.chunk(0).chunks(chunk.stream(), 1, 10)).isEmpty();
        assertThat(read(Topics.CHUNK_EVENTS))
                .containsExactly(new QuorumSatisfied(chunk, 5), new ChunkComplete(chunk));
    }

    @Test
    void paginatesShardsOfADisk() {
        DiskId disk = new DiskId("n1");
        List<StreamId> streams = List.of(new StreamId(Given.id(5)), new StreamId(Given.id(6)));
        for (StreamId stream : streams) {
            for (int index = 0; index < 2; index++) {
                ChunkId chunk = new ChunkId(stream, index);
                List<DiskId> disks =
                        IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();
                pipe(
                        Topics.PLACEMENTS,
                        RecordKeys.ofStream(stream),
                        new ChunkPlaced(
                                chunk,
                                "COMPACT",
                                RedundancyScheme.RS_4_2,
                                1,
                                400,
                                100,
                                disks,
                                1,
                                0,
                                List.of()));
            }
        }
        pipeShardEvent(
                new ShardStored(new ShardId(new ChunkId(streams.get(0), 0), 1), disk, 100, H, 2));
        ShardId stray = new ShardId(new ChunkId(new StreamId(Given.id(7)), 3), 4);
        pipeShardEvent(new ShardStored(stray, disk, 100, H, 2));
        pipeShardEvent(
                new ShardMissing(new ShardId(new ChunkId(streams.get(1), 1), 1), disk, "t", 2));
        assertThat(served.chunk(0).shardEvents().applied()).isEqualTo(2);

        QueryService queries = queryService(Map.of(Topics.PLACEMENTS, 4L, Topics.SHARD_EVENTS, 3L));
        List<HeldShard> held = new ArrayList<>();
        @Nullable ChunkId from = null;
        do {
            FindHeldShards find = new FindHeldShards(0, disk, from, 2);
            HeldShardsResponse page =
                    (HeldShardsResponse) queries.query(find, Duration.ofSeconds(5));
            assertThat(page.shards()).hasSizeLessThanOrEqualTo(2);
            held.addAll(page.shards());
            from = page.next();
        } while (from != null);
        assertThat(held)
                .containsExactly(
                        held(streams.get(0), 0, 1, ShardState.STORED, 100),
                        held(streams.get(0), 1, 1, ShardState.NOT_SEEN, 100),
                        held(streams.get(1), 0, 1, ShardState.NOT_SEEN, 100),
                        held(streams.get(1), 1, 1, ShardState.GONE, 100),
                        held(stray.chunk().stream(), 3, 4, ShardState.STORED, 0));

        QueryService behind = queryService(Map.of(Topics.PLACEMENTS, 4L, Topics.SHARD_EVENTS, 4L));
        assertThat(behind.query(new FindHeldShards(0, disk, null, 2), Duration.ofMillis(50)))
                .as("an acknowledgement in the log that is not folded yet")
                .isInstanceOf(UnavailableResponse.class);
    }

    private void pipeShardEvent(ShardEvent event) {
        pipe(Topics.SHARD_EVENTS, RecordKeys.ofStream(event.shard().chunk().stream()), event);
    }

    private static HeldShard held(
            StreamId stream, int chunk, int index, ShardState state, int sizeBytes) {
        return new HeldShard(
                new ShardId(new ChunkId(stream, chunk), index), state, false, sizeBytes);
    }

    /** Returns a query service that sees the given end offsets. */
    private QueryService queryService(Map<Topic<?>, Long> ends) {
        return new QueryService(
                served,
                new EndOffsetSource() {
                    @Override
                    public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
                        return CompletableFuture.completedFuture(ends.get(topic));
                    }

                    @Override
                    public void close() {}
                },
                _ -> List.of(),
                _ -> CompletableFuture.completedFuture(0L));
    }

    private void commitStream(long number, String key, long leaseEndMs) {
        StreamManifest plain = Given.stream(number, 5);
        StreamManifest stream =
                new StreamManifest(
                        plain.stream(),
                        plain.chunkSizeBytes(),
                        plain.chunkCount(),
                        plain.lengthBytes(),
                        plain.key(),
                        plain.chunkSizeBytesMax(),
                        leaseEndMs,
                        null);
        pipe(
                Topics.OBJECT_COMMANDS,
                RecordKeys.ofObject(Given.BUCKET, key),
                CommitObject.withoutAnnotations(
                        Given.command(number),
                        Given.BUCKET,
                        key,
                        new ObjectVersion(
                                new ObjectIdentity(new VersionId(Given.id(number)), 5),
                                ObjectContent.withoutParts(
                                        "e", Map.of(), new Streamed(List.of(stream))),
                                ObjectAttributes.DEFAULT.withStorageClass("COMPACT")),
                        new Always()));
    }

    private void place(long number, long leaseEndMs) {
        ChunkId chunk = new ChunkId(new StreamId(Given.id(number)), 0);
        List<DiskId> disks = IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();
        pipe(
                Topics.PLACEMENTS,
                RecordKeys.ofStream(chunk.stream()),
                new ChunkPlaced(
                        chunk,
                        "COMPACT",
                        RedundancyScheme.RS_4_2,
                        1,
                        400,
                        100,
                        disks,
                        T0,
                        leaseEndMs,
                        List.of()));
    }

    /** Advances log time and the wall clock, which fires the punctuators. */
    private void advanceTo(long timeMs) {
        driver.createInputTopic(
                        Topics.OBJECT_COMMANDS.name(),
                        new ByteArraySerializer(),
                        RecordMarker.SERIALIZER)
                .pipeInput(
                        RecordKeys.ofText("time"),
                        AvroCodec.forEvents(ObjectCommand.class)
                                .encode(new IdleTick(Given.command(timeMs))),
                        timeMs);
        long stepMs = Math.max(1_000, timeMs - clockMs);
        clockMs += stepMs;
        driver.advanceWallClockTime(Duration.ofMillis(stepMs));
    }

    @Test
    void brokerClockJumpDoesNotEndHistoryWindow() {
        place(1, T0 + 30_000);
        commitStream(1, "k", T0 + 30_000);
        place(2, T0 + 30_000);
        commitStream(2, "k", T0 + 30_000);
        long before = clockMs;
        clockMs = T0 + 1_000_000; // keeps the wall clock almost still
        advanceTo(T0 + 900_000);
        assertThat(read(Topics.DISK_COMMANDS)).isEmpty();
        clockMs = before + 1_000;
        advanceTo(T0 + 900_001);
        assertThat(deleted()).contains(new StreamId(Given.id(1)));
    }

    @Test
    void acknowledgementWithZeroTimestampIsNotDeletedBeforePlacement() {
        ChunkId chunk = new ChunkId(new StreamId(Given.id(4)), 0);
        pipe(
                Topics.SHARD_EVENTS,
                RecordKeys.ofStream(chunk.stream()),
                new ShardStored(new ShardId(chunk, 0), new DiskId("n0"), 100, Bytes.EMPTY, 0));
        advanceTo(T0 + 5_000);
        assertThat(read(Topics.DISK_COMMANDS)).isEmpty();
        place(4, T0 + 30_000);
        commitStream(4, "k", T0 + 30_000);
        advanceTo(T0 + 60_000);
        assertThat(read(Topics.DISK_COMMANDS)).isEmpty();
    }

    @Test
    void deletesOverwrittenStreamAfterHistoryWindowAndOrphanAfterLease() {
        place(1, T0 + 30_000);
        commitStream(1, "k", T0 + 30_000);
        place(2, T0 + 30_000);
        commitStream(2, "k", T0 + 30_000);
        place(3, T0 + 30_000);
        advanceTo(T0 + 9_000);
        assertThat(read(Topics.DISK_COMMANDS)).isEmpty();
        advanceTo(T0 + 11_000);
        assertThat(deleted()).containsOnly(new StreamId(Given.id(1))).hasSize(6);
        advanceTo(T0 + 29_000);
        var _ = read(Topics.DISK_COMMANDS); // discards the repeated delete commands
        advanceTo(T0 + 31_000);
        assertThat(deleted()).contains(new StreamId(Given.id(3)));
        assertThat(served.chunk(0).chunks(new StreamId(Given.id(2)), 0, 10)).hasSize(1);
        assertThat(served.chunk(0).chunks(new StreamId(Given.id(3)), 0, 10)).isEmpty();
    }

    @Test
    void aCommitAfterTheLeaseIsRejected() {
        advanceTo(T0 + 500); // the next command is stamped T0 + 1,000
        commitStream(1, "k", T0 + 999);
        assertThat(served.object(0).open().outcome(1, Given.command(1)))
                .hasValueSatisfying(reply -> {
                    assertThat(((ObjectRejected) reply).reason())
                            .isEqualTo(Rejection.LEASE_EXPIRED);
                    assertThat(((ObjectRejected) reply).logMs()).isEqualTo(T0 + 1_000);
                });
        commitStream(2, "k", T0 + 1_000);
        assertThat(served.object(0).open().outcome(2, Given.command(2)))
                .containsInstanceOf(ObjectWritten.class);
    }

    @Test
    void idlePartitionRequestsATick() {
        driver.advanceWallClockTime(Duration.ofMillis(GARBAGE.watermarkIntervalMs()));
        assertThat(ticks).containsExactly(0);
    }

    private List<StreamId> deleted() {
        return read(Topics.DISK_COMMANDS).stream()
                .flatMap(command -> ((DeleteShards) command).shards().stream())
                .map(shard -> shard.chunk().stream())
                .toList();
    }

    @Test
    void chunkHealthFollowsDiskLiveness() {
        sendHeartbeats();
        ChunkId chunk = new ChunkId(new StreamId(Given.id(5)), 0);
        byte[] key = RecordKeys.ofStream(chunk.stream());
        place(5, T0 + 30_000);
        for (int i = 0; i < 6; i++) {
            DiskId disk = new DiskId("n" + i);
            pipe(
                    Topics.SHARD_EVENTS,
                    key,
                    new ShardStored(new ShardId(chunk, i), disk, 100, Bytes.EMPTY, 2));
        }
        for (int i = 0; i < 40; i++) {
            driver.advanceWallClockTime(Duration.ofMillis(250));
        }
        assertThat(served.chunk(0).chunks(chunk.stream(), 0, 1).getFirst().health())
                .isEqualTo(new ChunkHealth(List.of(0, 1), 4));
        sendHeartbeats();
        driver.advanceWallClockTime(Duration.ofMillis(250));
        driver.advanceWallClockTime(Duration.ofMillis(250));
        assertThat(read(Topics.CHUNK_EVENTS))
                .extracting(event ->
                        event instanceof ChunkDegraded degraded
                                ? Given.withoutLayout(degraded)
                                : event)
                .containsExactly(
                        new QuorumSatisfied(chunk, 5),
                        new ChunkComplete(chunk),
                        Given.degraded(chunk, List.of(0, 1), 4),
                        new ChunkComplete(chunk));
    }

    @Test
    void derivesClusterMapFromHeartbeatsAndTime() {
        sendHeartbeats();
        assertThat(read(Topics.DISK_EVENTS)).hasSize(2).allMatch(DiskJoined.class::isInstance);
        List<ClusterMap> maps = read(Topics.CLUSTER_MAP);
        assertThat(maps.getLast().epoch()).isEqualTo(2);
        for (int i = 0; i < 24; i++) {
            driver.advanceWallClockTime(Duration.ofMillis(250));
        }
        assertThat(read(Topics.DISK_EVENTS)).hasSize(2).allMatch(DiskSuspected.class::isInstance);
    }

    /** Sends one heartbeat from each of two disks. */
    private void sendHeartbeats() {
        for (int i = 0; i < 2; i++) {
            pipe(
                    Topics.HEARTBEATS,
                    RecordKeys.ofText("n" + i),
                    new Heartbeat(
                            new DiskId("n" + i),
                            new DiskLocation("dc", "r"),
                            new DiskEndpoint("localhost", 9000 + i),
                            100,
                            0,
                            0,
                            1,
                            1,
                            "",
                            "test",
                            0,
                            "",
                            0,
                            0,
                            0,
                            0,
                            0,
                            0,
                            0,
                            0,
                            -1,
                            0,
                            0));
        }
    }
}
