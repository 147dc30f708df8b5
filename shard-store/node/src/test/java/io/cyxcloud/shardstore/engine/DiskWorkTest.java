package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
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
}
