package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.value.NodeId;

import java.util.Set;

/**
 * The nodes whose shards are unavailable, and the nodes whose shards are available but must be
 * moved.
 *
 * @param down failed and offline nodes
 * @param draining draining nodes; a failed draining node is in both sets
 */
public record UnavailableNodes(Set<NodeId> down, Set<NodeId> draining) {
    public static final UnavailableNodes NONE = new UnavailableNodes(Set.of(), Set.of());

    public UnavailableNodes {
        down = Set.copyOf(down);
        draining = Set.copyOf(draining);
    }

    /** Returns an instance without draining nodes. */
    public static UnavailableNodes down(Set<NodeId> nodes) {
        return new UnavailableNodes(nodes, Set.of());
    }

    /** Returns whether the node is neither down nor draining. */
    public boolean isStable(NodeId node) {
        return !down.contains(node) && !draining.contains(node);
    }

    /** Returns whether the node's status differs from its status in {@code before}. */
    public boolean differsFor(NodeId node, UnavailableNodes before) {
        return down.contains(node) != before.down.contains(node)
                || draining.contains(node) != before.draining.contains(node);
    }
}
