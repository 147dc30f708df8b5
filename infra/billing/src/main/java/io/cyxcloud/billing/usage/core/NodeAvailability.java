package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.placement.membership.core.NodeFold;
import java.util.HashMap;
import java.util.Map;

/** Tracks the periods during which each node's shards counted. Not thread-safe. */
public final class NodeAvailability {
    private final Map<NodeId, Presence> byNode = new HashMap<>();
    private ClusterMap map = ClusterMap.EMPTY;

    /** Applies the next event in log order. */
    public void apply(NodeEvent event, long atMs) {
        map = NodeFold.apply(map, event);
        map.node(event.node())
                .ifPresent(node -> presence(node.id()).set(atMs, node.health().shardsAvailable()));
    }

    Presence presence(NodeId node) {
        return byNode.computeIfAbsent(node, _ -> new Presence());
    }
}
