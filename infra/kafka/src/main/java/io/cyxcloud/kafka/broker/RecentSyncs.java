package io.cyxcloud.kafka.broker;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/**
 * The times of a journal's last syncs, which reveal a slow disk sooner than probes. Thread-safe.
 */
final class RecentSyncs {
    /** Longer than the pauses of a busy disk. The failover must fit in the rest of 15 s. */
    private static final long TOTAL_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long AGE_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final int COUNT_MAX = 16;

    private record Sync(long startNs, long endNs) {}

    /** Newest first. */
    private final Deque<Sync> syncs = new ArrayDeque<>();

    synchronized void add(long startNs, long endNs) {
        syncs.addFirst(new Sync(startNs, endNs));
        if (syncs.size() > COUNT_MAX) {
            syncs.removeLast();
        }
    }

    /**
     * Returns the shortest of the newest syncs, if two or more have just taken 3 s; otherwise 0.
     */
    synchronized long sustainedMs(long nowNs) {
        LongSummaryStatistics newest = new LongSummaryStatistics();
        for (Sync sync : syncs) {
            if (nowNs - sync.endNs > AGE_NS_MAX) {
                break;
            }
            newest.accept(sync.endNs - sync.startNs);
            if (newest.getCount() > 1 && newest.getSum() >= TOTAL_NS) {
                return TimeUnit.NANOSECONDS.toMillis(newest.getMin());
            }
        }
        return 0;
    }
}
