package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the background throttle from the gateway read latency that nodes report in heartbeats,
 * both for the cluster and for individual slow nodes. The same heartbeats always yield the same
 * throttle. Not thread-safe.
 */
public final class ReadLatencyThrottler {
    /** A node without a heartbeat for this long is dropped. */
    private static final long NODE_EXPIRY_MS = 600_000;

    private static final class NodeLimiter {
        final AimdLimiter limiter;
        long lastHeartbeatMs;

        NodeLimiter(AimdLimiter limiter) {
            this.limiter = limiter;
        }
    }

    private final ThrottleLimits limits;
    private final AimdLimiter cluster;
    private final Map<NodeId, NodeLimiter> nodes = new HashMap<>();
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
        NodeLimiter node =
                nodes.computeIfAbsent(
                        heartbeat.node(),
                        _ -> new NodeLimiter(new AimdLimiter(limits.floor(), limits.nodeRise())));
        node.limiter.addSample(heartbeat.gatewayReadCount(), heartbeat.gatewayReadP99Us(), atMs);
        node.lastHeartbeatMs = atMs;
        if (atMs >= nextExpiryMs || atMs < nextExpiryMs - 2 * NODE_EXPIRY_MS) {
            nextExpiryMs = atMs + NODE_EXPIRY_MS;
            nodes.values()
                    .removeIf(other -> Math.abs(atMs - other.lastHeartbeatMs) > NODE_EXPIRY_MS);
        }
    }

    public BackgroundThrottle throttle() {
        Map<NodeId, Double> slowed = new HashMap<>();
        nodes.forEach((id, node) -> {
            if (node.limiter.fraction() < 1) {
                slowed.put(id, node.limiter.fraction());
            }
        });
        return new BackgroundThrottle(cluster.fraction(), slowed);
    }

    /**
     * Returns the current gateway read latency at the nodes in microseconds, or 0 without reads.
     */
    public double latencyUs() {
        return cluster.latencyUs();
    }

    /** Returns the baseline latency in microseconds, or infinity until it is known. */
    public double baselineUs() {
        return cluster.baselineUs();
    }
}
