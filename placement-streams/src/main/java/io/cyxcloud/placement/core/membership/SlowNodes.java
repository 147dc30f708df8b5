package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects nodes whose disk latency is far above that of most other nodes for several consecutive heartbeats. If all nodes are slow, none is singled out. Not thread-safe. The caller supplies the time.
 */
final class SlowNodes {
    /**
 * A p99 latency that a healthy disk reaches only briefly.
 */
    private static final long SLOW_US_MIN = 250_000;

    /**
 * A slow node's latency is at least this multiple of the other nodes' median.
 */
    private static final long FACTOR = 10;

    /**
 * The minimum number of other nodes with a known latency that a comparison needs.
 */
    private static final int OTHERS_MIN = 3;

    private static final int BEATS_IN_A_ROW = 3;

    /**
 * A slow node receives no shards and may therefore report no latency. It is tried again after this time.
 */
    private static final long FORGIVEN_AFTER_MS = 60_000;

    /**
 * At most one in this many nodes is marked slow, because the others must absorb the load.
 */
    private static final int ONE_OF = 8;

    private record Seen(long slowestUs, int slowBeats, long slowMs) {}

    private static final Seen UNKNOWN = new Seen(0, 0, 0);

    private final Map<NodeId, Seen> nodes = new HashMap<>();

    /**
 * Records the latencies in a heartbeat.
 */
    void heard(Heartbeat beat, long nowMs) {
        long slowestUs = Math.max(beat.readP99Us(), beat.writeP99Us());
        Seen before = nodes.getOrDefault(beat.node(), UNKNOWN);
        if (slowestUs == 0) { // The node performed no I/O.
            if (before.slowBeats() > 0 && nowMs - before.slowMs() >= FORGIVEN_AFTER_MS) {
                nodes.put(beat.node(), UNKNOWN);
            }
            return;
        }
        boolean slow =
                slowestUs >= SLOW_US_MIN && slowestUs >= FACTOR * medianOfOthers(beat.node());
        nodes.put(
                beat.node(),
                slow
                        ? new Seen(
                                slowestUs, Math.min(BEATS_IN_A_ROW, before.slowBeats() + 1), nowMs)
                        : new Seen(
                                slowestUs, Math.max(0, before.slowBeats() - 1), before.slowMs()));
    }

    /**
 * Returns the median latency of the other nodes. With too few samples, returns a value so large that no node counts as slow.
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
                ? Long.MAX_VALUE / FACTOR
                : others[(others.length - 1) / 2];
    }

    /**
 * Returns why the node counts as slow, or an empty string.
 * @param isKnown whether the node is already degraded
 */
    String against(NodeId node, boolean isKnown) {
        Seen seen = nodes.getOrDefault(node, UNKNOWN);
        boolean isSlow =
                isKnown
                        ? seen.slowBeats() > 0
                        : seen.slowBeats() >= BEATS_IN_A_ROW
                                && slowCount() <= Math.max(1, nodes.size() / ONE_OF);
        return isSlow
                ? "disk latency is %d ms, at least 10 times the median of the other nodes".formatted(seen.slowestUs() / 1_000)
                : "";
    }

    private long slowCount() {
        return nodes.values().stream().filter(seen -> seen.slowBeats() >= BEATS_IN_A_ROW).count();
    }

    void forget(NodeId node) {
        nodes.remove(node);
    }
}
