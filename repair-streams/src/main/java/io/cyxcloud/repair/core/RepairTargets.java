package io.cyxcloud.repair.core;

import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.SpreadLimits;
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
 * Chooses the target disks for the shards of one chunk. It prefers the replacement that an operator
 * named for the shard's disk, then the original disk if it is alive and writable, then placement's
 * choice. It never puts two shards on one disk, exceeds a failure domain's limit, or leaves the
 * chunk's region. Racks and then machines with fewer shards of the chunk come first.
 *
 * <p>Each shard index is counted on one of its copies. A disk with only a spare copy, such as one
 * that returned after its shard was rebuilt, is used when no other disk is eligible. A disk whose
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
    private final Set<DiskId> occupied = new HashSet<>();
    private final Set<DiskId> spare = new HashSet<>();
    private final Set<DiskId> excluded = new HashSet<>();

    /** One entry per counted shard. A disk with the only copies of two shards appears twice. */
    private final List<DiskInfo> counted = new ArrayList<>();

    private SpreadLimits limits;
    private @Nullable List<DiskInfo> preferred;

    /**
     * Counts the existing copies.
     *
     * @param requested shards that are missing, or that must move and so do not count on their
     *     current disk; all others are available or being written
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
        this.limits = cluster.limits(rules);
        List<ShardHolder> staying = new ArrayList<>();
        for (ShardHolder holder : survey.holders()) {
            boolean isMoving = isMove && isStored(holder) && requested.contains(holder.index());
            if (isMoving || holder.retired()) {
                excluded.add(holder.disk());
            }
            if (!isMoving) {
                staying.add(holder);
            }
        }
        Map<Integer, List<DiskInfo>> copies = copies(staying, Set.copyOf(requested));
        // Count shards with a single copy first, because they leave no choice.
        copies.values().stream().filter(disks -> disks.size() == 1).forEach(this::count);
        copies.values().stream().filter(disks -> disks.size() > 1).forEach(this::count);
        copies.values().forEach(disks -> disks.forEach(disk -> spare.add(disk.id())));
        spare.removeAll(occupied);
    }

    /** Returns a chooser for shards that have no available copy. */
    static RepairTargets ofMissing(
            ChunkId chunk, ChunkLayout survey, List<Integer> missing, RepairCluster cluster) {
        return new RepairTargets(chunk, survey, missing, false, cluster);
    }

    /** Returns a chooser for shards that must move off their disks. */
    static RepairTargets ofMoving(
            ChunkId chunk, ChunkLayout survey, List<Integer> moving, RepairCluster cluster) {
        return new RepairTargets(chunk, survey, moving, true, cluster);
    }

    /** Returns whether some disk may take a shard, now or when it is less busy. */
    boolean hasEligibleDisk() {
        return cluster.writableDisks().anyMatch(this::isFree);
    }

    /**
     * Lets a failure domain hold as many shards as the chunk can lose. The usual limit is lower, so
     * that a write has a quorum without the domain. The rebalancer restores it when it can.
     */
    void relaxLimits() {
        limits = limits.atLeast(survey.scheme().family().lossesSurvived());
    }

    /** Returns the disks that store each index or, if there are none, the disks assigned to it. */
    private Map<Integer, List<DiskInfo>> copies(List<ShardHolder> holders, Set<Integer> missing) {
        Map<Integer, List<DiskInfo>> copies = new TreeMap<>();
        Map<Integer, List<DiskInfo>> awaited = new TreeMap<>();
        for (ShardHolder holder : holders) {
            boolean isStored = isStored(holder);
            if (isStored || (isAwaited(holder) && !missing.contains(holder.index()))) {
                cluster.disk(holder.disk())
                        .filter(disk -> disk.health().shardsAvailable())
                        .filter(disk -> !disk.isDraining() || !missing.contains(holder.index()))
                        .ifPresent(disk ->
                                (isStored ? copies : awaited)
                                        .computeIfAbsent(holder.index(), _ -> new ArrayList<>())
                                        .add(disk));
            }
        }
        awaited.forEach(copies::putIfAbsent);
        return copies;
    }

    /**
     * Counts an index on one of its disks, preferring an unoccupied disk in the emptiest datacenter
     * and machine. A copy on a draining disk comes last: the copy that was made from it is not
     * spare.
     */
    private void count(List<DiskInfo> disks) {
        disks.stream()
                .min(
                        Comparator.comparing(DiskInfo::isDraining)
                                .thenComparing(disk -> occupied.contains(disk.id()))
                                .thenComparingInt(
                                        disk -> FailureDomain.DATACENTER.countWith(disk, counted))
                                .thenComparingInt(
                                        disk -> FailureDomain.MACHINE.countWith(disk, counted)))
                .ifPresent(this::occupy);
    }

    /**
     * Returns a target for each shard that has an eligible disk.
     *
     * @param avoided disks that failed recently; used only if there is no other
     * @param hasCapacity tests whether a disk can accept a shard now
     * @param waitForSuccessor whether a shard waits for a busy replacement disk instead of going
     *     elsewhere
     */
    List<ShardTarget> choose(
            List<Integer> indexes,
            Collection<DiskId> avoided,
            Predicate<DiskId> hasCapacity,
            boolean waitForSuccessor) {
        Map<Integer, DiskId> targets = new TreeMap<>();
        Predicate<DiskInfo> free = disk -> isFree(disk) && hasCapacity.test(disk.id());
        Predicate<DiskInfo> good = free.and(disk -> !avoided.contains(disk.id()));
        Predicate<DiskInfo> best = good.and(disk -> !spare.contains(disk.id()));
        Set<Integer> waiting = new HashSet<>();
        for (int index : indexes) {
            successors(index)
                    .filter(disk -> isFree(disk) && !avoided.contains(disk.id()))
                    .findFirst()
                    .ifPresent(disk -> {
                        if (hasCapacity.test(disk.id())) {
                            assign(targets, index, disk);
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
                        .ifPresent(disk -> assign(targets, index, disk));
            }
        }
        for (int index : indexes) {
            if (!targets.containsKey(index) && !waiting.contains(index)) {
                elsewhere(best)
                        .or(() -> previousHolders(index).filter(good).findFirst())
                        .or(() -> elsewhere(good))
                        .or(() -> previousHolders(index).filter(free).findFirst())
                        .or(() -> elsewhere(free))
                        .ifPresent(disk -> assign(targets, index, disk));
            }
        }
        return targets.entrySet().stream()
                .map(target -> new ShardTarget(target.getKey(), target.getValue()))
                .toList();
    }

    private void assign(Map<Integer, DiskId> targets, int index, DiskInfo disk) {
        occupy(disk);
        targets.put(index, disk.id());
    }

    /** Returns the replacements of the disks that stored the shard. */
    private Stream<DiskInfo> successors(int index) {
        return survey.holders().stream()
                .filter(holder -> holder.index() == index && isStored(holder))
                .flatMap(holder -> cluster.successor(holder.disk()).stream());
    }

    /** Returns the disks that held the shard or were assigned to it. */
    private Stream<DiskInfo> previousHolders(int index) {
        return survey.holders().stream()
                .filter(holder -> holder.index() == index)
                .filter(holder -> isAwaited(holder) || holder.state() != ShardState.NOT_SEEN)
                .flatMap(holder -> cluster.disk(holder.disk()).stream());
    }

    private Optional<DiskInfo> elsewhere(Predicate<DiskInfo> free) {
        Comparator<DiskInfo> emptiest =
                Comparator.comparingInt(
                                (DiskInfo disk) -> FailureDomain.RACK.countWith(disk, counted))
                        .thenComparingInt(disk -> FailureDomain.MACHINE.countWith(disk, counted));
        return preferred().stream()
                .filter(free)
                .reduce((best, disk) -> emptiest.compare(disk, best) < 0 ? disk : best);
    }

    private List<DiskInfo> preferred() {
        List<DiskInfo> known = preferred;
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

    private boolean isFree(DiskInfo disk) {
        return disk.health().acceptsShards()
                && !occupied.contains(disk.id())
                && !excluded.contains(disk.id())
                && rules.allows(disk.location().datacenter())
                && limits.admits(disk, counted);
    }

    private void occupy(DiskInfo disk) {
        occupied.add(disk.id());
        counted.add(disk);
    }
}
