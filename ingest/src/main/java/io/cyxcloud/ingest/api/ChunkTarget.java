package io.cyxcloud.ingest.api;

import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.error.IngestException;
import java.util.ArrayList;
import java.util.List;

/**
 * The target nodes for a new chunk's shards.
 *
 * @param mapEpoch epoch of the cluster map used for the placement
 * @param nodes k + m distinct nodes, where shard i goes to node i; some may not currently accept
 *     shards
 * @param alternates fallback nodes, in placement order, for shards that their primary node does not
 *     accept
 * @param limits the limits that the nodes satisfy. A redirect never exceeds the limit of a host
 */
public record ChunkTarget(
        long mapEpoch, List<NodeInfo> nodes, List<NodeInfo> alternates, SpreadLimits limits) {
    public ChunkTarget {
        nodes = List.copyOf(nodes);
        alternates = List.copyOf(alternates);
    }

    /** Creates a target whose shards may be redirected to any alternate. */
    public ChunkTarget(long mapEpoch, List<NodeInfo> nodes, List<NodeInfo> alternates) {
        this(mapEpoch, nodes, alternates, SpreadLimits.NONE);
    }

    /** Returns the number of primary nodes that are full. */
    public int fullCount() {
        return (int) nodes.stream().filter(NodeInfo::full).count();
    }

    /** Returns how many shards the accepting nodes, including alternates, can store. */
    public int usableCount() {
        List<NodeInfo> usable = new ArrayList<>(nodes);
        usable.removeIf(node -> !node.health().acceptsShards());
        for (int i = 0; i < alternates.size() && usable.size() < nodes.size(); i++) {
            NodeInfo node = alternates.get(i);
            if (node.health().acceptsShards()
                    && FailureDomain.HOST.countWith(node, usable) < limits.host()) {
                usable.add(node);
            }
        }
        return usable.size();
    }

    /**
     * Checks that enough of the nodes can accept a shard of the class.
     *
     * @throws IngestException {@code TOO_FEW_NODES} or {@code STORAGE_FULL}
     */
    public void requireQuorum(StorageClass storageClass) {
        int quorum = storageClass.scheme().writeQuorum();
        if (usableCount() < quorum) {
            if (usableCount() + fullCount() >= quorum) {
                throw IngestException.nodesFull(fullCount());
            }
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_NODES,
                    "%d of %d shards must be stored, only %d disks can accept one"
                            .formatted(quorum, storageClass.scheme().totalShards(), usableCount()));
        }
    }
}
