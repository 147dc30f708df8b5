package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the target nodes for the shards of one chunk. It prefers the replacement that an operator
 * named for the shard's node, then the original node if it is alive and writable, then placement's
 * choice. It never puts two shards on one node, exceeds a failure domain's limit, or leaves the
 * chunk's region. Racks and then hosts with fewer shards of the chunk come first.
 *
 * <p>Each shard index is counted on one of its copies. A node with only a spare copy, such as one
 * that returned after its shard was rebuilt, is used when no other node is eligible. A node whose
 * copy is being deleted is excluded until it confirms the deletion, because it might delete the new
 * shard.
 *
 * <p>An instance is valid for one non-empty choice. Not thread-safe.
 */
final class RepairTargets {
    private final ChunkId chunk;
    private final ChunkLayout survey;
    private final RepairCluster cluster;
    private final StorageClass rules;
    private final Set<NodeId> occupied = new HashSet<>();
    private final Set<NodeId> spare = new HashSet<>();
    private final Set<NodeId> excluded = new HashSet<>();

    /** One entry per counted shard. A node with the only copies of two shards appears twice. */
    private final List<NodeInfo> counted = new ArrayList<>();

    private @Nullable List<NodeInfo> preferred;

    /**
     * Counts the existing copies.
     *
     * @param requested shards that are missing, or that must move and so do not count on their
     *     current node; all others are available or being written
     * @param isMove true if the wanted shards must move, false if they are missing
     */
    private RepairTargets(
            ChunkId chunk,
            ChunkLayout survey,
            List<Integer> requested,
            boolean isMove,
            RepairCluster cluster) {
        this.chunk = chunk;
        this.survey = survey;
        this.cluster = cluster;
        this.rules = survey.placementRules();
        List<ShardHolder> staying = new ArrayList<>();
        for (ShardHolder holder : survey.holders()) {
            boolean isMoving = isMove && isStored(holder) && requested.contains(holder.index());
            if (isMoving || holder.retired()) {
                excluded.add(holder.node());
            }
            if (!isMoving) {
                staying.add(holder);
            }
        }
        Map<Integer, List<NodeInfo>> copies = copies(staying, Set.copyOf(requested));
        // Count shards with a single copy first, because they leave no choice.
        copies.values().stream().filter(nodes -> nodes.size() == 1).forEach(this::count);
        copies.values().stream().filter(nodes -> nodes.size() > 1).forEach(this::count);
        copies.values().forEach(nodes -> nodes.forEach(node -> spare.add(node.id())));
        spare.removeAll(occupied);
    }

    /** Returns a chooser for shards that have no available copy. */
    static RepairTargets ofMissing(
            ChunkId chunk, ChunkLayout survey, List<Integer> missing, RepairCluster cluster) {
        return new RepairTargets(chunk, survey, missing, false, cluster);
    }

    /** Returns a chooser for shards that must move off their nodes. */
    static RepairTargets ofMoving(
            ChunkId chunk, ChunkLayout survey, List<Integer> moving, RepairCluster cluster) {
        return new RepairTargets(chunk, survey, moving, true, cluster);
    }

    /** Returns the nodes that store each index or, if there are none, the nodes assigned to it. */
    private Map<Integer, List<NodeInfo>> copies(List<ShardHolder> holders, Set<Integer> missing) {
        Map<Integer, List<NodeInfo>> copies = new TreeMap<>();
        Map<Integer, List<NodeInfo>> awaited = new TreeMap<>();
        for (ShardHolder holder : holders) {
            boolean isStored = isStored(holder);
            if (isStored || (isAwaited(holder) && !missing.contains(holder.index()))) {
                cluster.node(holder.node())
                        .filter(node -> node.health().shardsAvailable())
                        .filter(node -> !node.isDraining() || !missing.contains(holder.index()))
                        .ifPresent(node ->
                                (isStored ? copies : awaited)
                                        .computeIfAbsent(holder.index(), _ -> new ArrayList<>())
                                        .add(node));
            }
        }
        awaited.forEach(copies::putIfAbsent);
        return copies;
    }

    /**
     * Counts an index on one of its nodes, preferring an unoccupied node in the emptiest datacenter
     * and host. A copy on a draining node comes last: the copy that was made from it is not spare.
     */
    private void count(List<NodeInfo> nodes) {
        nodes.stream()
                .min(
                        Comparator.comparing(NodeInfo::isDraining)
                                .thenComparing(node -> occupied.contains(node.id()))
                                .thenComparingInt(
                                        node -> FailureDomain.DATACENTER.countWith(node, counted))
                                .thenComparingInt(
                                        node -> FailureDomain.HOST.countWith(node, counted)))
                .ifPresent(this::occupy);
    }

