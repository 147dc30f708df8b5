package io.cyxcloud.placement.server;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Holds back garbage collection while a new instance restores its partitions, because both compete
 * for the CPU. It ends once, and also if a partition cannot be restored. Thread-safe.
 */
final class StartupPause {
    static final Duration DURATION_MAX = Duration.ofMinutes(2);

    private final BooleanSupplier isRestored;
    private final LongSupplier nanoTime;
    private final long startNs;
    private volatile boolean ended;

    StartupPause(BooleanSupplier isRestored, LongSupplier nanoTime) {
        this.isRestored = isRestored;
        this.nanoTime = nanoTime;
        this.startNs = nanoTime.getAsLong();
    }

    boolean isActive() {
        if (!ended
                && (nanoTime.getAsLong() - startNs >= DURATION_MAX.toNanos()
                        || isRestored.getAsBoolean())) {
            ended = true;
        }
        return !ended;
    }
}
