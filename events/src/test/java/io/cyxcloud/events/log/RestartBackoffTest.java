package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RestartBackoffTest {
    private final AtomicLong nowNs = new AtomicLong(-5);
    private final RestartBackoff backoff = new RestartBackoff("test", nowNs::get);

    @Test
    void delayGrowsWhileFailuresContinue() {
        long[] delaysMs = new long[11];
        for (int i = 0; i < delaysMs.length; i++) {
            delaysMs[i] = failAndAdvanceClock();
        }
        assertThat(delaysMs)
                .containsExactly(0, 0, 0, 250, 500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000);
    }

    @Test
    void delayIsCappedAtMaximum() {
        long last = 0;
        for (int i = 0; i < 10_000; i++) {
            last = failAndAdvanceClock();
        }
        assertThat(last).isEqualTo(RestartBackoff.DELAY_MAX.toMillis());
    }

    @Test
    void resetsAfterMinuteWithoutFailure() {
        for (int i = 0; i < 8; i++) {
            failAndAdvanceClock();
        }
        nowNs.addAndGet(RestartBackoff.RESET_AFTER.toNanos() - 1);
        assertThat(failAndAdvanceClock()).isEqualTo(8_000);
        nowNs.addAndGet(RestartBackoff.RESET_AFTER.toNanos());
        assertThat(failAndAdvanceClock()).isZero();
    }

    @Test
    void severalThreadsShareTheCount() throws InterruptedException {
        AtomicInteger paused = new AtomicInteger();
        Thread[] threads = new Thread[8];
        for (int i = 0; i < threads.length; i++) {
            threads[i] =
                    Thread.ofPlatform()
                            .start(() -> {
                                if (!backoff.nextDelay().isZero()) {
                                    paused.incrementAndGet();
                                }
                            });
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(paused).hasValue(threads.length - RestartBackoff.IMMEDIATE_RESTARTS);
    }

    @Test
    @Timeout(5)
    void closeEndsWait() throws InterruptedException {
        for (int i = 0; i < 20; i++) {
            failAndAdvanceClock();
        }
        Thread waiting = Thread.ofPlatform().start(this::fail);
        while (waiting.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        backoff.close();
        waiting.join();
        fail();
        assertThat(waiting.isAlive()).isFalse();
    }

    private void fail() {
        backoff.backoff(new IllegalStateException("planted"));
    }

    /** Records a failure, advances the clock past the delay, and returns the delay in ms. */
    private long failAndAdvanceClock() {
        Duration pause = backoff.nextDelay();
        nowNs.addAndGet(pause.toNanos());
        return pause.toMillis();
    }
}
