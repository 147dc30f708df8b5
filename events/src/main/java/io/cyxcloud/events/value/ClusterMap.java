package io.cyxcloud.events.value;

import java.util.List;
import java.util.Optional;

/**
 * The nodes of the cluster, sorted by id. Every change creates a new epoch.
 *
 * @param rebalancePaused whether an operator has paused rebalancing
 */
public record ClusterMap(long epoch, List<NodeInfo> nodes, boolean rebalancePaused) {
    public static final ClusterMap EMPTY = new ClusterMap(0, List.of());

    public ClusterMap {
        nodes = List.copyOf(nodes);
        for (int i = 1; i < nodes.size(); i++) {
            if (nodes.get(i - 1).id().compareTo(nodes.get(i).id()) >= 0) {
                throw new IllegalArgumentException("disks are not in id order at " + i);
            }
        }
    }

    /** Creates a map in which rebalancing is not paused. */
    public ClusterMap(long epoch, List<NodeInfo> nodes) {
        this(epoch, nodes, false);
    }

    public Optional<NodeInfo> node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /**
     * Returns the number of nodes that serve reads and deletes but have no space for new shards.
     */
    public int fullCount() {
        return (int) nodes.stream().filter(NodeInfo::full).count();
    }

    public int healthyCount() {
        return (int) nodes.stream().filter(node -> node.health().acceptsShards()).count();
    }
}
