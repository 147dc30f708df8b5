package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.repair.core.RepairCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The distribution of a fully redundant chunk's shards over nodes. Immutable. */
final class ChunkSpread {
    private final Map<Integer, NodeInfo> nodes;
    private final boolean hasSpares;
    private final StorageClass rules;
    private final SpreadLimits limits;

    private ChunkSpread(
            Map<Integer, NodeInfo> nodes,
            boolean hasSpares,
            StorageClass rules,
            SpreadLimits limits) {
        this.nodes = nodes;
        this.hasSpares = hasSpares;
        this.rules = rules;
        this.limits = limits;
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
        return Optional.of(new ChunkSpread(best(copies), hasSpares, rules, cluster.limits(rules)));
    }

    /**
     * Picks one copy per shard, preferring an unshared node and then the emptiest datacenter and
     * host.
     */
    private static Map<Integer, NodeInfo> best(Map<Integer, List<NodeInfo>> copies) {
        Map<Integer, NodeInfo> chosen = new TreeMap<>();
        Comparator<NodeInfo> order =
                Comparator.comparingInt((NodeInfo node) ->
                                FailureDomain.DISK.countWith(node, chosen.values()))
                        .thenComparingInt(
                                node -> FailureDomain.DATACENTER.countWith(node, chosen.values()))
                        .thenComparingInt(
                                node -> FailureDomain.HOST.countWith(node, chosen.values()));
        copies.entrySet().stream()
                .sorted(Comparator.comparingInt(shard -> shard.getValue().size()))
                .forEach(shard ->
                        chosen.put(shard.getKey(), Collections.min(shard.getValue(), order)));
        return chosen;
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

    /**
     * Returns all shards in datacenters, racks and hosts that exceed their limits. Those of the
     * widest and most crowded domains come first, and within them those of the fullest hosts.
     */
    List<Integer> inCrowdedDomains() {
        Set<Integer> crowded = new LinkedHashSet<>();
        for (FailureDomain kind :
                List.of(FailureDomain.DATACENTER, FailureDomain.RACK, FailureDomain.HOST)) {
            nodes.keySet().stream()
                    .filter(index -> shardsIn(kind, index) > limits.of(kind))
                    .sorted(
                            Comparator.comparingInt((Integer index) -> -shardsIn(kind, index))
                                    .thenComparing(index -> kind.nameOf(node(index)))
                                    .thenComparingInt(
                                            index -> -shardsIn(FailureDomain.HOST, index)))
                    .forEach(crowded::add);
        }
        return List.copyOf(crowded);
    }

    private int shardsIn(FailureDomain kind, int index) {
        return kind.countWith(node(index), nodes.values());
    }

    /**
     * Returns whether the shard may move to the target: the node holds no shard of the chunk, its
     * datacenter is allowed, and all its domains are below their limits.
     */
    boolean canPlace(int index, NodeInfo target) {
        return isAllowed(target)
                && !isSame(node(index), target)
                && limits.admits(target, others(index));
    }

    /**
     * Returns whether the shard would share its rack with more shards on the target than it does
     * now.
     */
    boolean crowdsRack(int index, NodeInfo target) {
        return othersInRack(index, target) > othersInRack(index, node(index));
    }

    int othersInRack(int index, NodeInfo place) {
        return FailureDomain.RACK.countWith(place, others(index));
    }

    private List<NodeInfo> others(int index) {
        return nodes.entrySet().stream()
                .filter(other -> other.getKey() != index)
                .map(Map.Entry::getValue)
                .toList();
    }

    private static boolean isSame(NodeInfo left, NodeInfo right) {
        return left.id().equals(right.id());
    }
}
