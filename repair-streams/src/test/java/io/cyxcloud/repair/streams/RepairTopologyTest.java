package io.cyxcloud.repair.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.repair.core.RepairLoad;
import io.cyxcloud.repair.core.Urgency;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.api.MockProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the topology's wiring. The scenario files cover the decisions. */
class RepairTopologyTest {
    private static final AvroCodec<ChunkEvent> CHUNK_EVENT = AvroCodec.forEvents(ChunkEvent.class);
    private static final AvroCodec<RepairEvent> OUTCOME = AvroCodec.forEvents(RepairEvent.class);
    private static final AvroCodec<RepairCommand> COMMAND =
            AvroCodec.forEvents(RepairCommand.class);
    private static final StreamId STREAM = new StreamId(new UUID(1, 2));
    private static final RepairLimits LIMITS =
            new RepairLimits(60_000, 300_000, 5_000, 5_000, 30_000);
    private static final long NOW_MS = 1_000_000;

    @TempDir private Path directory;
    private RepairLoad load =
            new RepairLoad(new RepairBudget(3, 3, 1 << 20, 1 << 20, Long.MAX_VALUE));
    private ClusterMap map = map();
    private TopologyTestDriver driver;
    private TestInputTopic<byte[], byte[]> chunkEvents;
    private TestInputTopic<byte[], byte[]> outcomes;
    private TestOutputTopic<byte[], byte[]> commands;

    @BeforeEach
    void open() {
        driver = driver("test");
        var bytes = new ByteArraySerializer();
        chunkEvents =
                driver.createInputTopic(Topics.CHUNK_EVENTS.name(), bytes, RecordMarker.SERIALIZER);
        outcomes =
                driver.createInputTopic(
                        Topics.REPAIR_EVENTS.name(), bytes, RecordMarker.SERIALIZER);
        commands = commands(driver);
    }

    private static TestOutputTopic<byte[], byte[]> commands(TopologyTestDriver driver) {
        var bytes = new ByteArrayDeserializer();
        return driver.createOutputTopic(Topics.REPAIR_COMMANDS.name(), bytes, bytes);
    }

    /** Returns a driver for a separate task that shares the repair load. */
    private TopologyTestDriver driver(String applicationId) {
        Properties properties = new Properties();
        properties.put("application.id", applicationId);
        properties.put("bootstrap.servers", "localhost:1");
        properties.put("state.dir", directory.toString());
        properties.put("rocksdb.config.setter", SmallRocksDb.class);
        return new TopologyTestDriver(
                RepairTopology.build(LIMITS, load, () -> map, () -> 1), properties);
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private static ClusterMap map() {
        return map(1, DiskHealth.FAILED);
    }

    /** Returns ten disks, all healthy but disk 8. */
    private static ClusterMap map(long epoch, DiskHealth health) {
        return new ClusterMap(
                epoch,
                IntStream.range(0, 10)
                        .mapToObj(i ->
                                new DiskInfo(
                                        disk(i),
                                        new DiskLocation("dc", "r" + i),
                                        new DiskEndpoint("localhost", 1),
                                        1 << 30,
                                        i == 8 ? health : DiskHealth.HEALTHY))
                        .toList());
    }

    private static DiskId disk(int number) {
        return new DiskId("n" + number);
    }

    private static ChunkId chunk(int index) {
        return new ChunkId(STREAM, index);
    }

    /** Returns an event for an RS(4,2) chunk on the first six disks, with the given shards lost. */
    private static ChunkDegraded degraded(int chunk, Integer... gone) {
        List<ShardHolder> holders = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            boolean isGone = List.of(gone).contains(i);
            holders.add(
                    new ShardHolder(
                            i, disk(i), true, isGone ? ShardState.GONE : ShardState.STORED));
        }
        return new ChunkDegraded(
                chunk(chunk),
                List.of(gone),
                6 - gone.length,
                new ChunkLayout("COMPACT", RedundancyScheme.RS_4_2, 100, holders));
    }

