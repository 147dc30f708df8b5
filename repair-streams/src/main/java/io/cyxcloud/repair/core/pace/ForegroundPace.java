package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the background throttle from the gateway read latency that nodes report in heartbeats, both for the cluster and for individual slow nodes. The same heartbeats always yield the same throttle. Not thread-safe.
 */
public final class ForegroundPace {
    /**
 * A node without a heartbeat for this long is dropped.
 */
    private static final long FORGOTTEN_MS = 600_000;

    private static final class OfNode {
        final YieldingShare share;
        long heardMs;

        OfNode(YieldingShare share) {
            this.share = share;
        }
    }

    private final PaceLimits limits;
    private final YieldingShare cluster;
    private final Map<NodeId, OfNode> nodes = new HashMap<>();
    private long forgetMs;

    public ForegroundPace(PaceLimits limits) {
        this.limits = limits;
        this.cluster = new YieldingShare(limits.floor(), limits.clusterRise());
    }

    /**
 * Applies a heartbeat.
 * @param atMs the record's log timestamp, Unix ms
 */
    public void heard(Heartbeat beat, long atMs) {
        cluster.heard(beat.gatewayReadCount(), beat.gatewayReadP99Us(), atMs);
        OfNode node =
                nodes.computeIfAbsent(
                        beat.node(),
                        _ -> new OfNode(new YieldingShare(limits.floor(), limits.nodeRise())));
        node.share.heard(beat.gatewayReadCount(), beat.gatewayReadP99Us(), atMs);
        node.heardMs = atMs;
        if (atMs >= forgetMs || atMs < forgetMs - 2 * FORGOTTEN_MS) {
            forgetMs = atMs + FORGOTTEN_MS;
            nodes.values().removeIf(other -> Math.abs(atMs - other.heardMs) > FORGOTTEN_MS);
        }
    }

    public Pace pace() {
        Map<NodeId, Double> slowed = new HashMap<>();
        nodes.forEach((id, node) -> {
            if (node.share.share() < 1) {
                slowed.put(id, node.share.share());
            }
        });
        return new Pace(cluster.share(), slowed);
    }

    /**
 * Returns the current gateway read latency at the nodes in microseconds, or 0 without reads.
 */
    public double nowUs() {
        return cluster.nowUs();
    }

    /**
 * Returns the baseline latency in microseconds, or infinity until it is known.
 */
    public double quietUs() {
        return cluster.quietUs();
    }
}
