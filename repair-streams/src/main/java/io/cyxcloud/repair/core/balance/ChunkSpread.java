package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.repair.core.RepairCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The distribution of a fully redundant chunk's shards over nodes. Immutable. */
final class ChunkSpread {
    private final Map<Integer, NodeInfo> nodes;
    private final boolean hasSpares;
    private final StorageClass rules;
    private final int perDatacenterMax;

    private ChunkSpread(
            Map<Integer, NodeInfo> nodes,
            boolean hasSpares,
            StorageClass rules,
            int perDatacenterMax) {
        this.nodes = nodes;
        this.hasSpares = hasSpares;
        this.rules = rules;
        this.perDatacenterMax = perDatacenterMax;
    }

    /**
     * Returns the distribution, or empty if a shard is moving or has no acknowledged copy. If a
     * shard has several copies, the best placed one counts. Unacknowledged extra copies are
     * ignored, because their write completed without them.
     */
    static Optional<ChunkSpread> of(ChunkLocation chunk, RepairCluster cluster) {
        int total = chunk.scheme().totalShards();
        if (chunk.health().availableCount() < total || !chunk.health().draining().isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, List<NodeInfo>> copies = new TreeMap<>();
        for (ShardLocation shard : chunk.shards()) {
            if (shard.acknowledged()) {
                cluster.node(shard.node())
                        .filter(node -> node.health().shardsAvailable())
                        .ifPresent(node ->
                                copies.computeIfAbsent(shard.index(), _ -> new ArrayList<>())
                                        .add(node));
            }
        }
        if (copies.size() < total) {
            return Optional.empty();
        }
        StorageClass rules = chunk.placementRules();
        boolean hasSpares = copies.values().stream().anyMatch(nodes -> nodes.size() > 1);
        return Optional.of(
                new ChunkSpread(best(copies), hasSpares, rules, cluster.perDatacenterMax(rules)));
    }

    /** Picks one copy per shard, preferring an unshared node and then the emptiest datacenter. */
    private static Map<Integer, NodeInfo> best(Map<Integer, List<NodeInfo>> copies) {
        Map<Integer, NodeInfo> chosen = new TreeMap<>();
        Comparator<NodeInfo> order =
                Comparator.comparingLong((NodeInfo node) -> count(chosen, o -> isSame(o, node)))
                        .thenComparingLong(node -> count(chosen, o -> isSameDatacenter(o, node)));
        copies.entrySet().stream()
                .sorted(Comparator.comparingInt(shard -> shard.getValue().size()))
                .forEach(shard ->
                        chosen.put(shard.getKey(), Collections.min(shard.getValue(), order)));
        return chosen;
    }

    private static long count(Map<Integer, NodeInfo> chosen, Predicate<NodeInfo> filter) {
        return chosen.values().stream().filter(filter).count();
    }

    private static boolean isSameDatacenter(NodeInfo a, NodeInfo b) {
        return a.location().datacenter().equals(b.location().datacenter());
    }

    /** Returns whether a shard has extra copies that are yet to be deleted. */
    boolean hasSpares() {
        return hasSpares;
    }

    /** Returns the node of a shard in {@link #indexes}. */
    NodeInfo node(int index) {
        NodeInfo node = nodes.get(index);
        if (node == null) {
            throw new IllegalArgumentException("unknown shard index " + index);
        }
        return node;
    }

    /** Returns the shard indexes in ascending order. */
    List<Integer> indexes() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns the shards in datacenters outside the chunk's region. */
    List<Integer> outsideRegion() {
        return nodes.keySet().stream().filter(index -> !isAllowed(node(index))).toList();
    }

    private boolean isAllowed(NodeInfo node) {
        return rules.allows(node.location().datacenter());
    }

    /** Returns all but the first shard of each node that holds several. */
    List<Integer> onSharedNodes() {
        List<Integer> found = new ArrayList<>();
        nodes.forEach((index, node) -> {
            if (nodes.entrySet().stream()
                    .anyMatch(other -> other.getKey() < index && isSame(other.getValue(), node))) {
                found.add(index);
            }
        });
        return found;
    }

    /** Returns all shards in datacenters that exceed the class's limit, most crowded first. */
    List<Integer> inCrowdedDatacenters() {
        Map<String, List<Integer>> shards =
                nodes.keySet().stream()
                        .collect(
                                Collectors.groupingBy(
                                        index -> node(index).location().datacenter(),
                                        TreeMap::new,
                                        Collectors.toList()));
        return shards.values().stream()
                .filter(there -> there.size() > perDatacenterMax)
                .sorted(Comparator.comparingInt((List<Integer> there) -> -there.size()))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns whether the shard may move to the target: the node holds no shard of the chunk, and
     * its datacenter is allowed and below its limit.
     */
    boolean canPlace(int index, NodeInfo target) {
        return isAllowed(target)
                && nodes.values().stream().noneMatch(node -> isSame(node, target))
                && othersInDatacenter(index, target) < perDatacenterMax;
    }

    /**
     * Returns whether the shard would share its rack with more shards on the target than it does
     * now.
     */
    boolean crowdsRack(int index, NodeInfo target) {
        return othersInRack(index, target) > othersInRack(index, node(index));
    }

    int othersInRack(int index, NodeInfo place) {
        return (int)
                nodes.entrySet().stream()
                        .filter(other -> other.getKey() != index)
                        .filter(other -> other.getValue().location().equals(place.location()))
                        .count();
    }

    private int othersInDatacenter(int index, NodeInfo place) {
        return (int)
                nodes.entrySet().stream()
                        .filter(other -> other.getKey() != index)
                        .filter(other -> isSameDatacenter(other.getValue(), place))
                        .count();
    }

    private static boolean isSame(NodeInfo left, NodeInfo right) {
        return left.id().equals(right.id());
    }
}
