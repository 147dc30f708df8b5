package io.cyxcloud.repair.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.Placement;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewDisks;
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
    private final Map<DiskId, DiskInfo> disks = new HashMap<>();
    private final Placement placement;
    private final ClusterMap map;

    /** Bounded by the number of classes, schemes and regions. */
    private final Map<StorageClass, SpreadLimits> limits = new ConcurrentHashMap<>();

    private final boolean rebalancePaused;

    private RepairCluster(ClusterMap map) {
        epoch = map.epoch();
        map.disks().forEach(disk -> disks.put(disk.id(), disk));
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

    /** Returns whether an operator paused all moves except those off draining disks. */
    public boolean isRebalancePaused() {
        return rebalancePaused;
    }

    /** Returns the disks that accept new shards, in no particular order. */
    public Stream<DiskInfo> writableDisks() {
        return disks.values().stream().filter(disk -> disk.health().acceptsShards());
    }

    public Optional<DiskInfo> disk(DiskId id) {
        return Optional.ofNullable(disks.get(id));
    }

    /** Returns the disk's datacenter, or an empty string for an unknown disk. */
    String datacenter(DiskId id) {
        DiskInfo disk = disks.get(id);
        return disk == null ? "" : disk.location().datacenter();
    }

    /**
     * Returns how many shards of a chunk each failure domain may hold. Counts every member that is
     * neither draining nor offline, reachable or not.
     */
    public SpreadLimits limits(StorageClass rules) {
        return limits.computeIfAbsent(rules, _ -> SpreadRules.limits(map, rules));
    }

    /**
     * Returns whether a disk's unavailable shards may still return, because it is a member without
     * a replacement. It need not be failed: this map may be older or newer than a chunk's event.
     */
    boolean mayReturn(DiskId id) {
        return disk(id).filter(disk -> !isGone(disk)).isPresent();
    }

    /**
     * Returns whether repairs that had to wait under an earlier map may proceed now: another disk
     * accepts shards, or a failed one will not return.
     */
    public boolean unblocksRepairsOf(RepairCluster earlier) {
        return disks.values().stream()
                .anyMatch(disk ->
                        disk.health().acceptsShards()
                                ? earlier.disk(disk.id())
                                        .filter(old -> old.health().acceptsShards())
                                        .isEmpty()
                                : isGone(disk)
                                        && earlier.disk(disk.id())
                                                .filter(RepairCluster::isGone)
                                                .isEmpty());
    }

    private static boolean isGone(DiskInfo disk) {
        return disk.health() == DiskHealth.OFFLINE || disk.successor() != null;
    }

    /** Returns the disk that replaces this one, if any. */
    Optional<DiskInfo> successor(DiskId id) {
        return disk(id).map(DiskInfo::successor).flatMap(this::disk);
    }

    /** Returns the writable disks in placement's order of preference for the chunk. */
    Stream<DiskInfo> preferred(ChunkId chunk, StorageClass rules) {
        return switch (placement.choose(chunk, rules)) {
            case Chosen chosen ->
                    Stream.concat(chosen.disks().stream(), chosen.alternates().stream())
                            .filter(disk -> disk.health().acceptsShards());
            case TooFewDisks _ ->
                    disks.values().stream()
                            .filter(disk -> disk.health().acceptsShards())
                            .sorted(Comparator.comparing(DiskInfo::id));
        };
    }
}
