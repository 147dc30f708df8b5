package io.cyxcloud.repair.core.pace;

import io.cyxcloud.events.value.NodeId;
import java.util.Map;

/**
 * The fraction of their budgets that repair and rebalancing may currently use. Immutable.
 *
 * @param ofCluster the cluster-wide fraction, above 0 and at most 1
 * @param ofNodes fractions for individually throttled nodes; other nodes have no entry
 */
public record BackgroundThrottle(double ofCluster, Map<NodeId, Double> ofNodes) {
    /** No throttling. */
    public static final BackgroundThrottle FULL = new BackgroundThrottle(1, Map.of());

    public BackgroundThrottle {
        ofNodes = Map.copyOf(ofNodes);
        if (!isFraction(ofCluster)
                || !ofNodes.values().stream().allMatch(BackgroundThrottle::isFraction)) {
            throw new IllegalArgumentException(
                    "throttle fractions must be above 0 and at most 1: " + ofCluster);
        }
    }

    private static boolean isFraction(double fraction) {
        return fraction > 0 && fraction <= 1;
    }

    /** Returns the fraction of its budget that the node may use. */
    public double of(NodeId node) {
        return Math.min(ofCluster, ofNodes.getOrDefault(node, 1.0));
    }
}
