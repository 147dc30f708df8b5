package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewNodes;
import io.cyxcloud.placement.selection.core.WeightedDraw.Share;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Chooses the nodes for a chunk by capacity-weighted rendezvous hashing, subject to the rules of a
 * storage class. The result depends only on the cluster map, the chunk and the class. Thread-safe.
 *
 * <p>Shards are distributed level by level, each time using {@link WeightedDraw} within the {@link
 * SpreadLimits}. Datacenters get shards by capacity. Within a datacenter, racks get shards as
 * evenly as possible, and the remainder goes by capacity. Hosts and then disks are drawn by
 * capacity. Distributing level by level keeps the shares proportional to capacity under the limits.
 * Taking the best k + m of one flat ranking and skipping nodes over a limit would not.
 *
 * <p>Nodes that accept shards are used first. If there are fewer than k + m, the other members fill
 * the remaining slots. The writer does not push to those, but the placement is complete, so repair
 * knows which shards are missing.
 */
public final class Placement {
    /** The nodes in a class's region, and its limits. */
    private record Layout(
            NodeTree writable, NodeTree others, SpreadLimits limits, String rejection) {}

    private final ClusterMap map;

    // Both are bounded by the number of classes, schemes and regions.
    private final Map<StorageClass, StorageClass> fitted = new ConcurrentHashMap<>();
    private final Map<StorageClass, Layout> layouts = new ConcurrentHashMap<>();

    private Placement(ClusterMap map) {
        this.map = map;
    }

    public static Placement over(ClusterMap map) {
        return new Placement(map);
    }

    /** Returns the class with the scheme for a new write. See {@link StandardClass#fit}. */
    public StorageClass fit(StorageClass storageClass) {
        return fitted.computeIfAbsent(storageClass, goal -> StandardClass.fit(map, goal));
    }

    /** Chooses the nodes for exactly the given class's scheme. */
    public PlacementChoice choose(ChunkId chunk, StorageClass storageClass) {
        Layout layout = layouts.computeIfAbsent(storageClass, this::layout);
        if (!layout.rejection().isEmpty()) {
            return new TooFewNodes(layout.rejection());
        }
        int total = storageClass.scheme().totalShards();
        SpreadLimits limits = layout.limits();
        List<NodeInfo> chosen = new ArrayList<>(total);
        chosen.addAll(draw(layout.writable(), chunk, total, limits, List.of()));
        chosen.addAll(draw(layout.others(), chunk, total - chosen.size(), limits, chosen));
        assert chosen.size() == total;
        return new Chosen(map.epoch(), chosen, alternates(layout, chunk, chosen), limits);
    }

    private Layout layout(StorageClass storageClass) {
        NodeTree usable = usableNodes(map, storageClass);
        SpreadLimits limits = limits(map, storageClass);
        Map<Boolean, List<NodeInfo>> accepting =
                usable.nodes().stream()
                        .collect(Collectors.partitioningBy(node -> node.health().acceptsShards()));
        return new Layout(
                NodeTree.of(accepting.getOrDefault(true, List.of()), usable.nodes()),
                NodeTree.of(accepting.getOrDefault(false, List.of()), usable.nodes()),
                limits,
                rejection(usable, storageClass, limits));
    }

    /** Returns the nodes that a placement may name, including failed and draining ones. */
    static NodeTree usableNodes(ClusterMap map, StorageClass storageClass) {
        return NodeTree.of(
                map.nodes().stream()
                        .filter(n -> n.health() != NodeHealth.OFFLINE && n.capacityBytes() > 0)
                        .filter(n -> storageClass.allows(n.location().datacenter()))
                        .toList());
    }

    /** Returns the limits for the nodes that stay or, if those are too few, for all. */
    public static SpreadLimits limits(ClusterMap map, StorageClass storageClass) {
        NodeTree staying = StandardClass.memberTree(map, storageClass);
        SpreadLimits limits = SpreadRules.limits(staying, storageClass);
        return rejection(staying, storageClass, limits).isEmpty()
                ? limits
                : SpreadRules.limits(usableNodes(map, storageClass), storageClass);
    }

    /** Returns why the class cannot be placed on the nodes, or an empty string. */
    static String rejection(NodeTree nodes, StorageClass storageClass, SpreadLimits limits) {
        int total = storageClass.scheme().totalShards();
        if (nodes.children().size() < storageClass.datacentersMin()) {
            return "%s needs %d datacenters, there are %d"
                    .formatted(
                            storageClass.label(),
                            storageClass.datacentersMin(),
                            nodes.children().size());
        }
        int slots = nodes.slots(limits);
        return slots >= total
                ? ""
                : "%s needs %d disks: the %d members can hold only %d shards of a chunk"
                        .formatted(storageClass.label(), total, nodes.nodes().size(), slots);
    }

    /** Returns up to {@code count} nodes beside those that are taken, best ranked first. */
    private static List<NodeInfo> draw(
            NodeTree tree, ChunkId chunk, int count, SpreadLimits limits, List<NodeInfo> taken) {
        List<NodeInfo> drawn = new ArrayList<>(count);
        distribute(tree, chunk, count, limits, taken, drawn);
        return ranked(drawn, chunk);
    }

    private static void distribute(
            NodeTree domain,
            ChunkId chunk,
            int count,
            SpreadLimits limits,
            List<NodeInfo> taken,
            List<NodeInfo> drawn) {
        if (count == 0) {
            return;
        }
        if (domain.kind() != null && count == domain.nodes().size()) {
            drawn.addAll(domain.nodes());
            return;
        }
        List<NodeTree> children = domain.children();
        int[] slots = new int[children.size()];
        Arrays.setAll(slots, i -> children.get(i).slots(limits, taken));
        boolean evenly = domain.kind() == FailureDomain.DATACENTER;
        int level = evenly ? evenLevel(slots, count) : 0;
        List<Share> shares = new ArrayList<>(slots.length);
        for (int i = 0; i < slots.length; i++) {
            shares.add(
                    new Share(
                            children.get(i).name(),
                            children.get(i).capacityBytes(),
                            Math.min(level, slots[i]),
                            evenly ? Math.min(level + 1, slots[i]) : slots[i]));
        }
        Map<String, Integer> quotas = WeightedDraw.draw(shares, chunk, count);
        for (NodeTree child : children) {
            distribute(child, chunk, quotas.getOrDefault(child.name(), 0), limits, taken, drawn);
        }
    }

    /** Returns how many of {@code count} shards every domain gets, if it has the slots. */
    static int evenLevel(int[] slots, int count) {
        int level = 0;
        while (filled(slots, level + 1) <= count
                && filled(slots, level) < filled(slots, level + 1)) {
            level++;
        }
        return level;
    }

    static int filled(int[] slots, int level) {
        int filled = 0;
        for (int slotCount : slots) {
            filled += Math.min(level, slotCount);
        }
        return filled;
    }

    private static List<NodeInfo> alternates(Layout layout, ChunkId chunk, List<NodeInfo> chosen) {
        List<NodeInfo> writable = layout.writable().nodes();
        if (writable.size() <= chosen.size() && chosen.containsAll(writable)) {
            return List.of();
        }
        Set<NodeInfo> taken = new HashSet<>(chosen);
        List<NodeInfo> within = new ArrayList<>();
        List<NodeInfo> beyond = new ArrayList<>();
        for (NodeInfo node :
                ranked(writable.stream().filter(n -> !taken.contains(n)).toList(), chunk)) {
            (layout.limits().admits(node, chosen) ? within : beyond).add(node);
        }
        within.addAll(beyond);
        return within;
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
