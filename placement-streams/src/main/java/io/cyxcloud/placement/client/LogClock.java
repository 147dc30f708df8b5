package io.cyxcloud.placement.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Estimates log time as the local clock plus an offset learned from rejections. The offset never decreases. When a broker clock that was ahead is corrected, a partition's time stands still, and leases based on the local clock would be expired from the start. An estimate that is ahead only makes leases longer, so the shards of abandoned uploads are kept longer. Thread-safe.
 */
final class LogClock {
    private final LongSupplier ownMs;
    private final AtomicLong aheadMs = new AtomicLong();

    /**
 * Creates a clock that starts at local time.
 * @param ownMs the local clock, in Unix ms
 */
    LogClock(LongSupplier ownMs) {
        this.ownMs = ownMs;
    }

    long nowMs() {
        return ownMs.getAsLong() + aheadMs.get();
    }

    /**
 * Records that a partition's log has reached this time.
 */
    void learn(long logMs) {
        aheadMs.accumulateAndGet(logMs - ownMs.getAsLong(), Math::max);
    }
}
