package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the background throttle from the latencies of gateways' requests that disks report in
 * heartbeats, both for the cluster and for individual slow disks. Gateways report the writes that
 * reach no disk. The same records always yield the same throttle. Not thread-safe.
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
    private final AimdLimiter logWrites;
    private final Map<DiskId, Limiters> disks = new HashMap<>();
    private long nextExpiryMs;

    public LatencyThrottler(ThrottleLimits limits) {
        this.limits = limits;
        this.cluster = new Limiters(limits.floor(), limits.clusterRise());
        // There may be one gateway, whose latency is as noisy as that of one disk.
        this.logWrites = new AimdLimiter(limits.floor(), limits.diskRise());
    }

    /** Applies a process's report, given its log timestamp in Unix ms. */
    public void onReport(RoleReport report, long atMs) {
        logWrites.addSample(report.logWriteCount(), report.logWriteP99Us(), atMs);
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
        return new BackgroundThrottle(Math.min(cluster.fraction(), logWrites.fraction()), slowed);
    }

    /** Returns the cluster's latencies for people. */
    public String describe() {
        return String.join(
                "; ",
                describe("read", "a disk", cluster.reads),
                describe("write", "a disk", cluster.writes),
                describe("inline write", "the gateway", logWrites));
    }

    private static String describe(String kind, String place, AimdLimiter limiter) {
        if (limiter.latencyUs() == 0) {
            return "no gateway " + kind + "s";
        }
        return "gateway %s latency is %.1f ms at %s"
                        .formatted(kind, limiter.latencyUs() / 1_000, place)
                + (Double.isInfinite(limiter.baselineUs())
                        ? ""
                        : ", baseline %.1f ms".formatted(limiter.baselineUs() / 1_000));
    }
}
