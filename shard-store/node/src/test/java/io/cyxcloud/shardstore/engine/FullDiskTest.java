package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests deletion and compaction on a simulated file system with no free space. */
final class FullDiskTest {
    private static final int COUNT = SimulatedStore.NUMBERS;
    private static final int PAGE = RecordCodec.ALIGNMENT_BYTES;

    private final SimulatedStore store = new SimulatedStore();

    @BeforeEach
    void fill() throws IOException {
        store.files.freeBytes = 1L << 30; // too little for zeros to be written ahead
        store.open();
        for (int number = 0; number < COUNT; number++) {
            assertThat(put(number)).isEmpty();
        }
    }

    @Test
    void deletionUsesTheReserve() throws IOException {
        store.files.reserveBytes = 2 * PAGE;
        leaveFree(0);

        assertThat(delete(1)).isEmpty();

        assertThat(store.files.reserved).isFalse();
        assertThat(put(1)).contains(ShardFailure.DISK_FULL);
    }

    @Test
    void deletionFreesSpaceWithoutCompaction() {
        long before = store.files.freeBytes();

        assertThat(delete(1)).isEmpty();

        assertThat(store.files.freeBytes()).as("one page pays for the tombstone").isEqualTo(before);
    }

    @Test
    void compactionNeedsNoFreeSpaceWhereHolesCanBePunched() throws IOException {
        store.files.punchesHoles = false; // The dead shards keep their space.
        deleteAllButEveryThird();
        store.files.punchesHoles = true;
        long before = store.usage.sizeBytes();
        leaveFree(0);

        compact();

        assertThat(store.usage.sizeBytes()).isLessThan(before / 2);
        assertThat(store.files.freeBytes()).isEqualTo(before - store.usage.sizeBytes());
        store.index.lose();
        store.open();
        assertOnlyEveryThirdExists();
    }

    @Test
    void withoutHolesCompactionWaitsForSpaceAndThenContinues() throws IOException {
        deleteAllButEveryThird();
        long before = store.usage.sizeBytes();
        store.files.punchesHoles = false;
        leaveFree(PAGE);

        compact();
        assertThat(store.files.freeBytes()).as("no partial copies").isGreaterThanOrEqualTo(PAGE);

        leaveFree(16 * PAGE);
        compact();
        assertThat(store.usage.sizeBytes()).isLessThan(before / 2);
        assertOnlyEveryThirdExists();
    }

    @Test
    void deletingEverythingLeavesNoTombstones() throws IOException {
        for (int number = 0; number < COUNT; number++) {
            assertThat(delete(number)).isEmpty();
        }
        store.index.markPublished(store.log.end());

        compact();

        assertThat(store.usage.sizeBytes()).isZero();
    }

    @Test
    void aRunningCompactionDoesNotCountAgainstTheCapacity() throws IOException {
        deleteAllButEveryThird();
        long before = store.usage.chargedBytes();

        assertThat(
                        store.compactor.step(
                                SpacePressure.NONE,
                                _ -> {
                                    assertThat(store.usage.sizeBytes()).isGreaterThan(before);
                                    assertThat(store.usage.chargedBytes()).isEqualTo(before);
                                    return true;
                                }))
                .isTrue();
    }

    @Test
    void anIndexWithoutSpaceDoesNotMakeTheDiskReadOnly() throws IOException {
        assertThat(delete(1)).isEmpty();
        store.index.outOfSpace = true;
        assertThat(put(1)).contains(ShardFailure.DISK_FULL);
        assertThat(delete(2)).contains(ShardFailure.DISK_FULL);

        store.index.outOfSpace = false;
        assertThat(put(1)).isEmpty();

        store.index.lose();
        store.open();
        assertThat(store.read(1)).isEqualTo(SimulatedStore.bytes(1));
        assertThat(store.read(2)).isEqualTo(SimulatedStore.bytes(2));
    }

    @Test
    void aStreamedShardIsNotKeptIfTheIndexHasNoSpace() throws IOException {
        assertThat(delete(1)).isEmpty();
        SimulatedStore.Upload upload = store.new Upload(1, 0);
        upload.writePiece();
        assertThat(delete(2)).isEmpty();
        store.index.outOfSpace = true;
        CompletableFuture<Void> done = new CompletableFuture<>();

        store.log.commit(List.of(upload.finish(done)));

        assertThat(failure(done)).contains(ShardFailure.DISK_FULL);
        store.index.outOfSpace = false;
        assertThat(put(2)).isEmpty();
        store.index.lose();
        store.open();
        assertThat(store.index.find(SimulatedStore.id(1))).isEmpty();
        assertThat(store.read(2)).isEqualTo(SimulatedStore.bytes(2));
    }

    private void leaveFree(long bytes) {
        store.files.freeBytes += bytes - store.files.freeBytes();
    }

    private void compact() throws IOException {
        for (int step = 0; step < COUNT; step++) {
            var _ = store.compactor.step(SpacePressure.FULL, _ -> true);
            store.index.markPublished(store.log.end());
        }
        store.checkUsage();
    }

    private void deleteAllButEveryThird() {
        for (int number = 0; number < COUNT; number++) {
            if (number % 3 != 0) {
                assertThat(delete(number)).isEmpty();
            }
        }
        store.index.markPublished(store.log.end());
    }

    private void assertOnlyEveryThirdExists() {
        for (int number = 0; number < COUNT; number++) {
            if (number % 3 == 0) {
                assertThat(store.read(number)).isEqualTo(SimulatedStore.bytes(number));
            } else {
                assertThat(store.index.find(SimulatedStore.id(number))).isEmpty();
            }
        }
    }

    private Optional<ShardFailure> put(int number) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        store.log.commit(List.of(store.put(number, done)));
        return failure(done);
    }

    private Optional<ShardFailure> delete(int number) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        store.log.commit(List.of(store.delete(number, done)));
        return failure(done);
    }

    private static Optional<ShardFailure> failure(CompletableFuture<Void> done) {
        assertThat(done).isDone();
        return done.isCompletedExceptionally()
                ? Optional.of(ShardException.of(done.exceptionNow()).failure())
                : Optional.empty();
    }
}