    /**
     * Returns an event for an RS(10,4) chunk with one shard on a failed disk and some on unknown
     * disks.
     */
    private static ChunkDegraded patient(int chunk) {
        List<ShardHolder> holders = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            DiskId disk = i < 9 ? disk(i) : new DiskId("x" + i);
            holders.add(new ShardHolder(i, disk, true, ShardState.STORED));
        }
        return new ChunkDegraded(
                chunk(chunk),
                List.of(8),
                13,
                new ChunkLayout("none", RedundancyScheme.RS_10_4, 100, holders));
    }

    private void pipe(ChunkEvent event) {
        chunkEvents.pipeInput(RecordKeys.ofStream(STREAM), CHUNK_EVENT.encode(event));
    }

    private void pipe(RepairEvent event) {
        outcomes.pipeInput(RecordKeys.ofStream(STREAM), OUTCOME.encode(event));
    }

    private List<RepairScheduled> sentAfter(int ms) {
        driver.advanceWallClockTime(Duration.ofMillis(ms));
        return commands.readValuesToList().stream()
                .map(value -> (RepairScheduled) COMMAND.decode(value))
                .toList();
    }

    @Test
    void rebuildsAllMissingShardsWithOneCommand() {
        pipe(degraded(0, 1, 3));
        List<RepairScheduled> sent = sentAfter(500);
        assertThat(sent).singleElement().satisfies(c -> assertThat(c.targets()).hasSize(2));
        assertThat(load.count()).isEqualTo(1);
        assertThat(sentAfter(10_000)).isEmpty();
        pipe(new ShardRelocated(new ShardId(chunk(0), 1), disk(1), disk(1), 4));
        pipe(new ShardRelocated(new ShardId(chunk(0), 3), disk(3), disk(3), 4));
        assertThat(load.count()).isZero();
        pipe(new ChunkComplete(chunk(0)));
        assertThat(sentAfter(400_000)).isEmpty();
    }

    private void reopen(RepairBudget budget) {
        close();
        load = new RepairLoad(budget);
        open();
    }

    @Test
    void theEndOfARepairStartsTheNextForItsDiskAtOnce() {
        map = new ClusterMap(2, map().disks().subList(0, 6));
        reopen(new RepairBudget(8, 1, 1 << 20, 1 << 20, Long.MAX_VALUE));
        IntStream.range(0, 50).forEach(chunk -> pipe(degraded(chunk, 5)));
        for (int i = 0; i < 50; i++) {
            List<RepairScheduled> sent = sentAfter(i == 0 ? 500 : 0);
            assertThat(sent).hasSize(1);
            pipe(new ChunkComplete(sent.getFirst().shard().chunk()));
        }
    }

    @Test
    void aBusyDiskDoesNotHideTheRepairsForAnother() {
        map = new ClusterMap(2, map().disks().subList(0, 6));
        reopen(new RepairBudget(8, 1, 1 << 20, 1 << 20, Long.MAX_VALUE));
        IntStream.range(0, 600).forEach(chunk -> pipe(degraded(chunk, 5)));
        pipe(degraded(600, 4));
        assertThat(sentAfter(250)).hasSize(1);
        assertThat(sentAfter(250))
                .extracting(one -> one.shard().chunk())
                .containsExactly(chunk(600));
    }

    @Test
    void aMoveIsChargedOnlyForTheShardThatItCopies() {
        reopen(new RepairBudget(64, 64, 4_000, 4_000, Long.MAX_VALUE));
        for (int i = 0; i < 10; i++) {
            pipe(new ChunkEvent.ShardsDraining(chunk(i), List.of(0), 6, degraded(i).layout()));
        }
        assertThat(sentAfter(500)).hasSize(5);
    }

    @Test
    void aNewDiskEndsTheWaitForATarget() {
        map = new ClusterMap(2, map().disks().subList(0, 5));
        pipe(degraded(0, 5));
        assertThat(sentAfter(500)).isEmpty();
        assertThat(sentAfter(500)).isEmpty();
        map = new ClusterMap(3, map().disks());
        assertThat(sentAfter(500)).hasSize(1);
    }

    /** The map reports a disk's failure or return before or after the events of its chunks. */
    @ParameterizedTest
    @EnumSource(names = "OFFLINE", mode = EnumSource.Mode.EXCLUDE)
    void theGracePeriodHoldsWhileTheMapAndTheChunkDisagree(DiskHealth health) {
        map = map(2, health);
        pipe(patient(0));
        assertThat(sentAfter(500)).as("the map is behind").isEmpty();
        map = map(3, DiskHealth.FAILED);
        assertThat(sentAfter(500)).isEmpty();
        map = map(4, health);
        assertThat(sentAfter(500)).as("the map is ahead").isEmpty();
        map = map(5, DiskHealth.OFFLINE);
        assertThat(sentAfter(500)).hasSize(1);
    }

    @Test
    void retriesFailedAndTimedOutAttempts() {
        pipe(degraded(0, 1));
        assertThat(sentAfter(500)).hasSize(1);
        pipe(new RepairFailed(new ShardId(chunk(0), 1), disk(1), 1, "down", 2));
        assertThat(sentAfter(4_000)).isEmpty();
        assertThat(sentAfter(2_000)).extracting(RepairScheduled::attempt).containsExactly(2);
        pipe(new RepairFailed(new ShardId(chunk(0), 1), disk(1), 1, "late", 2));
        assertThat(sentAfter(290_000)).isEmpty();
        var _ = sentAfter(10_000); // the lease ends
        assertThat(sentAfter(10_000)).extracting(RepairScheduled::attempt).containsExactly(3);
    }

    @Test
    void theMostUrgentComesFirstAndTheOthersWaitForTheBudget() {
        pipe(degraded(0, 1));
        pipe(degraded(1, 1));
        pipe(degraded(2, 1, 2));
        assertThat(sentAfter(500))
                .extracting(command -> command.shard().chunk().index())
                .hasSize(2)
                .startsWith(2);
        pipe(new ChunkComplete(chunk(2)));
        assertThat(sentAfter(500)).hasSize(1);
        assertThat(load.count()).isEqualTo(2);
    }

    @Test
    void migratedTaskReleasesItsBudget() {
        pipe(degraded(0, 1));
        assertThat(sentAfter(500)).hasSize(1);
        driver.close();
        assertThat(load.count()).as("the task migrated").isZero();
        open();
    }

    @Test
    void reassignedTaskReservesItsBudgetAgain() {
        RepairProcessor task = new RepairProcessor(LIMITS, load, RepairTopologyTest::map, () -> 1);
        var context = start(task);
        process(task, degraded(0, 1));
        context.scheduledPunctuators().getFirst().getPunctuator().punctuate(NOW_MS);
        assertThat(context.forwarded()).hasSize(1);
        task.close();
        assertThat(load.count()).isZero();
        task.init(context);
        assertThat(load.count()).as("the restored in-flight repair").isEqualTo(1);
        task.close();

        long yearAheadMs = NOW_MS + Duration.ofDays(365).toMillis();
        context.setCurrentSystemTimeMs(yearAheadMs);
        task.init(context);
        context.scheduledPunctuators().getLast().getPunctuator().punctuate(yearAheadMs);
        task.close();
        context.resetForwards();
        context.setCurrentSystemTimeMs(NOW_MS);
        task.init(context);
        context.scheduledPunctuators().getLast().getPunctuator().punctuate(NOW_MS);
        assertThat(context.forwarded()).as("a clock that was ahead delays no repair").hasSize(1);
        task.close();
    }

    @Test
    void aStartReadsNoWaitingRowAndAnIdleUrgencyIsScannedOnce() {
        List<Bytes> scans = new ArrayList<>();
        var store =
                new InMemoryKeyValueStore(RepairTopology.REPAIR_STORE) {
                    @Override
                    public synchronized KeyValueIterator<Bytes, byte[]> range(
                            Bytes from, Bytes to) {
                        scans.add(from);
                        return super.range(from, to);
                    }
                };
        RepairTable table = new RepairTable(store);
        for (int tick = 0; tick < 10; tick++) {
            assertThat(table.due(Urgency.LAST, NOW_MS + tick, 1)).isEmpty();
        }
        assertThat(scans).hasSize(1);

        byte[] undecodable = Arrays.copyOf(new byte[] {'c'}, 21);
        store.put(Bytes.wrap(undecodable), undecodable);
        MockProcessorContext<byte[], byte[]> context = new MockProcessorContext<>();
        context.addStateStore(store);
        new RepairProcessor(LIMITS, load, RepairTopologyTest::map, () -> 1).init(context);
        assertThat(context.scheduledPunctuators()).hasSize(1);
    }

    @Test
    void producerClockDoesNotDelayRepair() {
        byte[] key = RecordKeys.ofStream(STREAM);
        Duration day = Duration.ofDays(1);
        Instant now = Instant.now();
        chunkEvents.pipeInput(key, CHUNK_EVENT.encode(patient(0)), now.plus(day));
        assertThat(sentAfter(59_000)).as("grace").isEmpty();
        assertThat(sentAfter(2_000)).hasSize(1);
        pipe(new ChunkComplete(chunk(0)));
        chunkEvents.pipeInput(key, CHUNK_EVENT.encode(patient(1)), now.minus(day));
        assertThat(sentAfter(500)).hasSize(1);
        pipe(new ChunkComplete(chunk(1)));
        chunkEvents.pipeInput(key, CHUNK_EVENT.encode(patient(2)), Instant.EPOCH);
        assertThat(sentAfter(500)).hasSize(1);
    }

    @Test
    void urgentChunkOfAnotherTaskTakesPriority() {
        for (int chunk = 0; chunk < 3; chunk++) {
            pipe(degraded(chunk, 1, 2));
        }
        assertThat(sentAfter(500)).as("all of the budget").hasSize(3);
        try (TopologyTestDriver other = driver("other")) {
            other.createInputTopic(
                            Topics.CHUNK_EVENTS.name(),
                            new ByteArraySerializer(),
                            RecordMarker.SERIALIZER)
                    .pipeInput(RecordKeys.ofStream(STREAM), CHUNK_EVENT.encode(degraded(9, 1, 2)));
            other.advanceWallClockTime(Duration.ofMillis(500)); // blocked by the budget
            pipe(new ChunkComplete(chunk(0)));
            pipe(new ChunkComplete(chunk(1)));
            pipe(degraded(4, 1));
            assertThat(sentAfter(500)).as("less urgent").isEmpty();
            other.advanceWallClockTime(Duration.ofMillis(500));
            assertThat(commands(other).getQueueSize()).isEqualTo(1);
            assertThat(load.count()).isEqualTo(2);
            pipe(new ChunkComplete(chunk(2)));
            assertThat(sentAfter(500)).as("the other task is no longer waiting").hasSize(1);
        }
    }

    @Test
    void expiredLeaseReleasesBudget() {
        for (int chunk = 0; chunk < 3; chunk++) {
            pipe(degraded(chunk, 1, 2));
        }
        assertThat(sentAfter(500)).as("all of the budget").hasSize(3);
        for (int chunk = 0; chunk < 3; chunk++) {
            pipe(degraded(chunk, 1, 2, 3)); // the chunks are lost, so they are no longer due
        }
        pipe(degraded(3, 1, 2));
        assertThat(sentAfter(250_000)).isEmpty();
        assertThat(sentAfter(60_000)).extracting(c -> c.shard().chunk()).containsOnly(chunk(3));
        assertThat(load.count()).isEqualTo(1);
    }

    @Test
    void damagedRecordsHaveNoEffect() {
        byte[] truncated = Arrays.copyOf(CHUNK_EVENT.encode(degraded(0, 1)), 9);
        var unmarked = new ByteArraySerializer();
        driver.createInputTopic(Topics.CHUNK_EVENTS.name(), unmarked, unmarked)
                .pipeInput(RecordKeys.ofStream(STREAM), truncated);
        pipe(degraded(0, 1));
        assertThat(sentAfter(500)).hasSize(1);
    }

    @Test
    void commandsShareCommits() {
        var shared = new RepairLoad(RepairBudget.DEFAULT);
        map = new ClusterMap(2, map().disks().subList(0, 6));
        RepairProcessor task = new RepairProcessor(LIMITS, shared, () -> map, () -> 1);
        var context = start(task);
        IntStream.range(0, 100).forEach(i -> process(task, degraded(i, 5)));
        var tick = context.scheduledPunctuators().getFirst().getPunctuator();
        tick.punctuate(NOW_MS);
        assertThat(context.committed()).isTrue();
        for (int i = 0; i < 20; i++) {
            context.resetCommit();
            process(task, new ChunkComplete(chunk(i)));
            assertThat(context.committed()).isEqualTo(i % 8 == 7);
        }
        tick.punctuate(NOW_MS + 250);
        assertThat(context.committed()).isTrue();
    }

    private static MockProcessorContext<byte[], byte[]> start(RepairProcessor task) {
        MockProcessorContext<byte[], byte[]> context = new MockProcessorContext<>();
        KeyValueStore<Bytes, byte[]> store =
                Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore(RepairTopology.REPAIR_STORE),
                                Serdes.Bytes(),
                                Serdes.ByteArray())
                        .withLoggingDisabled()
                        .build();
        store.init(context.getStateStoreContext(), store);
        context.setCurrentSystemTimeMs(NOW_MS);
        task.init(context);
        context.setRecordMetadata(Topics.CHUNK_EVENTS.name(), 0, 0);
        return context;
    }

    private static void process(RepairProcessor task, ChunkEvent event) {
        byte[] value = CHUNK_EVENT.encode(event);
        task.process(
                new Record<>(
                        RecordKeys.ofStream(STREAM),
                        value,
                        1,
                        RecordMarker.of(Topics.CHUNK_EVENTS.name(), value)));
    }
}
