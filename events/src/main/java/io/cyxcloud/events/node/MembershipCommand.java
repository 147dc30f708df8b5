package io.cyxcloud.events.node;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.NodeId;
import java.util.List;

/**
 * Commands of {@code cyx.membership-commands}: admin commands, drain progress from chunk partitions, and unreachable-node reports from gateways. Times are Unix ms.
 */
public sealed interface MembershipCommand {
    NodeId node();

    /**
 * A command from an operator. It is executed at most once, and its outcome is a {@link NodeEvent.OrderAnswered} with the same command id.
 */
    sealed interface OfOperator extends MembershipCommand {
        CommandId commandId();
    }

    /**
 * Copies the node's shards to other nodes, and takes it offline once no shard depends on it.
 * @param unusedClasses storage classes that need not be placeable on the remaining nodes
 */
    record DrainNode(CommandId commandId, NodeId node, List<String> unusedClasses, long atMs)
            implements OfOperator {
        public DrainNode {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /**
 * Moves the shards of a live or failed node to a successor. The node is removed once no shard depends on it and its heartbeats have stopped.
 * @param successor node that receives the shards, as far as placement rules allow
 * @param unusedClasses storage classes that need not be placeable on the remaining nodes
 */
    record ReplaceNode(
            CommandId commandId,
            NodeId node,
            NodeId successor,
            List<String> unusedClasses,
            long atMs)
            implements OfOperator {
        public ReplaceNode {
            unusedClasses = List.copyOf(unusedClasses);
        }
    }

    /**
 * Returns a draining node, or an offline node that still responds, to normal service.
 */
    record CancelDrain(CommandId commandId, NodeId node, long atMs) implements OfOperator {}

    /**
 * Puts a node into maintenance, during which it may be unreachable without triggering repair.
 * @param forMs length of the maintenance from when the command is accepted; 1 ms to 7 days
 */
    record MaintainNode(CommandId commandId, NodeId node, long forMs, long atMs)
            implements OfOperator {
        /**
 * One week. Drain the node for a longer outage.
 */
        public static final long FOR_MS_MAX = 7L * 24 * 3_600_000;

        public MaintainNode {
            if (forMs < 1 || forMs > FOR_MS_MAX) {
                throw new IllegalArgumentException(
                        forMs + " ms of maintenance: expected 1 ms to 7 days");
            }
        }
    }

    /**
 * Ends a node's maintenance early and returns it to normal service.
 */
    record EndMaintenance(CommandId commandId, NodeId node, long atMs) implements OfOperator {}

    /**
 * Removes an offline or failed node that will not return.
 */
    record RemoveNode(CommandId commandId, NodeId node, long atMs) implements OfOperator {}

    /**
 * An admin command that applies to the whole cluster.
 */
    sealed interface OfCluster extends OfOperator {
        @Override
        default NodeId node() {
            return NodeId.EVERY;
        }
    }

    /**
 * Stops scheduling rebalancing moves. Moves in flight still complete.
 */
    record PauseRebalance(CommandId commandId, long atMs) implements OfCluster {}

    /**
 * Resumes scheduling rebalancing moves.
 */
    record ResumeRebalance(CommandId commandId, long atMs) implements OfCluster {}

    /**
 * Reports that a shard client cannot reach a node. Sent once a second while the problem lasts.
 * @param reporter unique name of the reporting process
 */
    record NoteUnreached(NodeId node, String reporter, long atMs) implements MembershipCommand {}

    /**
 * Reports the result of a chunk partition's scan over the shards of a draining node.
 * @param partition the reporting chunk partition
 * @param epoch oldest cluster map epoch that the scan may have used
 * @param shardCount shards that have no copy on a node that stays in service
 * @param bytes total size of those shards
 */
    record NoteHoldings(
            NodeId node, int partition, long epoch, long shardCount, long bytes, long atMs)
            implements MembershipCommand {
        public NoteHoldings {
            if (partition < 0 || shardCount < 0 || bytes < 0) {
                throw new IllegalArgumentException(
                        "invalid drain progress: %d shards, %d bytes, partition %d".formatted(shardCount, bytes, partition));
            }
        }
    }
}
