package io.cyxcloud.placement.replay;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.model.RandomCommands;
import io.cyxcloud.placement.model.RandomIdentities;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.placement.store.live.TemporaryStores;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that replaying the log yields the same digests as the running application. */
class ReplayedPartitionTest {
    private static final long T0 = 1_000_000;
    private static final int COMMANDS = 240;
    private static final int HORIZON_MS = 20_000;

    /**
     * Keeps placed stream ids apart from those of {@link RandomCommands}, because a stream has only
     * one lease.
     */
    private static final int PLACED_STREAMS = 7_000_000;

    private static final FoldLimits LIMITS =
            new FoldLimits(
                    MembershipLimits.DEFAULT, GarbageLimits.of(HORIZON_MS, 60_000), 1, 1, _ -> {});

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final RandomCommands commands = new RandomCommands(random);
    private final RandomIdentities identities = new RandomIdentities(random);
    private final ServedPartitions served = new ServedPartitions();
    private final Map<String, List<ConsumerRecord<byte[], byte[]>>> log = new HashMap<>();
    private final Map<Topic<?>, AvroCodec<?>> codecs = new HashMap<>();
    private final Map<String, TestInputTopic<byte[], byte[]>> inputs = new HashMap<>();
    private final List<StreamManifest> streams = new ArrayList<>();
    @TempDir private Path directory;
    private TopologyTestDriver driver;
    private TestOutputTopic<byte[], byte[]> streamEvents;
    private long nowMs = T0;

