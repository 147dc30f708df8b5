package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.node.MembershipCommand.NoteHoldings;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeOrder;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the shard counts that chunk partitions report for draining nodes, and determines when a drain is complete. Owned by the membership task's thread. The state is lost on restart, which is safe because the partitions recount continuously.
 * 
 * <p>Writers follow the cluster map with a delay and may still send shards to a node shortly after its drain began, so counts from that period are ignored. Each partition must also find no shards in two consecutive scans, the second of which began after the first ended.
 */
final class Holdings {
    private static final int EMPTY_WALKS_MIN = 2;

    private final int partitionCount;
    private final long drainMsMin;
    private final Map<NodeId, Map<Integer, Integer>> emptyWalks = new HashMap<>();
    private long fromEpoch;

    /**
 * Creates a tracker with no counts.
 * @param partitionCount the number of chunk partitions
 * @param drainMsMin counts taken sooner than this after the start of a drain are ignored
 */
    Holdings(int partitionCount, long drainMsMin) {
        this.partitionCount = partitionCount;
        this.drainMsMin = drainMsMin;
    }

    /**
 * Records one partition's count. {@code node} is the node's entry in the current cluster map.
 */
    void note(NoteHoldings said, NodeInfo node, long nowMs) {
        NodeOrder order = node.order();
        // Use the time of counting, so that an early count that is consumed late is still ignored.
        long countedMs = Math.min(nowMs, said.atMs());
        if (!node.isLeaving()
                || order == null
                || said.epoch() < Math.max(order.epoch(), fromEpoch)
                || countedMs < order.atMs() + drainMsMin) {
            return;
        }
        Map<Integer, Integer> counts =
                emptyWalks.computeIfAbsent(said.node(), _ -> new HashMap<>());
        if (said.shardCount() == 0) {
            counts.merge(said.partition(), 1, Integer::sum);
        } else {
            counts.remove(said.partition());
        }
    }

    /**
 * Returns whether the node is draining and no partition needs a shard that exists only on it.
 */
    boolean isFree(NodeInfo node) {
        Map<Integer, Integer> counts = emptyWalks.get(node.id());
        return node.isLeaving() && counts != null && isFree(counts);
    }

    /**
 * Discards all counts from before {@code epoch}, because the other copies that they relied on may be gone or draining.
 */
    void startOver(long epoch) {
        emptyWalks.clear();
        fromEpoch = epoch;
    }

    private boolean isFree(Map<Integer, Integer> counts) {
        for (int partition = 0; partition < partitionCount; partition++) {
            @Nullable Integer walks = counts.get(partition);
            if (walks == null || walks < EMPTY_WALKS_MIN) {
                return false;
            }
        }
        return true;
    }
}
