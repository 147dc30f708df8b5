package io.cyxcloud.ingest.api;

import io.cyxcloud.events.value.NodeInfo;
import java.util.List;

/**
 * The target nodes for a new chunk's shards.
 *
 * @param mapEpoch epoch of the cluster map used for the placement
 * @param nodes k + m distinct nodes, where shard i goes to node i; some may not currently accept
 *     shards
 * @param alternates fallback nodes, in placement order, for shards that their primary node does not
 *     accept
 */
public record ChunkTarget(long mapEpoch, List<NodeInfo> nodes, List<NodeInfo> alternates) {
    public ChunkTarget {
        nodes = List.copyOf(nodes);
        alternates = List.copyOf(alternates);
    }

    /** Returns the number of primary nodes that are full. */
    public int fullCount() {
        return (int) nodes.stream().filter(NodeInfo::full).count();
    }

    /**
     * Returns how many shards can be stored if each accepting node, including alternates, stores
     * one.
     */
    public int usableCount() {
        return (int)
                Math.min(
                        nodes.size(),
                        nodes.stream().filter(node -> node.health().acceptsShards()).count()
                                + alternates.stream()
                                        .filter(node -> node.health().acceptsShards())
                                        .count());
    }
}
