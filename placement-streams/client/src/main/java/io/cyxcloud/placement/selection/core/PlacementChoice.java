package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.SpreadLimits;
import java.util.List;

/** The nodes chosen for a chunk's shards, or the reason why the chunk cannot be placed. */
public sealed interface PlacementChoice {
    /**
     * A successful placement.
     *
     * @param nodes k + m distinct nodes, indexed by shard; nodes that accept shards come first
     * @param alternates further nodes that accept shards, in the order to try them. Nodes in
     *     domains below their limit come first; the others may only replace a node in their own
     *     domain
     */
    record Chosen(
            long mapEpoch, List<NodeInfo> nodes, List<NodeInfo> alternates, SpreadLimits limits)
            implements PlacementChoice {
        public Chosen {
            nodes = List.copyOf(nodes);
            alternates = List.copyOf(alternates);
        }
    }

    /** Fewer than k + m members are eligible under the rules of the storage class. */
    record TooFewNodes(String detail) implements PlacementChoice {}
}
