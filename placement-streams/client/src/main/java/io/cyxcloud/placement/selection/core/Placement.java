package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.NodeTree.Datacenter;
import io.cyxcloud.placement.selection.core.NodeTree.Rack;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewNodes;
import io.cyxcloud.placement.selection.core.WeightedDraw.Share;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the nodes for a chunk by capacity-weighted rendezvous hashing, subject to the rules of a
 * storage class. The result depends only on the cluster map, the chunk and the class. Immutable.
 *
 * <p>Shards are distributed in three steps, each using {@link WeightedDraw}. Datacenters get shards
 * by capacity, up to their limit. Within a datacenter, racks get shards as evenly as possible, and
 * the remainder goes by capacity. Finally, nodes are drawn within each rack. Distributing level by
 * level keeps the shares proportional to capacity under the limits. Taking the best k + m of one
 * flat ranking and skipping nodes over a limit would not.
 *
 * <p>Nodes that accept shards are used first. If there are fewer than k + m, the other members fill
 * the remaining slots. The writer does not push to those, but the placement is complete, so repair
 * knows which shards are missing.
 */
public final class Placement {
    private final long epoch;
    private final Set<String> datacenters;
    private final List<NodeInfo> healthy;
    private final NodeTree healthyTree;
    private final NodeTree otherTree;

    private Placement(ClusterMap map) {
        List<NodeInfo> members =
                map.nodes().stream()
                        .filter(n -> n.health() != NodeHealth.OFFLINE && n.capacityBytes() > 0)
                        .toList();
        epoch = map.epoch();
        datacenters =
                members.stream().map(n -> n.location().datacenter()).collect(Collectors.toSet());
        healthy = members.stream().filter(n -> n.health().acceptsShards()).toList();
        healthyTree = NodeTree.of(healthy);
        otherTree = NodeTree.of(members.stream().filter(n -> !n.health().acceptsShards()).toList());
    }

    public static Placement over(ClusterMap map) {
        return new Placement(map);
    }

    public PlacementChoice choose(ChunkId chunk, StorageClass storageClass) {
        int total = storageClass.scheme().totalShards();
        NodeTree writable = healthyTree.allowedBy(storageClass);
        NodeTree others = otherTree.allowedBy(storageClass);
        long datacenterCount = datacenters.stream().filter(storageClass::allows).count();
        if (datacenterCount < storageClass.datacentersMin()) {
            return new TooFewNodes(
                    "%s needs %d datacenters, there are %d"
                            .formatted(
                                    storageClass.label(),
                                    storageClass.datacentersMin(),
                                    datacenterCount));
        }
        int limit = storageClass.perDatacenterMax(datacenters);
        Map<String, Integer> used = new HashMap<>();
        List<NodeInfo> chosen = new ArrayList<>(distribute(writable, chunk, total, limit, used));
        chosen.addAll(distribute(others, chunk, total - chosen.size(), limit, used));
        if (chosen.size() < total) {
            return new TooFewNodes(
                    "%s needs %d nodes: the %d members can hold only %d shards of a chunk"
                            .formatted(
                                    storageClass.label(),
                                    total,
                                    writable.size() + others.size(),
                                    chosen.size()));
        }
        return new Chosen(epoch, chosen, alternates(chunk, storageClass, chosen, limit, used));
    }

    /**
     * Returns up to {@code count} nodes, best ranked first, and adds them to the per-datacenter
     * counts in {@code used}.
     */
    private static List<NodeInfo> distribute(
            NodeTree tree, ChunkId chunk, int count, int limit, Map<String, Integer> used) {
        if (count == 0 || tree.datacenters().isEmpty()) {
            return List.of();
        }
        List<Share> shares = new ArrayList<>();
        for (Datacenter datacenter : tree.datacenters()) {
            int headroom = Math.max(0, limit - used.getOrDefault(datacenter.name(), 0));
            shares.add(
                    new Share(
                            datacenter.name(),
                            datacenter.capacityBytes(),
                            0,
                            Math.min(headroom, datacenter.size())));
        }
        Map<String, Integer> quotas = WeightedDraw.draw(shares, chunk, count);
        List<NodeInfo> assigned = new ArrayList<>();
        for (Datacenter datacenter : tree.datacenters()) {
            int quota = quotas.getOrDefault(datacenter.name(), 0);
            used.merge(datacenter.name(), quota, Integer::sum);
            distributeWithinDatacenter(datacenter, chunk, quota, assigned);
        }
        return ranked(assigned, chunk);
    }

    private static void distributeWithinDatacenter(
            Datacenter datacenter, ChunkId chunk, int count, List<NodeInfo> assigned) {
        Map<String, Integer> quotas = rackQuotas(datacenter.racks(), chunk, count);
        for (Rack rack : datacenter.racks()) {
            int quota = quotas.getOrDefault(rack.name(), 0);
            if (quota == rack.nodes().size()) {
                assigned.addAll(rack.nodes());
            } else if (quota > 0) {
                List<Share> shares = new ArrayList<>();
                rack.nodes()
                        .forEach(n ->
                                shares.add(new Share(n.id().value(), n.capacityBytes(), 0, 1)));
                Map<String, Integer> drawn = WeightedDraw.draw(shares, chunk, quota);
                rack.nodes().stream()
                        .filter(n -> drawn.getOrDefault(n.id().value(), 0) == 1)
                        .forEach(assigned::add);
            }
        }
    }

    /**
     * Returns the shard count per rack, as even as rack sizes allow. The remainder is drawn by
     * capacity.
     */
    private static Map<String, Integer> rackQuotas(List<Rack> racks, ChunkId chunk, int count) {
        int level = 0; // Every rack gets this many shards, or one per node if it is smaller.
        while (filled(racks, level + 1) <= count
                && filled(racks, level) < filled(racks, level + 1)) {
            level++;
        }
        List<Share> shares = new ArrayList<>();
        for (Rack rack : racks) {
            int size = rack.nodes().size();
            shares.add(
                    new Share(
                            rack.name(),
                            rack.capacityBytes(),
                            Math.min(level, size),
                            Math.min(level + 1, size)));
        }
        return WeightedDraw.draw(shares, chunk, count);
    }

    private static int filled(List<Rack> racks, int level) {
        int filled = 0;
        for (Rack rack : racks) {
            filled += Math.min(level, rack.nodes().size());
        }
        return filled;
    }

    private List<NodeInfo> alternates(
            ChunkId chunk,
            StorageClass storageClass,
            List<NodeInfo> chosen,
            int limit,
            Map<String, Integer> used) {
        if (healthy.size() <= chosen.size() && chosen.containsAll(healthy)) {
            return List.of();
        }
        Set<NodeInfo> taken = new HashSet<>(chosen);
        List<NodeInfo> remaining = new ArrayList<>(healthy);
        remaining.removeIf(
                n -> taken.contains(n) || !storageClass.allows(n.location().datacenter()));
        List<NodeInfo> ranked = new ArrayList<>(ranked(remaining, chunk));
        ranked.sort( // The sort is stable, so the ranking is preserved within each group.
                Comparator.comparing(
                        n -> used.getOrDefault(n.location().datacenter(), 0) >= limit));
        return ranked;
    }

    private static List<NodeInfo> ranked(List<NodeInfo> nodes, ChunkId chunk) {
        record Ranked(NodeInfo node, double rank) {}
        return nodes.stream()
                .map(node -> new Ranked(node, WeightedDraw.uniform(chunk, node.id().value())))
                .sorted(
                        Comparator.comparingDouble(Ranked::rank)
                                .thenComparing(ranked -> ranked.node().id()))
                .map(Ranked::node)
                .toList();
    }
}
