package io.cyxcloud.placement.model;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.ListeningClock;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.live.TemporaryStores;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;

/**
 * Runs the topology without brokers, with manual input, output and time. Each topic has one
 * partition, and the log starts at second 1,000.
 */
final class PipedTopology implements AutoCloseable {
    /** A COMPACT chunk whose shards {@link #placeAndStore} puts on disks n0 to n5. */
    static final ChunkId CHUNK = new ChunkId(new StreamId(Given.id(5)), 0);

    private static final Duration STEP = Duration.ofMillis(250);

    private final ServedPartitions served = new ServedPartitions();
    private final TopologyTestDriver driver;

    /**
     * Starts with empty stores, on a log to which events up to the given offsets were already
     * emitted.
     */
    PipedTopology(Path stateDir, EmittedOffsets emittedOffsets) {
        Properties properties = new Properties();
        properties.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
        properties.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "none:1");
        properties.put(StreamsConfig.STATE_DIR_CONFIG, stateDir.toString());
        FoldLimits limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        GarbageLimits.DEFAULT,
                        1,
                        () -> 1,
                        _ -> {},
                        emittedOffsets,
                        new ListeningClock());
        driver =
                new TopologyTestDriver(
                        PlacementTopology.build(
                                served, limits, SourceSeek.UNSUPPORTED, TemporaryStores::named),
                        properties,
                        Instant.ofEpochMilli(1_000_000));
    }

    ServedPartitions served() {
        return served;
    }

    @Override
    public void close() {
        driver.close();
    }

    <T> void pipe(Topic<T> topic, byte[] key, T value) {
        driver.createInputTopic(topic.name(), new ByteArraySerializer(), RecordMarker.SERIALIZER)
                .pipeInput(key, AvroCodec.forEvents(topic.valueType()).encode(value));
    }

    <T> List<T> read(Topic<T> topic) {
        AvroCodec<T> codec = AvroCodec.forEvents(topic.valueType());
        return records(topic).stream().map(record -> codec.decode(record.value())).toList();
    }

    List<TestRecord<byte[], byte[]>> records(Topic<?> topic) {
        return driver.createOutputTopic(
                        topic.name(), new ByteArrayDeserializer(), new ByteArrayDeserializer())
                .readRecordsToList();
    }

    /** Advances the clock while the given disks send one heartbeat per second. */
    void advanceSeconds(int seconds, IntStream liveDisks) {
        int[] numbers = liveDisks.toArray();
        for (int second = 0; second < seconds; second++) {
            for (int number : numbers) {
                pipe(Topics.HEARTBEATS, RecordKeys.ofText("n" + number), heartbeat(number));
            }
            for (int step = 0; step < 4; step++) {
                driver.advanceWallClockTime(STEP);
            }
        }
    }

    private static Heartbeat heartbeat(int number) {
        return new Heartbeat(
                new DiskId("n" + number),
                new DiskLocation("dc" + number % 4, "r"),
                new DiskEndpoint("localhost", 9000 + number),
                1L << 30,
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
                0);
    }

    void stored(int index, int disk) {
        pipe(
                Topics.SHARD_EVENTS,
                RecordKeys.ofStream(CHUNK.stream()),
                new ShardStored(
                        new ShardId(CHUNK, index), new DiskId("n" + disk), 100, Bytes.EMPTY, 2));
    }

    void placeAndStore() {
        pipe(
                Topics.PLACEMENTS,
                RecordKeys.ofStream(CHUNK.stream()),
                new ChunkPlaced(
                        CHUNK,
                        "COMPACT",
                        RedundancyScheme.RS_4_2,
                        1,
                        400,
                        100,
                        IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList(),
                        1_000_000,
                        2_000_000_000,
                        List.of()));
        IntStream.range(0, 6).forEach(i -> stored(i, i));
    }
}
