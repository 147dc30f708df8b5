package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks, per node, the chunk memory held by pushes that are still outstanding after the write
 * quorum. A node over the limit receives no more shards. Otherwise a hung node would consume the
 * entire memory budget before its pushes time out. Thread-safe. The size grows with the number of
 * nodes.
 */
final class LaggingNodes {
    private final long bytesPerNodeMax;
    private final Map<NodeId, AtomicLong> heldBytes = new ConcurrentHashMap<>();

    LaggingNodes(long bytesPerNodeMax) {
        this.bytesPerNodeMax = bytesPerNodeMax;
    }

    boolean isLagging(NodeId node) {
        AtomicLong held = heldBytes.get(node);
        return held != null && held.get() > bytesPerNodeMax;
    }

    void hold(NodeId node, long bytes) {
        heldBytes.computeIfAbsent(node, n -> new AtomicLong()).addAndGet(bytes);
    }

    void free(NodeId node, long bytes) {
        hold(node, -bytes);
    }
}
