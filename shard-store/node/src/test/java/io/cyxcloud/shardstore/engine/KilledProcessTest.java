package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.log.PendingRecord;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills the process at every step of a commit, which leaves unsynced pages readable. */
final class KilledProcessTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetriedPutSurvivesALaterPowerCut(boolean streamed) throws IOException {
        boolean killed = true;
        for (int step = 1; killed; step++) {
            SimulatedStore store = new SimulatedStore();
            store.open();
            CompletableFuture<Void> first = new CompletableFuture<>();
            PendingRecord record =
                    streamed ? store.new Upload(1, 0).finish(first) : store.put(1, first);
            store.faults.schedulePowerCut(step, true);
            try {
                store.log.commit(List.of(record));
                killed = false;
            } catch (PowerCut e) {
                assertThat(first).isNotDone();
            }
            store.faults.reset();
            store.open();
            CompletableFuture<Void> retried = new CompletableFuture<>();
            store.log.commit(List.of(store.put(1, retried)));
            assertThat(retried).isCompleted();

            store.files.powerOn(SimulatedFiles.UnsyncedPages.LOST, new Random(0));
            store.open();

            assertThat(store.read(1)).as("step %d", step).isEqualTo(SimulatedStore.bytes(1));
        }
    }
}
