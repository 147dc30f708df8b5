package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Follows how long reads of gateways take on the nodes, as heartbeats say, and so which pace leaves
 * them as they are: of the whole, and of single nodes that suffer more. A fold of heartbeats: the
 * same ones give the same pace. Mutable, for one thread.
 */
public final class ForegroundPace {
    /** A node that was not heard for so long is forgotten. */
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
     * A heartbeat was read.
     *
     * @param atMs when the log has it, Unix ms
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

    /** What reads of gateways take at the nodes now, microseconds; 0 while there are none. */
    public double nowUs() {
        return cluster.nowUs();
    }

    /** What they take in quiet times; infinite until that is known. */
    public double quietUs() {
        return cluster.quietUs();
    }
}
