package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The running storage nodes that one cluster has in this process. Thread-safe. */
public final class LocalNodes {
    private final ConcurrentHashMap<NodeId, LocalNode> nodes = new ConcurrentHashMap<>();

    public void add(NodeId id, LocalNode node) {
        nodes.put(id, node);
    }

    public void remove(NodeId id, LocalNode node) {
        nodes.remove(id, node);
    }

    /** Returns the node with this id and address, or null if it does not run here. */
    public @Nullable LocalNode find(NodeId id, NodeEndpoint endpoint) {
        LocalNode node = nodes.get(id);
        return node != null && node.endpoint().equals(endpoint) ? node : null;
    }
}
