package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The utilization (used bytes over capacity) of the nodes that take part in rebalancing. Only writable nodes take part, except those that are receiving the shards of a node they replace. Immutable.
 */
public final class ClusterBalance {
    private record Fill(long usedBytes, long capacityBytes) {
        double share() {
            return (double) usedBytes / capacityBytes;
        }

        double shareWith(long bytes) {
            return (double) (usedBytes + bytes) / capacityBytes;
        }
    }

    private final Map<NodeId, Fill> fills;
    private final double clusterShare;

    private ClusterBalance(Map<NodeId, Fill> fills) {
        this.fills = fills;
        long capacityBytes = fills.values().stream().mapToLong(Fill::capacityBytes).sum();
        long usedBytes = fills.values().stream().mapToLong(Fill::usedBytes).sum();
        this.clusterShare = capacityBytes == 0 ? 0 : (double) usedBytes / capacityBytes;
    }

    /**
 * Returns a snapshot of the cluster's balance.
 * @param usedBytes usage per node; nodes without an entry do not take part
 */
    public static ClusterBalance of(ClusterMap map, Map<NodeId, Long> usedBytes) {
        Map<NodeId, Fill> fills = new TreeMap<>();
        Set<NodeId> successors =
                map.nodes().stream()
                        .flatMap(node -> Stream.ofNullable(node.successor()))
                        .collect(Collectors.toSet());
        for (NodeInfo node : map.nodes()) {
            Long used = usedBytes.get(node.id());
            if (node.health().takesShards()
                    && !successors.contains(node.id())
                    && node.capacityBytes() > 0
                    && used != null) {
                fills.put(node.id(), new Fill(Math.max(0, used), node.capacityBytes()));
            }
        }
        return new ClusterBalance(fills);
    }

    /**
 * Returns the balance after a move between two participating nodes.
 */
    public ClusterBalance with(NodeId from, NodeId to, long bytes) {
        Map<NodeId, Fill> moved = new TreeMap<>(fills);
        Map<NodeId, Long> changes = new HashMap<>(Map.of(from, -bytes, to, bytes));
        moved.replaceAll((node, fill) ->
                new Fill(
                        Math.max(0, fill.usedBytes() + changes.getOrDefault(node, 0L)),
                        fill.capacityBytes()));
        return new ClusterBalance(moved);
    }

    /**
 * Returns the combined utilization of all participating nodes, 0 to 1.
 */
    public double clusterShare() {
        return clusterShare;
    }

    /**
 * Returns the utilization of each participating node, ordered by id.
 */
    public Map<NodeId, Double> shares() {
        Map<NodeId, Double> shares = new TreeMap<>();
        fills.forEach((node, fill) -> shares.put(node, fill.share()));
        return shares;
    }

    /**
 * Returns the largest deviation of a node's utilization from the cluster's, or 0 without nodes.
 */
    public double skew() {
        return fills.values().stream()
                .mapToDouble(fill -> Math.abs(fill.share() - clusterShare))
                .max()
                .orElse(0);
    }

    /**
 * Returns the nodes whose utilization exceeds the lowest by more than {@code difference}, fullest first.
 */
    public List<NodeId> givers(double difference) {
        double least = fills.values().stream().mapToDouble(Fill::share).min().orElse(0);
        return fills.keySet().stream()
                .filter(node -> share(node) - least > difference)
                .sorted(
                        Comparator.comparingDouble((NodeId node) -> -share(node))
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    boolean takesPart(NodeId node) {
        return fills.containsKey(node);
    }

    /**
 * Returns the utilization of a participating node.
 */
    double share(NodeId node) {
        return fill(node).share();
    }

    /**
 * Returns whether the source is fuller than the target by more than {@code difference}, and is no emptier after the move. Such a move is never worth reversing.
 */
    boolean evens(NodeId from, NodeId to, long bytes, double difference) {
        return share(from) - share(to) > difference
                && fill(from).shareWith(-bytes) >= fill(to).shareWith(bytes);
    }

    private Fill fill(NodeId node) {
        Fill fill = fills.get(node);
        if (fill == null) {
            throw new IllegalArgumentException(node + " does not take part in rebalancing");
        }
        return fill;
    }
}
