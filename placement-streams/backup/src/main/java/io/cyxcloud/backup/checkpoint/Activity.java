package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.thread.BlockingTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodic work that backs off after failures and remembers the last one. Not thread-safe. */
public final class Activity {
    private static final Logger LOG = LoggerFactory.getLogger(Activity.class);
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(1);

    /** Shorter failures are normal while disks or brokers restart. */
    private static final long WARN_AFTER_MS = 60_000;

    private final String description;
    private final Duration interval;
    private final Duration backoffMax;
    private Duration backoff = BACKOFF_MIN;
    private long nextNs;
    private String failure = "";
    private long failingSinceMs;
    private long warnedMs;

    /**
     * Schedules the first run.
     *
     * @param description completes "cannot ..."
     */
    public Activity(String description, Duration delay, Duration interval, Duration backoffMax) {
        this.description = description;
        this.interval = interval;
        this.backoffMax = backoffMax;
        this.nextNs = System.nanoTime() + delay.toNanos();
    }

    public boolean isDue() {
        return System.nanoTime() - nextNs >= 0;
    }

    /** Makes the work due now. */
    void hurry() {
        nextNs = System.nanoTime();
        backoff = BACKOFF_MIN;
    }

    /** Runs the work, and returns whether it succeeded. */
    public boolean run(BlockingTask work) throws InterruptedException {
        long startNs = System.nanoTime();
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            onFailure(e);
            return false;
        }
        // Work that takes longer than its interval must leave time for the rest.
        nextNs = Math.max(startNs + interval.toNanos(), System.nanoTime() + interval.toNanos() / 2);
        backoff = BACKOFF_MIN;
        failure = "";
        failingSinceMs = 0;
        return true;
    }

    String failure() {
        return failure;
    }

    /** Returns the first of the consecutive failures in Unix ms; 0 after a success. */
    long failingSinceMs() {
        return failingSinceMs;
    }

    private void onFailure(Exception e) {
        long nowMs = System.currentTimeMillis();
        failure = "cannot " + description + ": " + Objects.requireNonNullElse(e.getMessage(), e);
        LOG.debug("{}", failure, e);
        if (failingSinceMs == 0) {
            failingSinceMs = nowMs;
            warnedMs = nowMs;
            LOG.info("Retrying: {}", failure);
        } else if (Math.abs(nowMs - warnedMs) >= WARN_AFTER_MS) {
            warnedMs = nowMs;
            LOG.warn("Still retrying: {}", failure);
        }
        nextNs = System.nanoTime() + backoff.toNanos();
        backoff = Collections.min(List.of(backoff.multipliedBy(2), backoffMax));
    }
}