    @BeforeEach
    void start() {
        Properties properties = new Properties();
        properties.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
        properties.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "none:1");
        properties.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve("live").toString());
        driver =
                new TopologyTestDriver(
                        PlacementTopology.build(
                                served, LIMITS, SourceSeek.UNSUPPORTED, TemporaryStores::named),
                        properties,
                        Instant.ofEpochMilli(T0));
        streamEvents =
                driver.createOutputTopic(
                        Topics.STREAM_EVENTS.name(),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    @Test
    void replayMatchesDigestsOfLiveStores() throws Exception {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < COMMANDS / 3; i++) {
                step(round * COMMANDS + i);
            }
            // fires the punctuators that are due
            driver.advanceWallClockTime(Duration.ofSeconds(1));
            driver.advanceWallClockTime(Duration.ofSeconds(1));
            for (MetadataTable table : MetadataTable.values()) {
                assertThat(replayed(table, round + "-" + table))
                        .as("-Dseed=%d", seed)
                        .isEqualTo(live(table));
            }
        }
        assertThat(live(MetadataTable.OBJECTS).rowCount()).isGreaterThan(10);
        assertThat(live(MetadataTable.CHUNKS).rowCount()).isGreaterThan(10);
        assertThat(live(MetadataTable.IDENTITY).rowCount()).isGreaterThan(10);
    }

    @Test
    void extraRecordChangesDigest() throws Exception {
        pipe(Topics.OBJECT_COMMANDS, new ObjectCommand.IdleTick(Given.command(6)));
        PartitionDigest before = live(MetadataTable.OBJECTS);
        pipe(Topics.OBJECT_COMMANDS, new ObjectCommand.IdleTick(Given.command(7)));
        assertThat(live(MetadataTable.OBJECTS)).isNotEqualTo(before);
        assertThat(live(MetadataTable.OBJECTS).rowCount()).isEqualTo(before.rowCount());
    }

    @Test
    void digestWaitsForDueGarbageCollection() throws Exception {
        place(1);
        pipe(Topics.STREAM_EVENTS, new ObjectWatermark(0, 1, nowMs));
        pipe(Topics.PLACEMENTS, new StreamAbandoned(streams.getFirst().stream(), nowMs));
        PartitionDigester digests = served.digests(MetadataTable.CHUNKS, 0);

        // The chunk is not released yet, whereas a replay ends with the sweep that releases it.
        assertThatThrownBy(
                        () -> digests.take(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300)))
                .isInstanceOf(TimeoutException.class);

        driver.advanceWallClockTime(Duration.ofSeconds(1));
        assertThat(live(MetadataTable.CHUNKS)).isEqualTo(replayed(MetadataTable.CHUNKS, "swept"));
    }

    private void step(int number) {
        int passedMs = 1 + random.nextInt(200);
        nowMs += passedMs;
        driver.advanceWallClockTime(Duration.ofMillis(passedMs));
        switch (random.nextInt(6)) {
            case 0 ->
                    pipe(
                            Topics.BUCKET_COMMANDS,
                            new CreateBucket(
                                    Given.command(number),
                                    "bucket-" + random.nextInt(9),
                                    Given.BUCKET,
                                    "o",
                                    "",
                                    nowMs));
            case 1 -> place(number);
            case 2 -> commitStreamed(number);
            case 3 -> pipe(Topics.IDENTITY_COMMANDS, identities.command(number));
            default -> {
                ObjectCommand command = commands.command(number);
                pipe(Topics.OBJECT_COMMANDS, command);
                var open = served.object(0).open();
                open.outcome(open.applied(), command.commandId()).ifPresent(commands::remember);
            }
        }
    }

    private void place(int number) {
        StreamManifest plain = Given.stream(PLACED_STREAMS + number, 400);
        long leaseEndMs = nowMs + 5_000;
        StreamManifest stream =
                new StreamManifest(plain.stream(), 400, 1, 400, plain.key(), 400, leaseEndMs, null);
        streams.add(stream);
        ChunkId chunk = new ChunkId(stream.stream(), 0);
        List<DiskId> disks = IntStream.range(0, 14).mapToObj(i -> new DiskId("n" + i)).toList();
        pipe(
                Topics.PLACEMENTS,
                new ChunkPlaced(
                        chunk,
                        "STANDARD",
                        RedundancyScheme.RS_10_4,
                        1,
                        400,
                        40,
                        disks,
                        nowMs,
                        leaseEndMs,
                        List.of()));
        for (int i = 0; i < random.nextInt(15); i++) {
            pipe(
                    Topics.SHARD_EVENTS,
                    new ShardStored(
                            new ShardId(chunk, i),
                            disks.get(i),
                            40,
                            Bytes.copyOf(new byte[32]),
                            nowMs));
        }
    }

    /**
     * Commits the newest placed stream, so that some objects are overwritten and some streams are
     * orphaned.
     */
    private void commitStreamed(int number) {
        if (streams.isEmpty()) {
            return;
        }
        StreamManifest stream = streams.removeLast();
        pipe(
                Topics.OBJECT_COMMANDS,
                CommitObject.withoutAnnotations(
                        Given.command(5_000_000 + number),
                        Given.BUCKET,
                        "streamed" + random.nextInt(6),
                        Given.version(5_000_000 + number, stream.lengthBytes())
                                .withBody(new Streamed(List.of(stream))),
                        new Always()));
    }

    private <T> void pipe(Topic<T> topic, T value) {
        byte[] bytes = codec(topic).encode(value);
        inputs.computeIfAbsent(
                        topic.name(),
                        name ->
                                driver.createInputTopic(
                                        name, new ByteArraySerializer(), RecordMarker.SERIALIZER))
                .pipeInput(new byte[16], bytes, nowMs);
        remember(topic.name(), bytes, nowMs);
        for (TestRecord<byte[], byte[]> derived : streamEvents.readRecordsToList()) {
            remember(Topics.STREAM_EVENTS.name(), derived.value(), derived.timestamp());
        }
    }

    @SuppressWarnings("unchecked") // the map stores each codec under its own topic
    private <T> AvroCodec<T> codec(Topic<T> topic) {
        return (AvroCodec<T>)
                codecs.computeIfAbsent(topic, t -> AvroCodec.forEvents(t.valueType()));
    }

    private void remember(String topic, byte[] value, long timeMs) {
        List<ConsumerRecord<byte[], byte[]>> records =
                log.computeIfAbsent(topic, _ -> new ArrayList<>());
        records.add(
                new ConsumerRecord<>(
                        topic,
                        0,
                        records.size(),
                        timeMs,
                        TimestampType.CREATE_TIME,
                        16,
                        value.length,
                        new byte[16],
                        value,
                        RecordMarker.of(topic, value),
                        Optional.empty()));
    }

    private PartitionDigest live(MetadataTable table) throws Exception {
        return served.digests(table, 0).take(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    }

    /** Replays the topics one after another, an order that the live application never saw. */
    private PartitionDigest replayed(MetadataTable table, String name) throws Exception {
        StandaloneRocksStore rows = new StandaloneRocksStore(directory.resolve(name));
        try (ReplayedPartition partition = new ReplayedPartition(table, 0, rows, LIMITS)) {
            for (String topic : AggregateKind.of(table).inputs()) {
                requireNonNull(log.getOrDefault(topic, List.of())).forEach(partition::fold);
            }
            return partition.digest();
        } finally {
            rows.close();
        }
    }
}
