package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * A node's entry in the cluster map.
 * @param health observed health, combined with the admin state
 * @param order admin state set by an operator; null if none
 * @param full whether the node is degraded and has no space for new shards; it still serves reads and deletes
 */
public record NodeInfo(
        NodeId id,
        NodeLocation location,
        NodeEndpoint endpoint,
        long capacityBytes,
        NodeHealth health,
        @Nullable NodeOrder order,
        boolean full) {
    /**
 * Creates an entry for a node that is not full.
 */
    public NodeInfo(
            NodeId id,
            NodeLocation location,
            NodeEndpoint endpoint,
            long capacityBytes,
            NodeHealth health,
            @Nullable NodeOrder order) {
        this(id, location, endpoint, capacityBytes, health, order, false);
    }

    /**
 * Creates an entry without an admin state.
 */
    public NodeInfo(
            NodeId id,
            NodeLocation location,
            NodeEndpoint endpoint,
            long capacityBytes,
            NodeHealth health) {
        this(id, location, endpoint, capacityBytes, health, null);
    }

    /**
 * Returns whether the node is in the given admin state.
 */
    public boolean isUnder(OrderKind kind) {
        return order != null && order.kind() == kind;
    }

    /**
 * Returns the node that receives this node's shards during a drain, or null if there is none.
 */
    public @Nullable NodeId successor() {
        return order != null && isLeaving() ? order.successor() : null;
    }

    /**
 * Returns whether the node is being drained, regardless of its observed health.
 */
    public boolean isLeaving() {
        return isUnder(OrderKind.DRAIN);
    }
}
