package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the background throttle from the latencies of gateways' requests that disks report in
 * heartbeats, both for the cluster and for individual slow disks. The same heartbeats always yield
 * the same throttle. Not thread-safe.
 */
public final class LatencyThrottler {
    /** A disk without a heartbeat for this long is dropped. */
    private static final long DISK_EXPIRY_MS = 600_000;

    /** Writes wait for a sync, so they have a baseline of their own. */
    private static final class Limiters {
        final AimdLimiter reads;
        final AimdLimiter writes;
        long lastHeartbeatMs;

        Limiters(double floor, double riseMax) {
            this.reads = new AimdLimiter(floor, riseMax);
            this.writes = new AimdLimiter(floor, riseMax);
        }

        void add(Heartbeat heartbeat, long atMs) {
            reads.addSample(heartbeat.gatewayReadCount(), heartbeat.gatewayReadP99Us(), atMs);
            writes.addSample(heartbeat.gatewayWriteCount(), heartbeat.gatewayWriteP99Us(), atMs);
            lastHeartbeatMs = atMs;
        }

        double fraction() {
            return Math.min(reads.fraction(), writes.fraction());
        }
    }

    private final ThrottleLimits limits;
    private final Limiters cluster;
    private final Map<DiskId, Limiters> disks = new HashMap<>();
    private long nextExpiryMs;

    public LatencyThrottler(ThrottleLimits limits) {
        this.limits = limits;
        this.cluster = new Limiters(limits.floor(), limits.clusterRise());
    }

    /**
     * Applies a heartbeat.
     *
     * @param atMs the record's log timestamp, Unix ms
     */
    public void onHeartbeat(Heartbeat heartbeat, long atMs) {
        cluster.add(heartbeat, atMs);
        disks.computeIfAbsent(
                        heartbeat.disk(), _ -> new Limiters(limits.floor(), limits.diskRise()))
                .add(heartbeat, atMs);
        if (atMs >= nextExpiryMs || atMs < nextExpiryMs - 2 * DISK_EXPIRY_MS) {
            nextExpiryMs = atMs + DISK_EXPIRY_MS;
            disks.values()
                    .removeIf(other -> Math.abs(atMs - other.lastHeartbeatMs) > DISK_EXPIRY_MS);
        }
    }

    public BackgroundThrottle throttle() {
        Map<DiskId, Double> slowed = new HashMap<>();
        disks.forEach((id, disk) -> {
            if (disk.fraction() < 1) {
                slowed.put(id, disk.fraction());
            }
        });
        return new BackgroundThrottle(cluster.fraction(), slowed);
    }

    /** Returns the cluster's latencies for people. */
    public String describe() {
        return describe("read", cluster.reads) + "; " + describe("write", cluster.writes);
    }

    private static String describe(String kind, AimdLimiter limiter) {
        if (limiter.latencyUs() == 0) {
            return "no gateway " + kind + "s";
        }
        return "gateway %s latency is %.1f ms at a disk"
                        .formatted(kind, limiter.latencyUs() / 1_000)
                + (Double.isInfinite(limiter.baselineUs())
                        ? ""
                        : ", baseline %.1f ms".formatted(limiter.baselineUs() / 1_000));
    }
}
