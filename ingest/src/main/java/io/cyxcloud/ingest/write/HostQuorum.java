package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.ingest.api.ChunkDirectory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The second condition for acknowledging a chunk. The fastest nodes are often those on the writer's
 * own machine, so a bare write quorum may not survive the loss of that machine. The writer then
 * also waits for further shards, but not for nodes that have failed, are stalled or silent, or are
 * unresponsive in the cluster map. Call it with the monitor of the {@link ChunkPush}.
 */
final class HostQuorum {
    private HostQuorum() {}

    /**
     * Returns whether the stored shards do not survive the loss of any one host, but will with
     * those that are still expected.
     *
     * @param pushes by shard index; null for a shard without a node
     */
    static boolean isPending(
            @Nullable ShardPush[] pushes, RedundancyScheme scheme, ChunkDirectory directory) {
        if (!hasNamedHost(pushes)) {
            return false;
        }
        List<NodeInfo> stored = new ArrayList<>(pushes.length);
        List<NodeInfo> expected = new ArrayList<>();
        for (ShardPush push : pushes) {
            if (push != null && push.stored) {
                stored.add(push.node);
            } else if (push != null && !isDown(push, directory)) {
                expected.add(push.node);
            }
        }
        return isPending(stored, expected, scheme);
    }

    static boolean isPending(
            List<NodeInfo> stored, List<NodeInfo> expected, RedundancyScheme scheme) {
        List<NodeInfo> all = new ArrayList<>(stored);
        all.addAll(expected);
        return !survivesHostLoss(stored, scheme) && survivesHostLoss(all, scheme);
    }

    private static boolean hasNamedHost(@Nullable ShardPush[] pushes) {
        for (ShardPush push : pushes) {
            if (push != null && !push.node.location().machine().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isDown(ShardPush push, ChunkDirectory directory) {
        return push.backlog.isStalled()
                || push.backlog.isSilent()
                || directory
                        .node(push.node.id())
                        .filter(node -> node.health().isResponsive())
                        .isEmpty();
    }

    private static boolean survivesHostLoss(List<NodeInfo> nodes, RedundancyScheme scheme) {
        int fullest = 0;
        for (NodeInfo node : nodes) {
            fullest = Math.max(fullest, FailureDomain.HOST.countWith(node, nodes));
        }
        return scheme.lossesSurvivedByAny(nodes.size()) >= fullest;
    }
}
