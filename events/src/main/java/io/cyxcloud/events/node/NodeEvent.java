package io.cyxcloud.events.node;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import org.jspecify.annotations.Nullable;

/** Events of {@code cyx.node-events}: changes in cluster membership. Times are Unix ms. */
public sealed interface NodeEvent {
    NodeId node();

    /** A node was seen for the first time, or returned with a different address or capacity. */
    record NodeJoined(
            NodeId node,
            NodeLocation location,
            NodeEndpoint endpoint,
            long capacityBytes,
            long atMs)
            implements NodeEvent {}

    /** The node's heartbeats are overdue. */
    record NodeSuspected(NodeId node, long silentMs, long atMs) implements NodeEvent {}

    /** The node's heartbeats have been absent for so long that its shards count as unavailable. */
    record NodeFailed(NodeId node, String reason, long atMs) implements NodeEvent {}

    /**
     * The node responds, but a disk is unhealthy.
     *
     * @param full whether the node has no space for new shards
     */
    record NodeDegraded(NodeId node, String reason, long atMs, boolean full) implements NodeEvent {}

    /** The node sends heartbeats again and its disks are healthy. */
    record NodeReturned(NodeId node, long atMs) implements NodeEvent {}

    /**
     * An operator started draining the node. It accepts no new shards, and its shards are copied
     * elsewhere.
     *
     * @param successor node that receives the shards; null to let placement choose
     */
    record NodeDraining(NodeId node, long atMs, @Nullable NodeId successor) implements NodeEvent {
        /** Creates the event without a successor. */
        public NodeDraining(NodeId node, long atMs) {
            this(node, atMs, null);
        }
    }

    /** An operator returned a draining or offline node to normal service. */
    record DrainCancelled(NodeId node, long atMs) implements NodeEvent {}

    /** The drain finished: no needed shard exists only on this node, so it may be powered off. */
    record NodeOffline(NodeId node, long atMs) implements NodeEvent {}

    /**
     * An operator put the node into maintenance. It accepts no new shards and may be unreachable
     * until the maintenance ends.
     */
    record MaintenanceStarted(NodeId node, long untilMs, long atMs) implements NodeEvent {}

    /** The node's maintenance expired or was ended by an operator. */
    record MaintenanceEnded(NodeId node, long atMs) implements NodeEvent {}

    /** An operator removed the node from the cluster. It rejoins if it sends another heartbeat. */
    record NodeRemoved(NodeId node, long atMs) implements NodeEvent {}

    /** An event that applies to the whole cluster. */
    sealed interface ForCluster extends NodeEvent {
        @Override
        default NodeId node() {
            return NodeId.ALL_NODES;
        }
    }

    /** An operator paused rebalancing, so no new moves are scheduled. */
    record RebalancePaused(long atMs) implements ForCluster {}

    /** An operator resumed rebalancing. */
    record RebalanceResumed(long atMs) implements ForCluster {}

    /**
     * The outcome of an admin command. This event itself does not change the cluster map.
     *
     * @param rejection human-readable reason for rejecting the command; empty if it was executed
     */
    record AdminCommandDecided(NodeId node, CommandId commandId, String rejection, long atMs)
            implements NodeEvent {}
}
