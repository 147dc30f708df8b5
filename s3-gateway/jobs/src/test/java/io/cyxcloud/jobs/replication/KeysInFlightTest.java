package io.cyxcloud.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class KeysInFlightTest {
    @Test
    void closingWaitsForAStepThatOutlastsItsInterrupt() throws IOException, InterruptedException {
        var response = new Semaphore(0);
        var keys = new KeysInFlight();
        keys.submit("key", _ -> response.acquireUninterruptibly());
        await().until(response::hasQueuedThreads);

        Thread closer = Thread.startVirtualThread(keys::close);
        await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);
        response.release();
        closer.join();

        assertThat(keys.isIdle()).isTrue();
    }
}
