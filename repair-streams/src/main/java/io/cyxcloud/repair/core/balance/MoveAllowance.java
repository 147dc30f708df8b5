package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.repair.core.pace.Pace;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Token buckets that hold each node and each datacenter link to its hourly move budget. A bucket refills steadily and holds half a second of budget, so a rebalancer that steps five times per second loses none, and readers do not notice the start of a move. A move is allowed while any tokens remain, and its overdraft is repaid before the next move. Not thread-safe; the caller supplies the time.
 */
public final class MoveAllowance {
    /**
 * The burst allowed to an idle node, as a duration of its budget.
 */
    private static final long BURST_MS = 500;

    /**
 * Tracks per key the bytes consumed and not yet refilled.
 */
    private static final class Taken<K> {
        private static final double HOUR_MS = 3_600_000;
        private final double bytesPerMs;
        private final double burstBytes;
        private final Map<K, Double> taken = new HashMap<>();

        Taken(long bytesPerHour) {
            this.bytesPerMs = bytesPerHour / HOUR_MS;
            this.burstBytes = bytesPerMs * BURST_MS;
        }

        void advance(long ms, ToDoubleFunction<K> share) {
            taken.replaceAll((which, bytes) ->
                    Math.max(0, bytes - ms * bytesPerMs * share.applyAsDouble(which)));
            taken.values().removeIf(bytes -> bytes == 0);
        }

        boolean hasRoom(K which) {
            return taken.getOrDefault(which, 0.0) < burstBytes;
        }

        void take(K which, long bytes) {
            taken.merge(which, (double) bytes, Double::sum);
        }

        void takeBurst(K which) {
            taken.merge(which, burstBytes, Math::max);
        }
    }

    private final Taken<NodeId> nodes;
    private final Taken<String> links;
    private long nowMs;

    /**
 * Creates a limiter with full buckets, at time 0.
 * @param bytesPerHour limit per node
 * @param linkBytesPerHour limit per datacenter, inbound plus outbound
 */
    public MoveAllowance(long bytesPerHour, long linkBytesPerHour) {
        this.nodes = new Taken<>(bytesPerHour);
        this.links = new Taken<>(linkBytesPerHour);
    }

    /**
 * Refills the buckets up to the given time. A clock that moves backwards adds nothing.
 * @param pace scales the refill rate
 */
    public void advance(long toMs, Pace pace) {
        long ms = Math.max(0, toMs - nowMs);
        nowMs = toMs;
        nodes.advance(ms, pace::of);
        links.advance(ms, _ -> pace.ofCluster());
    }

    /**
 * Returns whether the node may send or receive a shard now.
 */
    public boolean has(NodeId node) {
        return nodes.hasRoom(node);
    }

    /**
 * Returns whether a shard may move between the two nodes now.
 */
    boolean has(NodeInfo from, NodeInfo to) {
        String here = from.location().datacenter();
        String there = to.location().datacenter();
        return has(from.id())
                && has(to.id())
                && (here.equals(there) || (links.hasRoom(here) && links.hasRoom(there)));
    }

    /**
 * Charges a move to both nodes and, if it crosses datacenters, to both links.
 */
    public void take(NodeInfo from, NodeInfo to, long bytes) {
        nodes.take(from.id(), bytes);
        nodes.take(to.id(), bytes);
        String here = from.location().datacenter();
        String there = to.location().datacenter();
        if (!here.equals(there)) {
            links.take(here, bytes);
            links.take(there, bytes);
        }
    }

    /**
 * Empties the buckets of a node whose recent moves are unknown.
 */
    public void takeBurst(NodeInfo node) {
        nodes.takeBurst(node.id());
        links.takeBurst(node.location().datacenter());
    }
}