    /**
     * Returns a target for each shard that has an eligible node.
     *
     * @param avoided nodes that failed recently; used only if there is no other
     * @param hasCapacity tests whether a node can accept a shard now
     * @param waitForSuccessor whether a shard waits for a busy replacement node instead of going
     *     elsewhere
     */
    List<ShardTarget> choose(
            List<Integer> indexes,
            Collection<NodeId> avoided,
            Predicate<NodeId> hasCapacity,
            boolean waitForSuccessor) {
        Map<Integer, NodeId> targets = new TreeMap<>();
        Predicate<NodeInfo> free = node -> isFree(node) && hasCapacity.test(node.id());
        Predicate<NodeInfo> good = free.and(node -> !avoided.contains(node.id()));
        Predicate<NodeInfo> best = good.and(node -> !spare.contains(node.id()));
        Set<Integer> waiting = new HashSet<>();
        for (int index : indexes) {
            successors(index)
                    .filter(node -> isFree(node) && !avoided.contains(node.id()))
                    .findFirst()
                    .ifPresent(node -> {
                        if (hasCapacity.test(node.id())) {
                            assign(targets, index, node);
                        } else if (waitForSuccessor) {
                            waiting.add(index);
                        }
                    });
        }
        for (int index : indexes) {
            if (!targets.containsKey(index) && !waiting.contains(index)) {
                previousHolders(index)
                        .filter(best)
                        .findFirst()
                        .ifPresent(node -> assign(targets, index, node));
            }
        }
        for (int index : indexes) {
            if (!targets.containsKey(index) && !waiting.contains(index)) {
                elsewhere(best)
                        .or(() -> previousHolders(index).filter(good).findFirst())
                        .or(() -> elsewhere(good))
                        .or(() -> previousHolders(index).filter(free).findFirst())
                        .or(() -> elsewhere(free))
                        .ifPresent(node -> assign(targets, index, node));
            }
        }
        return targets.entrySet().stream()
                .map(target -> new ShardTarget(target.getKey(), target.getValue()))
                .toList();
    }

    private void assign(Map<Integer, NodeId> targets, int index, NodeInfo node) {
        occupy(node);
        targets.put(index, node.id());
    }

    /** Returns the replacements of the nodes that stored the shard. */
    private Stream<NodeInfo> successors(int index) {
        return survey.holders().stream()
                .filter(holder -> holder.index() == index && isStored(holder))
                .flatMap(holder -> cluster.successor(holder.node()).stream());
    }

    /** Returns the nodes that held the shard or were assigned to it. */
    private Stream<NodeInfo> previousHolders(int index) {
        return survey.holders().stream()
                .filter(holder -> holder.index() == index)
                .filter(holder -> isAwaited(holder) || holder.state() != ShardState.NOT_SEEN)
                .flatMap(holder -> cluster.node(holder.node()).stream());
    }

    private Optional<NodeInfo> elsewhere(Predicate<NodeInfo> free) {
        Comparator<NodeInfo> emptiest =
                Comparator.comparingInt(
                                (NodeInfo node) -> FailureDomain.RACK.countWith(node, counted))
                        .thenComparingInt(node -> FailureDomain.HOST.countWith(node, counted));
        return preferred().stream()
                .filter(free)
                .reduce((best, node) -> emptiest.compare(node, best) < 0 ? node : best);
    }

    private List<NodeInfo> preferred() {
        List<NodeInfo> known = preferred;
        if (known == null) {
            known = cluster.preferred(chunk, rules).toList();
            preferred = known;
        }
        return known;
    }

    private static boolean isStored(ShardHolder holder) {
        return holder.state() == ShardState.STORED;
    }

    private static boolean isAwaited(ShardHolder holder) {
        return holder.assigned() && holder.state() == ShardState.NOT_SEEN;
    }

    private boolean isFree(NodeInfo node) {
        return node.health().acceptsShards()
                && !occupied.contains(node.id())
                && !excluded.contains(node.id())
                && rules.allows(node.location().datacenter())
                && cluster.limits(rules).admits(node, counted);
    }

    private void occupy(NodeInfo node) {
        occupied.add(node.id());
        counted.add(node);
    }
}
