package io.cyxcloud.events.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BackgroundThreadTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final BackgroundThread thread = new BackgroundThread("test");
    private final CountDownLatch blocked = new CountDownLatch(1);

    @Test
    void stopEndsAPauseWithoutAnInterrupt() {
        CompletableFuture<Boolean> continues = new CompletableFuture<>();
        thread.start(() -> continues.complete(thread.pause(Duration.ofDays(1))));

        assertThat(thread.stop(TIMEOUT)).isTrue();
        assertThat(continues).isCompletedWithValue(false);
    }

    @Test
    void stopWakesABlockedTask() {
        thread.wakeWith(blocked::countDown);
        thread.start(blocked::await);

        assertThat(thread.stop(TIMEOUT)).isTrue();
    }

    @Test
    void aWakeupThatIsSetAfterTheStopRunsAtOnce() {
        assertThat(thread.stop(TIMEOUT)).isTrue();
        thread.wakeWith(blocked::countDown);

        assertThat(blocked.getCount()).isZero();
    }

    @Test
    void wakeDoesNotStop() throws InterruptedException {
        thread.wakeWith(blocked::countDown);
        thread.wake();

        assertThat(blocked.getCount()).isZero();
        assertThat(thread.pause(Duration.ZERO)).isTrue();
    }

    @Test
    void interruptEndsATaskThatIgnoresTheStop() {
        thread.startVirtual(blocked::await);

        assertThat(thread.stop(Duration.ZERO)).isFalse();
        assertThat(thread.interrupt(TIMEOUT)).isTrue();
    }
}
