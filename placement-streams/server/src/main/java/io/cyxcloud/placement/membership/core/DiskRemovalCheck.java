package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.List;

/**
 * Checks whether the cluster can operate without a disk. Each check is pure and returns the
 * rejection reason with a remedy, or an empty string. Bytes are summed over all datacenters.
 */
final class DiskRemovalCheck {
    /**
     * The usable part of a disk's capacity. The rest is reserved for writes and for the next
     * failure.
     */
    private static final long FILLED_PERMILLE_MAX = 900;

    private static final int MIB_BITS = 20;

    private final List<StorageClass> classes;

    /**
     * Creates a check for the given storage classes, which may be restricted to certain
     * datacenters.
     */
    DiskRemovalCheck(List<StorageClass> classes) {
        this.classes = List.copyOf(classes);
    }

    /**
     * Checks that a disk's shards fit on the remaining disks. Every storage class that can be
     * placed now must still have enough disks in enough datacenters, and the remaining disks must
     * have enough free space. STANDARD may change its scheme, and its data is then re-encoded.
     *
     * @param unusedClasses the names of storage classes that are exempt from the check
     */
    String checkDrain(
            ClusterMap map, DiskInfo disk, List<String> unusedClasses, DiskLiveness liveness) {
        List<String> known = classes.stream().map(StorageClass::label).toList();
        if (!known.containsAll(unusedClasses)) {
            return "the storage classes are %s; at least one of %s is unknown"
                    .formatted(known, unusedClasses);
        }
        List<DiskInfo> remaining =
                map.disks().stream()
                        .filter(other -> !other.id().equals(disk.id()) && stays(other))
                        .toList();
        ClusterMap remainingMap = new ClusterMap(map.epoch(), remaining);
        if (remaining.isEmpty()) {
            return disk.id() + " is the last disk that can store data. Add a disk first";
        }
        ClusterMap members =
                new ClusterMap(
                        map.epoch(),
                        StandardClass.members(map).stream()
                                .filter(other -> !other.id().equals(disk.id()))
                                .toList());
        for (StorageClass storageClass : classes) {
            String rejection =
                    FaultTolerance.of(remainingMap, StandardClass.fit(members, storageClass))
                            .rejectionReason();
            if (!rejection.isEmpty()
                    && !unusedClasses.contains(storageClass.label())
                    && FaultTolerance.of(map, StandardClass.fit(map, storageClass))
                            .rejectionReason()
                            .isEmpty()) {
                return "without %s, %s. Add a disk first".formatted(disk.id(), rejection)
                        + "; or, if nothing is stored as %s, pass --unused %s"
                                .formatted(storageClass.label(), storageClass.label());
            }
        }
        RedundancyScheme stored = StandardClass.of(beforeDrains(map)).scheme();
        if (!stored.equals(StandardClass.of(members).scheme())) {
            return checkReencoding(map, members, disk, stored, liveness);
        }
        // Data on other draining disks is moving to the same remaining disks.
        long neededBytes =
                liveness.usedBytes(disk)
                        + map.disks().stream()
                                .filter(DiskInfo::isDraining)
                                .filter(other -> !other.id().equals(disk.id()))
                                .mapToLong(liveness::usedBytes)
                                .sum();
        long freeBytes =
                remaining.stream()
                        .filter(other ->
                                other.health()
                                        != DiskHealth
                                                .DEGRADED) // A degraded disk accepts no shards.
                        .mapToLong(other -> freeBytes(other, liveness))
                        .sum();
        return neededBytes <= freeBytes
                ? ""
                : "%s holds %d MiB including other draining disks, but the remaining disks can accept only %d MiB"
                                .formatted(
                                        disk.id(), neededBytes >> MIB_BITS, freeBytes >> MIB_BITS)
                        + ". Add a disk or delete data first";
    }

