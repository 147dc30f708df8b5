package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.api.SpacePressure;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a deletion destroys every copy of a shard's payload. */
final class WipeTest {
    /** Whole records of two or three pages, and a streamed one. */
    private static final List<Integer> DELETED = List.of(1, 2, 3);

    private static final int KEPT = 4;

    private SimulatedStore store = new SimulatedStore();

    /** A compaction is in progress, so each shard has two records when it is deleted. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void destroysAllCopiesAcrossPowerCutsAndIndexRebuilds(boolean holes) throws IOException {
        int cuts = 0;
        for (SimulatedFiles.UnsyncedPages fate : SimulatedFiles.UnsyncedPages.values()) {
            for (boolean losesIndex : new boolean[] {false, true}) {
                for (int at = 1; runWithCut(at, holes, fate, losesIndex); at++) {
                    cuts++;
                }
            }
        }
        assertThat(cuts).isGreaterThan(100);
    }

    private boolean runWithCut(
            int at, boolean holes, SimulatedFiles.UnsyncedPages fate, boolean losesIndex)
            throws IOException {
        Random random = new Random(at);
        fill(holes);
        store.log.sealIf(_ -> true);
        store.faults.schedulePowerCut(at, random.nextBoolean());
        boolean cut = false;
        try {
            assertThat(store.compactor.step(SpacePressure.FULL, _ -> false)).isFalse();
            DELETED.forEach(number -> assertThat(delete(number)).isCompleted());
        } catch (PowerCut e) {
            cut = true;
            store.faults.reset();
            store.files.powerOn(fate, random);
            store.index.powerOn(random);
            if (losesIndex) {
                store.index.lose();
            }
            store.open();
        }
        store.faults.reset();
        for (int number : DELETED) {
            // A shard that is gone from the index would be reported as deleted.
            if (store.index.find(SimulatedStore.id(number)).isPresent()) {
                assertThat(store.read(number)).isEqualTo(SimulatedStore.bytes(number));
                assertThat(delete(number)).isCompleted();
            }
            assertThat(store.holdsPayload(number))
                    .as("shard %d, cut at %d, %s, index lost: %s", number, at, fate, losesIndex)
                    .isFalse();
        }
        assertThat(store.read(KEPT)).isEqualTo(SimulatedStore.bytes(KEPT));
        assertThat(store.index.pendingWipes()).isEmpty();
        assertThat(store.reportedCorrupt).isEmpty();
        return cut;
    }

    @Test
    void failsADeletionUntilItsWipeSucceeds() throws IOException {
        fill(true);
        store.faults.scheduleFailure(4, "Input/output error"); // after write, sync and index
        assertThat(delete(1)).isCompletedExceptionally();
        assertThat(store.holdsPayload(1)).isTrue();
        assertThat(delete(1)).isCompleted();
        assertThat(store.holdsPayload(1)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void destroysAbortedAndInterruptedUploads(boolean holes) throws IOException {
        fill(holes);
        SimulatedStore.Upload aborted = store.new Upload(6, 0);
        aborted.writePiece();
        store.new Upload(9, 0).writePiece();
        put(8);
        assertThat(store.holdsPayload(6) && store.holdsPayload(9)).isTrue();
        store.log.abort(aborted.reservation);
        assertThat(store.holdsPayload(6)).isFalse();
        store.open();
        assertThat(store.holdsPayload(9)).isFalse();
        assertThat(store.read(8)).isEqualTo(SimulatedStore.bytes(8));
    }

    private void fill(boolean holes) throws IOException {
        store = new SimulatedStore();
        store.files.punchesHoles = holes;
        store.open();
        List.of(1, 2, KEPT, 6, 9).forEach(this::put);
        store.log.commit(List.of(store.new Upload(3, 0).finish(new CompletableFuture<>())));
        List.of(6, 9).forEach(number -> assertThat(delete(number)).isCompleted());
        DELETED.forEach(number -> assertThat(store.holdsPayload(number)).isTrue());
    }

    private void put(int number) {
        store.log.commit(List.of(store.put(number, new CompletableFuture<>())));
    }

    private CompletableFuture<Void> delete(int number) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        store.log.commit(List.of(store.delete(number, done)));
        return done;
    }
}
