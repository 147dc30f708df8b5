package io.cyxcloud.placement.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Estimates log time as the local clock plus an offset learned from rejections. The offset never
 * decreases. When a broker clock that was ahead is corrected, a partition's time stands still, and
 * leases based on the local clock would be expired from the start. An estimate that is ahead only
 * makes leases longer, so the shards of abandoned uploads are kept longer. Thread-safe.
 */
final class LogClock {
    private final LongSupplier localMs;
    private final AtomicLong aheadMs = new AtomicLong();

    /**
     * Creates a clock that starts at local time.
     *
     * @param localMs the local clock, in Unix ms
     */
    LogClock(LongSupplier localMs) {
        this.localMs = localMs;
    }

    long nowMs() {
        return localMs.getAsLong() + aheadMs.get();
    }

    /** Records that a partition's log has reached this time. */
    void advanceTo(long logMs) {
        aheadMs.accumulateAndGet(logMs - localMs.getAsLong(), Math::max);
    }
}
