package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.maintenance.Scrubber;
import io.cyxcloud.shardstore.engine.write.CommitLog;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the syncs and seeks that are costly on a hard disk. */
final class DiskWorkTest {
    private final SimulatedStore store = new SimulatedStore();

    @BeforeEach
    void open() throws IOException {
        store.open();
    }

    private void put(int number) {
        store.log.commit(List.of(store.put(number, new CompletableFuture<>())));
    }

    private List<PendingRecord> uploads(Integer... numbers) {
        return Stream.of(numbers)
                .map(number -> store.new Upload(number, 0).finish(new CompletableFuture<>()))
                .toList();
    }

    @Test
    void streamedShardsShareTwoSyncs() {
        store.log.commit(uploads(1, 2, 3, 4, 1));

        assertThat(store.files.syncCount).isEqualTo(2);
        for (int number = 1; number <= 4; number++) {
            assertThat(store.read(number)).isEqualTo(SimulatedStore.bytes(number));
        }
        store.checkUsage();
    }

    @Test
    void smallBatchesSoonStopGrowingTheFile() {
        List.of(1, 2, 3, 4, 0).forEach(this::put);
        var sizes = store.files.sizes();

        List.of(5, 10, 15, 20).forEach(this::put);

        assertThat(store.files.sizes()).isEqualTo(sizes);
        assertThat(store.files.syncCount).isEqualTo(9);
    }

    @Test
    void aCopyOnWriteFileSystemGetsNoZeros() {
        store.files.overwritesInPlace = false;
        List.of(1, 2, 3, 4, 0).forEach(this::put);
        assertThat(store.files.sizes()).containsEntry(0L, store.log.end().offset());
    }

    @Test
    void scrubbingReadsALargeShardInLargeStepsAndSyncsNothing() throws IOException {
        var files = new SimulatedFiles(store.faults);
        EngineConfig config = EngineConfig.ofCapacity(1L << 40);
        var found = Recovery.run(files, new MemoryIndex(store.faults), config.batchBytesMax());
        var log = new CommitLog(files, found, config, EngineListener.none(), _ -> {});
        byte[] bytes = new byte[2 << 20];
        var header =
                new RecordHeader(
                        RecordKind.SHARD, TestShards.id(1), bytes.length, Blake3.hash(bytes), 7);
        ByteBuf payload = Unpooled.wrappedBuffer(bytes);
        log.commit(
                List.of(
                        new PendingRecord(
                                PendingRecord.Purpose.PUT,
                                header,
                                payload,
                                ShardSlice.crcsOf(payload),
                                () -> {},
                                new CompletableFuture<>())));
        long syncCount = files.syncCount;

        var _ = new Scrubber(files, found, log, EngineListener.none()).step(Long.MAX_VALUE);

        // The others are the scan's read and one of the header for each later step.
        assertThat(files.readSizes).hasSize(8).filteredOn(size -> size >= 512 << 10).hasSize(4);
        assertThat(files.syncCount - syncCount).isZero();
    }

    @Test
    void scrubbingReadsInLogOrderAndAnIdleStoreWritesNoSegment() throws IOException {
        List.of(4, 1, 6, 3, 2).forEach(this::put);

        var _ = store.scrubber.step(Long.MAX_VALUE);
        assertThat(store.files.reads).hasSize(6).isSorted();

        store.files.reads.clear();
        long steps = store.faults.steps();
        store.scrubber.verifySegment(0);
        assertThat(store.compactor.step(SpacePressure.NONE, _ -> true)).isFalse();
        assertThat(store.files.reads).hasSize(5).isSorted();
        assertThat(store.faults.steps()).isEqualTo(steps);
    }

    @Test
    void aSuspectSegmentWithIntactHeadersNeedsNoScanOfTheIndex() {
        List.of(1, 2).forEach(this::put);
        store.log.sealIf(_ -> true);
        store.files.reads.clear();

        store.scrubber.verifySegment(0);

        assertThat(store.files.reads).hasSize(3);
        assertThat(store.index.scanCount).isZero();
    }
}
