package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the background throttle from the gateway read latency that disks report in heartbeats,
 * both for the cluster and for individual slow disks. The same heartbeats always yield the same
 * throttle. Not thread-safe.
 */
public final class ReadLatencyThrottler {
    /** A disk without a heartbeat for this long is dropped. */
    private static final long DISK_EXPIRY_MS = 600_000;

    private static final class DiskLimiter {
        final AimdLimiter limiter;
        long lastHeartbeatMs;

        DiskLimiter(AimdLimiter limiter) {
            this.limiter = limiter;
        }
    }

    private final ThrottleLimits limits;
    private final AimdLimiter cluster;
    private final Map<DiskId, DiskLimiter> disks = new HashMap<>();
    private long nextExpiryMs;

    public ReadLatencyThrottler(ThrottleLimits limits) {
        this.limits = limits;
        this.cluster = new AimdLimiter(limits.floor(), limits.clusterRise());
    }

    /**
     * Applies a heartbeat.
     *
     * @param atMs the record's log timestamp, Unix ms
     */
    public void onHeartbeat(Heartbeat heartbeat, long atMs) {
        cluster.addSample(heartbeat.gatewayReadCount(), heartbeat.gatewayReadP99Us(), atMs);
        DiskLimiter disk =
                disks.computeIfAbsent(
                        heartbeat.disk(),
                        _ -> new DiskLimiter(new AimdLimiter(limits.floor(), limits.diskRise())));
        disk.limiter.addSample(heartbeat.gatewayReadCount(), heartbeat.gatewayReadP99Us(), atMs);
        disk.lastHeartbeatMs = atMs;
        if (atMs >= nextExpiryMs || atMs < nextExpiryMs - 2 * DISK_EXPIRY_MS) {
            nextExpiryMs = atMs + DISK_EXPIRY_MS;
            disks.values()
                    .removeIf(other -> Math.abs(atMs - other.lastHeartbeatMs) > DISK_EXPIRY_MS);
        }
    }

    public BackgroundThrottle throttle() {
        Map<DiskId, Double> slowed = new HashMap<>();
        disks.forEach((id, disk) -> {
            if (disk.limiter.fraction() < 1) {
                slowed.put(id, disk.limiter.fraction());
            }
        });
        return new BackgroundThrottle(cluster.fraction(), slowed);
    }

    /**
     * Returns the current gateway read latency at the disks in microseconds, or 0 without reads.
     */
    public double latencyUs() {
        return cluster.latencyUs();
    }

    /** Returns the baseline latency in microseconds, or infinity until it is known. */
    public double baselineUs() {
        return cluster.baselineUs();
    }
}
