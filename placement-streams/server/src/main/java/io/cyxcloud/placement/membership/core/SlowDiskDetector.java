package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects disks whose latency is far above that of most other disks for several consecutive
 * heartbeats. If all disks are slow, none is singled out. Not thread-safe. The caller supplies the
 * time.
 */
final class SlowDiskDetector {
    /** A p99 latency that a healthy disk reaches only briefly. */
    private static final long SLOW_US_MIN = 250_000;

    /** A slow disk's latency is at least this multiple of the other disks' median. */
    private static final long MEDIAN_FACTOR = 10;

    /** The minimum number of other disks with a known latency that a comparison needs. */
    private static final int OTHERS_MIN = 3;

    private static final int CONSECUTIVE_HEARTBEATS = 3;

    /**
     * A slow disk receives no shards and may therefore report no latency. It is tried again after
     * this time.
     */
    private static final long RETRY_AFTER_MS = 60_000;

    /** At most one in this many disks is marked slow, because the others must absorb the load. */
    private static final int DISKS_PER_SLOW_DISK = 8;

    private record LatencyState(long slowestUs, int slowHeartbeats, long lastSlowMs) {}

    private static final LatencyState UNKNOWN = new LatencyState(0, 0, 0);

    private final Map<DiskId, LatencyState> disks = new HashMap<>();

    /** Records the latencies in a heartbeat. */
    void onHeartbeat(Heartbeat heartbeat, long nowMs) {
        long slowestUs = Math.max(heartbeat.readP99Us(), heartbeat.writeP99Us());
        LatencyState before = disks.getOrDefault(heartbeat.disk(), UNKNOWN);
        if (slowestUs == 0) { // The disk performed no I/O.
            if (before.slowHeartbeats() > 0 && nowMs - before.lastSlowMs() >= RETRY_AFTER_MS) {
                disks.put(heartbeat.disk(), UNKNOWN);
            }
            return;
        }
        boolean slow =
                slowestUs >= SLOW_US_MIN
                        && slowestUs >= MEDIAN_FACTOR * medianOfOthers(heartbeat.disk());
        disks.put(
                heartbeat.disk(),
                slow
                        ? new LatencyState(
                                slowestUs,
                                Math.min(CONSECUTIVE_HEARTBEATS, before.slowHeartbeats() + 1),
                                nowMs)
                        : new LatencyState(
                                slowestUs,
                                Math.max(0, before.slowHeartbeats() - 1),
                                before.lastSlowMs()));
    }

    /**
     * Returns the median latency of the other disks. With too few samples, returns a value so large
     * that no disk counts as slow.
     */
    private long medianOfOthers(DiskId disk) {
        long[] others =
                disks.entrySet().stream()
                        .filter(other -> !other.getKey().equals(disk))
                        .mapToLong(other -> other.getValue().slowestUs())
                        .filter(us -> us > 0)
                        .sorted()
                        .toArray();
        return others.length < OTHERS_MIN
                ? Long.MAX_VALUE / MEDIAN_FACTOR
                : others[(others.length - 1) / 2];
    }

    /**
     * Returns why the disk counts as slow, or an empty string.
     *
     * @param alreadyDegraded whether the disk is already degraded
     */
    String degradedReason(DiskId disk, boolean alreadyDegraded) {
        LatencyState latency = disks.getOrDefault(disk, UNKNOWN);
        boolean isSlow =
                alreadyDegraded
                        ? latency.slowHeartbeats() > 0
                        : latency.slowHeartbeats() >= CONSECUTIVE_HEARTBEATS
                                && slowCount() <= Math.max(1, disks.size() / DISKS_PER_SLOW_DISK);
        return isSlow
                ? "disk latency is %d ms, at least 10 times the median of the other disks"
                        .formatted(latency.slowestUs() / 1_000)
                : "";
    }

    private long slowCount() {
        return disks.values().stream()
                .filter(latency -> latency.slowHeartbeats() >= CONSECUTIVE_HEARTBEATS)
                .count();
    }

    void remove(DiskId disk) {
        disks.remove(disk);
    }
}
