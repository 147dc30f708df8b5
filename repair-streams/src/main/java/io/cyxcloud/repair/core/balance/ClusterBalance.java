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
 * The utilization (used bytes over capacity) of the nodes that take part in rebalancing. Only
 * writable nodes take part, except those that are receiving the shards of a node they replace.
 * Immutable.
 */
public final class ClusterBalance {
    private record Usage(long usedBytes, long capacityBytes) {
        double utilization() {
            return (double) usedBytes / capacityBytes;
        }

        double utilizationWith(long bytes) {
            return (double) (usedBytes + bytes) / capacityBytes;
        }
    }

    private final Map<NodeId, Usage> usages;
    private final double clusterUtilization;

    private ClusterBalance(Map<NodeId, Usage> usages) {
        this.usages = usages;
        long capacityBytes = usages.values().stream().mapToLong(Usage::capacityBytes).sum();
        long usedBytes = usages.values().stream().mapToLong(Usage::usedBytes).sum();
        this.clusterUtilization = capacityBytes == 0 ? 0 : (double) usedBytes / capacityBytes;
    }

    /**
     * Returns a snapshot of the cluster's balance.
     *
     * @param usedBytes usage per node; nodes without an entry do not take part
     */
    public static ClusterBalance of(ClusterMap map, Map<NodeId, Long> usedBytes) {
        Map<NodeId, Usage> usages = new TreeMap<>();
        Set<NodeId> successors =
                map.nodes().stream()
                        .flatMap(node -> Stream.ofNullable(node.successor()))
                        .collect(Collectors.toSet());
        for (NodeInfo node : map.nodes()) {
            Long used = usedBytes.get(node.id());
            if (node.health().acceptsShards()
                    && !successors.contains(node.id())
                    && node.capacityBytes() > 0
                    && used != null) {
                usages.put(node.id(), new Usage(Math.max(0, used), node.capacityBytes()));
            }
        }
        return new ClusterBalance(usages);
    }

    /** Returns the balance after a move between two participating nodes. */
    public ClusterBalance withMove(NodeId from, NodeId to, long bytes) {
        Map<NodeId, Usage> moved = new TreeMap<>(usages);
        Map<NodeId, Long> changes = new HashMap<>(Map.of(from, -bytes, to, bytes));
        moved.replaceAll((node, usage) ->
                new Usage(
                        Math.max(0, usage.usedBytes() + changes.getOrDefault(node, 0L)),
                        usage.capacityBytes()));
        return new ClusterBalance(moved);
    }

    /** Returns the combined utilization of all participating nodes, 0 to 1. */
    public double clusterUtilization() {
        return clusterUtilization;
    }

    /** Returns the utilization of each participating node, ordered by id. */
    public Map<NodeId, Double> utilizations() {
        Map<NodeId, Double> utilizations = new TreeMap<>();
        usages.forEach((node, usage) -> utilizations.put(node, usage.utilization()));
        return utilizations;
    }

    /**
     * Returns the largest deviation of a node's utilization from the cluster's, or 0 without nodes.
     */
    public double skew() {
        return usages.values().stream()
                .mapToDouble(usage -> Math.abs(usage.utilization() - clusterUtilization))
                .max()
                .orElse(0);
    }

    /**
     * Returns the nodes whose utilization exceeds the lowest by more than {@code difference},
     * fullest first.
     */
    public List<NodeId> sources(double difference) {
        double least = usages.values().stream().mapToDouble(Usage::utilization).min().orElse(0);
        return usages.keySet().stream()
                .filter(node -> utilization(node) - least > difference)
                .sorted(
                        Comparator.comparingDouble((NodeId node) -> -utilization(node))
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    boolean participates(NodeId node) {
        return usages.containsKey(node);
    }

    /** Returns the utilization of a participating node. */
    double utilization(NodeId node) {
        return usageOf(node).utilization();
    }

    /**
     * Returns whether the source is fuller than the target by more than {@code difference}, and is
     * no emptier after the move. Such a move is never worth reversing.
     */
    boolean improvesBalance(NodeId from, NodeId to, long bytes, double difference) {
        return utilization(from) - utilization(to) > difference
                && usageOf(from).utilizationWith(-bytes) >= usageOf(to).utilizationWith(bytes);
    }

    private Usage usageOf(NodeId node) {
        Usage usage = usages.get(node);
        if (usage == null) {
            throw new IllegalArgumentException(node + " does not take part in rebalancing");
        }
        return usage;
    }
}
