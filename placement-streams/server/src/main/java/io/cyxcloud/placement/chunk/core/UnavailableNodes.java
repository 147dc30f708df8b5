package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.value.NodeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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

    /** Returns the nodes whose status differs from their status in {@code before}. */
    public List<NodeId> changedSince(UnavailableNodes before) {
        return Stream.of(down, draining, before.down, before.draining)
                .flatMap(Set::stream)
                .distinct()
                .filter(node ->
                        down.contains(node) != before.down.contains(node)
                                || draining.contains(node) != before.draining.contains(node))
                .sorted()
                .toList();
    }
}
