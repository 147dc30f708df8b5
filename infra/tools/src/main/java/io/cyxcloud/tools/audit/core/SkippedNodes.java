package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The nodes that an audit skipped because their shards did not count at the time. Thread-safe. */
public final class SkippedNodes {
    private final Set<NodeId> nodes = ConcurrentHashMap.newKeySet();

    public void add(NodeId node) {
        nodes.add(node);
    }

    /**
     * Returns a finding for each skipped node that leaves a gap in the audit. Skipping is harmless
     * for referenced shards while the node's shards still do not count, but its inventory is always
     * unchecked.
     *
     * @param now the cluster map at the end of the audit
     * @param inventories whether the audit included node inventories
     */
    public List<Finding> findings(ClusterMap now, boolean inventories) {
        return nodes.stream()
                .sorted()
                .filter(node ->
                        needsFinding(now.node(node).map(info -> info.health()), inventories))
                .map(node -> Finding.ofNode(node, "skipped because it was marked as failed"))
                .toList();
    }

    private static boolean needsFinding(Optional<NodeHealth> health, boolean inventories) {
        boolean counts = health.filter(NodeHealth::shardsAvailable).isPresent();
        boolean offline = health.filter(NodeHealth.OFFLINE::equals).isPresent();
        return counts || (inventories && !offline);
    }
}
