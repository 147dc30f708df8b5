package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * A node's entry in the cluster map.
 *
 * @param health observed health, combined with the admin state
 * @param adminState admin state set by an operator; null if none
 * @param full whether the node is degraded and has no space for new shards; it still serves reads
 *     and deletes
 */
public record NodeInfo(
        NodeId id,
        NodeLocation location,
        NodeEndpoint endpoint,
        long capacityBytes,
        NodeHealth health,
        @Nullable AdminState adminState,
        boolean full) {
    /** Creates an entry for a node that is not full. */
    public NodeInfo(
            NodeId id,
            NodeLocation location,
            NodeEndpoint endpoint,
            long capacityBytes,
            NodeHealth health,
            @Nullable AdminState adminState) {
        this(id, location, endpoint, capacityBytes, health, adminState, false);
    }

    /** Creates an entry without an admin state. */
    public NodeInfo(
            NodeId id,
            NodeLocation location,
            NodeEndpoint endpoint,
            long capacityBytes,
            NodeHealth health) {
        this(id, location, endpoint, capacityBytes, health, null);
    }

    /** Returns whether the node is in the given admin state. */
    public boolean hasAdminState(AdminStateKind kind) {
        return adminState != null && adminState.kind() == kind;
    }

    /**
     * Returns the node that receives this node's shards during a drain, or null if there is none.
     */
    public @Nullable NodeId successor() {
        return adminState != null && isDraining() ? adminState.successor() : null;
    }

    /** Returns whether the node is being drained, regardless of its observed health. */
    public boolean isDraining() {
        return hasAdminState(AdminStateKind.DRAIN);
    }
}
