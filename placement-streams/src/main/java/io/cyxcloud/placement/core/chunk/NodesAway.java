package io.cyxcloud.placement.core.chunk;

import io.cyxcloud.events.value.NodeId;
import java.util.Set;

/**
 * The nodes whose shards are unavailable, and the nodes whose shards are available but must be moved.
 * @param down failed and offline nodes
 * @param leaving draining nodes; a failed draining node is in both sets
 */
public record NodesAway(Set<NodeId> down, Set<NodeId> leaving) {
    public static final NodesAway NONE = new NodesAway(Set.of(), Set.of());

    public NodesAway {
        down = Set.copyOf(down);
        leaving = Set.copyOf(leaving);
    }

    /**
 * Returns an instance without draining nodes.
 */
    public static NodesAway down(Set<NodeId> nodes) {
        return new NodesAway(nodes, Set.of());
    }

    /**
 * Returns whether the node is neither down nor draining.
 */
    public boolean stays(NodeId node) {
        return !down.contains(node) && !leaving.contains(node);
    }

    /**
 * Returns whether the node's status differs from its status in {@code before}.
 */
    public boolean differsFor(NodeId node, NodesAway before) {
        return down.contains(node) != before.down.contains(node)
                || leaving.contains(node) != before.leaving.contains(node);
    }
}
