package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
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

/** The distribution of a fully redundant chunk's shards over disks. Immutable. */
final class ChunkSpread {
    private final Map<Integer, DiskInfo> disks;
    private final boolean hasSpares;
    private final StorageClass rules;
    private final SpreadLimits limits;

    private ChunkSpread(
            Map<Integer, DiskInfo> disks,
            boolean hasSpares,
            StorageClass rules,
            SpreadLimits limits) {
        this.disks = disks;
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
        Map<Integer, List<DiskInfo>> copies = new TreeMap<>();
        for (ShardLocation shard : chunk.shards()) {
            if (shard.acknowledged()) {
                cluster.disk(shard.disk())
                        .filter(disk -> disk.health().shardsAvailable())
                        .ifPresent(disk ->
                                copies.computeIfAbsent(shard.index(), _ -> new ArrayList<>())
                                        .add(disk));
            }
        }
        if (copies.size() < total) {
            return Optional.empty();
        }
        StorageClass rules = chunk.placementRules();
        boolean hasSpares = copies.values().stream().anyMatch(disks -> disks.size() > 1);
        return Optional.of(new ChunkSpread(best(copies), hasSpares, rules, cluster.limits(rules)));
    }

    /**
     * Picks one copy per shard, preferring an unshared disk and then the emptiest datacenter and
     * machine.
     */
    private static Map<Integer, DiskInfo> best(Map<Integer, List<DiskInfo>> copies) {
        Map<Integer, DiskInfo> chosen = new TreeMap<>();
        Comparator<DiskInfo> order =
                Comparator.comparingInt((DiskInfo disk) ->
                                FailureDomain.DISK.countWith(disk, chosen.values()))
                        .thenComparingInt(
                                disk -> FailureDomain.DATACENTER.countWith(disk, chosen.values()))
                        .thenComparingInt(
                                disk -> FailureDomain.MACHINE.countWith(disk, chosen.values()));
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

    /** Returns the disk of a shard in {@link #indexes}. */
    DiskInfo disk(int index) {
        DiskInfo disk = disks.get(index);
        if (disk == null) {
            throw new IllegalArgumentException("unknown shard index " + index);
        }
        return disk;
    }

    /** Returns the shard indexes in ascending order. */
    List<Integer> indexes() {
        return List.copyOf(disks.keySet());
    }

    /** Returns the shards in datacenters outside the chunk's region. */
    List<Integer> outsideRegion() {
        return disks.keySet().stream().filter(index -> !isAllowed(disk(index))).toList();
    }

    private boolean isAllowed(DiskInfo disk) {
        return rules.allows(disk.location().datacenter());
    }

    /** Returns all but the first shard of each disk that holds several. */
    List<Integer> onSharedDisks() {
        List<Integer> found = new ArrayList<>();
        disks.forEach((index, disk) -> {
            if (disks.entrySet().stream()
                    .anyMatch(other -> other.getKey() < index && isSame(other.getValue(), disk))) {
                found.add(index);
            }
        });
        return found;
    }

    /**
     * Returns all shards in datacenters, racks and machines that exceed their limits. Those of the
     * widest and most crowded domains come first, and within them those of the fullest machines.
     */
    List<Integer> inCrowdedDomains() {
        Set<Integer> crowded = new LinkedHashSet<>();
        for (FailureDomain kind :
                List.of(FailureDomain.DATACENTER, FailureDomain.RACK, FailureDomain.MACHINE)) {
            disks.keySet().stream()
                    .filter(index -> shardsIn(kind, index) > limits.of(kind))
                    .sorted(
                            Comparator.comparingInt((Integer index) -> -shardsIn(kind, index))
                                    .thenComparing(index -> kind.nameOf(disk(index)))
                                    .thenComparingInt(
                                            index -> -shardsIn(FailureDomain.MACHINE, index)))
                    .forEach(crowded::add);
        }
        return List.copyOf(crowded);
    }

    private int shardsIn(FailureDomain kind, int index) {
        return kind.countWith(disk(index), disks.values());
    }

    /**
     * Returns whether the shard may move to the target: the disk holds no shard of the chunk, its
     * datacenter is allowed, and all its domains are below their limits.
     */
    boolean canPlace(int index, DiskInfo target) {
        return isAllowed(target)
                && !isSame(disk(index), target)
                && limits.admits(target, others(index));
    }

    /**
     * Returns whether the shard would share its rack with more shards on the target than it does
     * now.
     */
    boolean crowdsRack(int index, DiskInfo target) {
        return othersInRack(index, target) > othersInRack(index, disk(index));
    }

    int othersInRack(int index, DiskInfo place) {
        return FailureDomain.RACK.countWith(place, others(index));
    }

    private List<DiskInfo> others(int index) {
        return disks.entrySet().stream()
                .filter(other -> other.getKey() != index)
                .map(Map.Entry::getValue)
                .toList();
    }

    private static boolean isSame(DiskInfo left, DiskInfo right) {
        return left.id().equals(right.id());
    }
}
