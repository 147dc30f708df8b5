package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects nodes whose disk latency is far above that of most other nodes for several consecutive
 * heartbeats. If all nodes are slow, none is singled out. Not thread-safe. The caller supplies the
 * time.
 */
final class SlowNodeDetector {
    /** A p99 latency that a healthy disk reaches only briefly. */
    private static final long SLOW_US_MIN = 250_000;

    /** A slow node's latency is at least this multiple of the other nodes' median. */
    private static final long MEDIAN_FACTOR = 10;

    /** The minimum number of other nodes with a known latency that a comparison needs. */
    private static final int OTHERS_MIN = 3;

    private static final int CONSECUTIVE_HEARTBEATS = 3;

    /**
     * A slow node receives no shards and may therefore report no latency. It is tried again after
     * this time.
     */
    private static final long RETRY_AFTER_MS = 60_000;

    /** At most one in this many nodes is marked slow, because the others must absorb the load. */
    private static final int NODES_PER_SLOW_NODE = 8;

    private record LatencyState(long slowestUs, int slowHeartbeats, long lastSlowMs) {}

    private static final LatencyState UNKNOWN = new LatencyState(0, 0, 0);

    private final Map<NodeId, LatencyState> nodes = new HashMap<>();

    /** Records the latencies in a heartbeat. */
    void onHeartbeat(Heartbeat heartbeat, long nowMs) {
        long slowestUs = Math.max(heartbeat.readP99Us(), heartbeat.writeP99Us());
        LatencyState before = nodes.getOrDefault(heartbeat.node(), UNKNOWN);
        if (slowestUs == 0) { // The node performed no I/O.
            if (before.slowHeartbeats() > 0 && nowMs - before.lastSlowMs() >= RETRY_AFTER_MS) {
                nodes.put(heartbeat.node(), UNKNOWN);
            }
            return;
        }
        boolean slow =
                slowestUs >= SLOW_US_MIN
                        && slowestUs >= MEDIAN_FACTOR * medianOfOthers(heartbeat.node());
        nodes.put(
                heartbeat.node(),
                slow
                        ? new LatencyState(
                                slowestUs,
                                Math.min(CONSECUTIVE_HEARTBEATS, before.slowHeartbeats() + 1),
                                nowMs)
                        : new LatencyState(
                                slowestUs,
                                Math.max(0, before.slowHeartbeats() - 1),
                                before.lastSlowMs()));
    }

    /**
     * Returns the median latency of the other nodes. With too few samples, returns a value so large
     * that no node counts as slow.
     */
    private long medianOfOthers(NodeId node) {
        long[] others =
                nodes.entrySet().stream()
                        .filter(other -> !other.getKey().equals(node))
                        .mapToLong(other -> other.getValue().slowestUs())
                        .filter(us -> us > 0)
                        .sorted()
                        .toArray();
        return others.length < OTHERS_MIN
                ? Long.MAX_VALUE / MEDIAN_FACTOR
                : others[(others.length - 1) / 2];
    }

    /**
     * Returns why the node counts as slow, or an empty string.
     *
     * @param alreadyDegraded whether the node is already degraded
     */
    String degradedReason(NodeId node, boolean alreadyDegraded) {
        LatencyState latency = nodes.getOrDefault(node, UNKNOWN);
        boolean isSlow =
                alreadyDegraded
                        ? latency.slowHeartbeats() > 0
                        : latency.slowHeartbeats() >= CONSECUTIVE_HEARTBEATS
                                && slowCount() <= Math.max(1, nodes.size() / NODES_PER_SLOW_NODE);
        return isSlow
                ? "disk latency is %d ms, at least 10 times the median of the other disks"
                        .formatted(latency.slowestUs() / 1_000)
                : "";
    }

    private long slowCount() {
        return nodes.values().stream()
                .filter(latency -> latency.slowHeartbeats() >= CONSECUTIVE_HEARTBEATS)
                .count();
    }

    void remove(NodeId node) {
        nodes.remove(node);
    }
}
