package io.cyxcloud.repair.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.Placement;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewNodes;
import io.cyxcloud.placement.selection.core.SpreadRules;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A view of one cluster map epoch for repair decisions. Thread-safe. */
public final class RepairCluster {
    private final long epoch;
    private final Map<NodeId, NodeInfo> nodes = new HashMap<>();
    private final Placement placement;
    private final ClusterMap map;

    /** Bounded by the number of classes, schemes and regions. */
    private final Map<StorageClass, SpreadLimits> limits = new ConcurrentHashMap<>();

    private final boolean rebalancePaused;

    private RepairCluster(ClusterMap map) {
        epoch = map.epoch();
        map.nodes().forEach(node -> nodes.put(node.id(), node));
        placement = Placement.over(map);
        rebalancePaused = map.rebalancePaused();
        this.map = map;
    }

    public static RepairCluster over(ClusterMap map) {
        return new RepairCluster(map);
    }

    public long epoch() {
        return epoch;
    }

    /** Returns whether an operator paused all moves except those off draining nodes. */
    public boolean isRebalancePaused() {
        return rebalancePaused;
    }

    /** Returns the nodes that accept new shards, in no particular order. */
    public Stream<NodeInfo> writableNodes() {
        return nodes.values().stream().filter(node -> node.health().acceptsShards());
    }

    public Optional<NodeInfo> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /** Returns the node's datacenter, or an empty string for an unknown node. */
    String datacenter(NodeId id) {
        NodeInfo node = nodes.get(id);
        return node == null ? "" : node.location().datacenter();
    }

    /**
     * Returns how many shards of a chunk each failure domain may hold. Counts every member that is
     * neither draining nor offline, reachable or not.
     */
    public SpreadLimits limits(StorageClass rules) {
        return limits.computeIfAbsent(rules, _ -> SpreadRules.limits(map, rules));
    }

    /**
     * Returns whether the node failed but may still return, because it is a member without a
     * replacement.
     */
    boolean mayReturn(NodeId id) {
        return node(id).filter(
                        node -> node.health() == NodeHealth.FAILED && node.successor() == null)
                .isPresent();
    }

    /**
     * Returns whether repairs that had to wait under an earlier map may proceed now: another node
     * accepts shards, or a failed one will not return.
     */
    public boolean unblocksRepairsOf(RepairCluster earlier) {
        return nodes.values().stream()
                .anyMatch(node ->
                        node.health().acceptsShards()
                                ? earlier.node(node.id())
                                        .filter(old -> old.health().acceptsShards())
                                        .isEmpty()
                                : isGone(node)
                                        && earlier.node(node.id())
                                                .filter(RepairCluster::isGone)
                                                .isEmpty());
    }

    private static boolean isGone(NodeInfo node) {
        return node.health() == NodeHealth.OFFLINE || node.successor() != null;
    }

    /** Returns the node that replaces this one, if any. */
    Optional<NodeInfo> successor(NodeId id) {
        return node(id).map(NodeInfo::successor).flatMap(this::node);
    }

    /** Returns the writable nodes in placement's order of preference for the chunk. */
    Stream<NodeInfo> preferred(ChunkId chunk, StorageClass rules) {
        return switch (placement.choose(chunk, rules)) {
            case Chosen chosen ->
                    Stream.concat(chosen.nodes().stream(), chosen.alternates().stream())
                            .filter(node -> node.health().acceptsShards());
            case TooFewNodes _ ->
                    nodes.values().stream()
                            .filter(node -> node.health().acceptsShards())
                            .sorted(Comparator.comparing(NodeInfo::id));
        };
    }
}
