package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.value.ShardId;

import java.util.Map;

/**
 * Limits reports to one per shard per minute, because a popular missing shard fails many reads.
 * Evicting the oldest entry from the bounded map only causes a duplicate report. Thread-safe.
 */
final class ShardReportLimiter {
    private static final long INTERVAL_MS = 60_000;
    private static final int COUNT_MAX = 1024;

    private final Map<ShardId, Long> reportedAtMs = BoundedMaps.fifo(COUNT_MAX);

    /** Returns whether the shard may be reported now, and if so starts a new interval. */
    synchronized boolean admit(ShardId shard, long nowMs) {
        Long before = reportedAtMs.get(shard);
        if (before != null && nowMs - before < INTERVAL_MS) {
            return false;
        }
        reportedAtMs.remove(shard);
        reportedAtMs.put(shard, nowMs);
        return true;
    }
}
