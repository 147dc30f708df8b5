package io.cyxcloud.events.node;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands of {@code cyx.membership-commands}: admin commands, drain progress from chunk
 * partitions, and reports from gateways. Times are Unix ms.
 */
public sealed interface MembershipCommand {
    NodeId node();

    /**
     * A command from an operator. It is executed at most once, and its outcome is a {@link
     * NodeEvent.AdminCommandDecided} with the same command id.
     */
    sealed interface AdminCommand extends MembershipCommand {
        CommandId commandId();
    }

    /**
     * Copies the node's shards to other nodes, and takes it offline once no shard depends on it.
     *
     * @param unusedClasses storage classes that need not be placeable on the remaining nodes
     */
    record DrainNode(CommandId commandId, NodeId node, List<String> unusedClasses, long atMs)
            implements AdminCommand {
        public DrainNode {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /**
     * Moves the shards of a live or failed node to a successor. The node is removed once no shard
     * depends on it and its heartbeats have stopped.
     *
     * @param successor node that receives the shards, as far as placement rules allow
     * @param unusedClasses storage classes that need not be placeable on the remaining nodes
     */
    record ReplaceNode(
            CommandId commandId,
            NodeId node,
            NodeId successor,
            List<String> unusedClasses,
            long atMs)
            implements AdminCommand {
        public ReplaceNode {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /** Returns a draining node, or an offline node that still responds, to normal service. */
    record CancelDrain(CommandId commandId, NodeId node, long atMs) implements AdminCommand {}

    /**
     * Puts a node into maintenance, during which it may be unreachable without triggering repair.
     *
     * @param durationMs length of the maintenance from when the command is accepted; 1 ms to 7 days
     */
    record StartMaintenance(CommandId commandId, NodeId node, long durationMs, long atMs)
            implements AdminCommand {
        /** One week. Drain the node for a longer outage. */
        public static final long DURATION_MS_MAX = 7L * 24 * 3_600_000;

        public StartMaintenance {
            if (durationMs < 1 || durationMs > DURATION_MS_MAX) {
                throw new IllegalArgumentException(
                        durationMs + " ms of maintenance: expected 1 ms to 7 days");
            }
        }
    }

    /** Ends a node's maintenance early and returns it to normal service. */
    record EndMaintenance(CommandId commandId, NodeId node, long atMs) implements AdminCommand {}

    /** Removes an offline or failed node that will not return. */
    record RemoveNode(CommandId commandId, NodeId node, long atMs) implements AdminCommand {}

    /**
     * Declares a node's data lost, whatever its state, so that repair starts at once. The node is
     * removed now or, if its successor is not a member yet, in the step in which that joins.
     *
     * @param successor the node that takes its place; null if there is none
     */
    record RetireNode(CommandId commandId, NodeId node, @Nullable NodeId successor, long atMs)
            implements AdminCommand {}

    /** An admin command that applies to the whole cluster. */
    sealed interface ForCluster extends AdminCommand {
        @Override
        default NodeId node() {
            return NodeId.ALL_NODES;
        }
    }

    /** Stops scheduling rebalancing moves. Moves in flight still complete. */
    record PauseRebalance(CommandId commandId, long atMs) implements ForCluster {}

    /** Resumes scheduling rebalancing moves. */
    record ResumeRebalance(CommandId commandId, long atMs) implements ForCluster {}

    /**
     * Reports that a shard client cannot reach a node. Sent once a second while the problem lasts.
     *
     * @param reporter unique name of the reporting process
     */
    record ReportUnreachable(NodeId node, String reporter, long atMs)
            implements MembershipCommand {}

    /**
     * Reports the result of a chunk partition's scan over the shards of a draining node.
     *
     * @param partition the reporting chunk partition
     * @param epoch oldest cluster map epoch that the scan may have used
     * @param shardCount shards that have no copy on a node that stays in service
     * @param bytes total size of those shards
     */
    record ReportDrainProgress(
            NodeId node, int partition, long epoch, long shardCount, long bytes, long atMs)
            implements MembershipCommand {
        public ReportDrainProgress {
            if (partition < 0 || shardCount < 0 || bytes < 0) {
                throw new IllegalArgumentException(
                        "invalid drain progress: %d shards, %d bytes, partition %d"
                                .formatted(shardCount, bytes, partition));
            }
        }
    }
}
