package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exponential backoff for restarting a failed component. The first few restarts are immediate, so a transient failure costs no time. The delay then doubles up to {@link #PAUSE_MAX}, so a persistent failure such as a full disk does not keep a core busy. The backoff resets {@link #QUIET} after the last delay ended. Thread-safe.
 */
public final class FaultPauses implements AutoCloseable {
    /**
 * Number of consecutive failures that are retried without a delay.
 */
    static final int AT_ONCE = 3;

    static final Duration PAUSE_MIN = Duration.ofMillis(250);
    static final Duration PAUSE_MAX = Duration.ofSeconds(10);
    static final Duration QUIET = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(FaultPauses.class);

    private final String name;
    private final LongSupplier nanoTime;
    private final CountDownLatch closed = new CountDownLatch(1);

    private int failures;
    private long quietFromNs;

    /**
 * Creates a backoff.
 * @param name component name for log messages
 */
    public FaultPauses(String name) {
        this(name, System::nanoTime);
    }

    FaultPauses(String name, LongSupplier nanoTime) {
        this.name = name;
        this.nanoTime = nanoTime;
    }

    /**
 * Logs the failure and blocks the calling thread for the next delay.
 */
    public void pause(Throwable fault) {
        Duration pause = nextPause();
        LOG.error(
                "{} failed; restarting {}",
                name,
                pause.isZero() ? "immediately" : "in " + pause.toMillis() + " ms",
                fault);
        try {
            var _ = closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
 * Records a failure and returns the delay before the restart.
 */
    synchronized Duration nextPause() {
        long nowNs = nanoTime.getAsLong();
        if (failures > 0 && nowNs - quietFromNs >= QUIET.toNanos()) {
            failures = 0;
        }
        Duration pause = pause(failures);
        failures++;
        quietFromNs = nowNs + pause.toNanos();
        return pause;
    }

    private static Duration pause(int failuresBefore) {
        if (failuresBefore < AT_ONCE) {
            return Duration.ZERO;
        }
        int doublings = Math.min(failuresBefore - AT_ONCE, 16);
        Duration pause = PAUSE_MIN.multipliedBy(1L << doublings);
        return pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX;
    }

    /**
 * Ends all current waits and makes future waits return immediately.
 */
    @Override
    public void close() {
        closed.countDown();
    }
}
