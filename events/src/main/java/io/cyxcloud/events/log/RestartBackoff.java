package io.cyxcloud.events.log;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exponential backoff for restarting a failed component. The first few restarts are immediate, so a
 * transient failure costs no time. The delay then doubles up to {@link #DELAY_MAX}, so a persistent
 * failure such as a full disk does not keep a core busy. The backoff resets {@link #RESET_AFTER}
 * after the last delay ended. Thread-safe.
 */
public final class RestartBackoff implements AutoCloseable {
    /** Number of consecutive failures that are retried without a delay. */
    static final int IMMEDIATE_RESTARTS = 3;

    static final Duration DELAY_MIN = Duration.ofMillis(250);
    static final Duration DELAY_MAX = Duration.ofSeconds(10);
    static final Duration RESET_AFTER = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(RestartBackoff.class);

    private final String name;
    private final LongSupplier nanoTime;
    private final CountDownLatch closed = new CountDownLatch(1);

    private int failures;
    private long lastRestartNs;

    /**
     * Creates a backoff.
     *
     * @param name component name for log messages
     */
    public RestartBackoff(String name) {
        this(name, System::nanoTime);
    }

    RestartBackoff(String name, LongSupplier nanoTime) {
        this.name = name;
        this.nanoTime = nanoTime;
    }

    /** Logs the failure and blocks the calling thread for the next delay. */
    public void backoff(Throwable failure) {
        Duration delay = nextDelay();
        LOG.error(
                "{} failed; restarting {}",
                name,
                delay.isZero() ? "immediately" : "in " + delay.toMillis() + " ms",
                failure);
        try {
            var _ = closed.await(delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Records a failure and returns the delay before the restart. */
    synchronized Duration nextDelay() {
        long nowNs = nanoTime.getAsLong();
        if (failures > 0 && nowNs - lastRestartNs >= RESET_AFTER.toNanos()) {
            failures = 0;
        }
        Duration delay = backoff(failures);
        failures++;
        lastRestartNs = nowNs + delay.toNanos();
        return delay;
    }

    private static Duration backoff(int failuresBefore) {
        if (failuresBefore < IMMEDIATE_RESTARTS) {
            return Duration.ZERO;
        }
        int doublings = Math.min(failuresBefore - IMMEDIATE_RESTARTS, 16);
        Duration delay = DELAY_MIN.multipliedBy(1L << doublings);
        return delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX;
    }

    /** Ends all current waits and makes future waits return immediately. */
    @Override
    public void close() {
        closed.countDown();
    }
}