    /**
     * Checks that the successor has capacity for the disk's data and that the disk can be drained.
     */
    String checkReplace(
            ClusterMap map,
            DiskInfo disk,
            DiskInfo successor,
            List<String> unusedClasses,
            DiskLiveness liveness) {
        long neededBytes = liveness.usedBytes(disk);
        long freeBytes = freeBytes(successor, liveness);
        return neededBytes > freeBytes
                ? "%s holds %d MiB, but %s can accept only %d MiB: choose a larger disk, or drain %s"
                        .formatted(
                                disk.id(),
                                neededBytes >> MIB_BITS,
                                successor.id(),
                                freeBytes >> MIB_BITS,
                                disk.id())
                : checkDrain(map, disk, unusedClasses, liveness);
    }

    /**
     * Checks that all data stays readable while the disk is down. The number of unavailable disks
     * must not exceed the losses tolerated by any storage class that can be placed.
     */
    String checkMaintenance(ClusterMap map, DiskInfo disk) {
        long unavailable =
                map.disks().stream()
                        .filter(other -> !other.id().equals(disk.id()) && isUnavailable(other))
                        .count();
        for (StorageClass named : classes) {
            StorageClass storageClass = StandardClass.fit(map, named);
            if (unavailable + 1 > storageClass.scheme().family().lossesSurvived()
                    && FaultTolerance.of(map, storageClass).rejectionReason().isEmpty()) {
                return "%d other disks are unavailable or in maintenance".formatted(unavailable)
                        + ": without %s too, some %s objects might be unreadable. Wait until those disks return"
                                .formatted(disk.id(), storageClass.label());
            }
        }
        return "";
    }

    /** Checks that all data fits on the members with their scheme, assuming that it is STANDARD. */
    private static String checkReencoding(
            ClusterMap map,
            ClusterMap members,
            DiskInfo disk,
            RedundancyScheme stored,
            DiskLiveness liveness) {
        long usedBytes =
                map.disks().stream()
                        .filter(other -> other.health().shardsAvailable())
                        .mapToLong(liveness::usedBytes)
                        .sum();
        long dataBytes = usedBytes / stored.totalShards() * stored.dataShards();
        Protection after = Protection.of(members);
        long usableBytes = after.usableBytes() / 1_000 * FILLED_PERMILLE_MAX;
        return dataBytes <= usableBytes
                ? ""
                : "without %s, STANDARD becomes %s, which holds only %d MiB of the %d MiB stored"
                                .formatted(
                                        disk.id(),
                                        after.scheme(),
                                        usableBytes >> MIB_BITS,
                                        dataBytes >> MIB_BITS)
                        + ". Add a disk or delete data first";
    }

    /** Returns the map as it was before the drains in progress, whose data has yet to move. */
    private static ClusterMap beforeDrains(ClusterMap map) {
        return new ClusterMap(
                map.epoch(),
                map.disks().stream()
                        .map(disk ->
                                new DiskInfo(
                                        disk.id(),
                                        disk.location(),
                                        disk.endpoint(),
                                        disk.capacityBytes(),
                                        disk.health()))
                        .toList());
    }

    private static boolean stays(DiskInfo disk) {
        return disk.health() != DiskHealth.FAILED
                && disk.health() != DiskHealth.OFFLINE
                && !disk.isDraining();
    }

    /**
     * Returns whether a disk is unresponsive or in maintenance. Offline disks do not count, because
     * their shards have been moved.
     */
    private static boolean isUnavailable(DiskInfo disk) {
        return disk.health() != DiskHealth.OFFLINE
                && (!disk.health().isResponsive()
                        || disk.hasAdminState(AdminStateKind.MAINTENANCE));
    }

    private static long freeBytes(DiskInfo disk, DiskLiveness liveness) {
        long usableBytes = disk.capacityBytes() / 1_000 * FILLED_PERMILLE_MAX;
        return Math.max(0, usableBytes - liveness.usedBytes(disk));
    }
}
