package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.List;

/**
 * Checks whether the cluster can operate without a node. Each check is pure and returns the
 * rejection reason with a remedy, or an empty string. Bytes are summed over all datacenters.
 */
final class NodeRemovalCheck {
    /**
     * The usable part of a node's capacity. The rest is reserved for writes and for the next
     * failure.
     */
    private static final long FILLED_PERMILLE_MAX = 900;

    private static final int MIB_BITS = 20;

    private final List<StorageClass> classes;

    /**
     * Creates a check for the given storage classes, which may be restricted to certain
     * datacenters.
     */
    NodeRemovalCheck(List<StorageClass> classes) {
        this.classes = List.copyOf(classes);
    }

    /**
     * Checks that a node's shards fit on the remaining nodes. Every storage class that can be
     * placed now must still have enough nodes in enough datacenters, and the remaining nodes must
     * have enough free space. STANDARD may change its scheme, and its data is then re-encoded.
     *
     * @param unusedClasses the names of storage classes that are exempt from the check
     */
    String checkDrain(
            ClusterMap map, NodeInfo node, List<String> unusedClasses, NodeLiveness liveness) {
        List<String> known = classes.stream().map(StorageClass::label).toList();
        if (!known.containsAll(unusedClasses)) {
            return "the storage classes are %s; at least one of %s is unknown"
                    .formatted(known, unusedClasses);
        }
        List<NodeInfo> remaining =
                map.nodes().stream()
                        .filter(other -> !other.id().equals(node.id()) && stays(other))
                        .toList();
        ClusterMap remainingMap = new ClusterMap(map.epoch(), remaining);
        if (remaining.isEmpty()) {
            return node.id() + " is the last disk that can store data. Add a disk first";
        }
        ClusterMap members =
                new ClusterMap(
                        map.epoch(),
                        StandardClass.members(map).stream()
                                .filter(other -> !other.id().equals(node.id()))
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
                return "without %s, %s. Add a disk first".formatted(node.id(), rejection)
                        + "; or, if nothing is stored as %s, pass --unused %s"
                                .formatted(storageClass.label(), storageClass.label());
            }
        }
        RedundancyScheme stored = StandardClass.of(beforeDrains(map)).scheme();
        if (!stored.equals(StandardClass.of(members).scheme())) {
            return checkReencoding(map, members, node, stored, liveness);
        }
        // Data on other draining nodes is moving to the same remaining nodes.
        long neededBytes =
                liveness.usedBytes(node)
                        + map.nodes().stream()
                                .filter(NodeInfo::isDraining)
                                .filter(other -> !other.id().equals(node.id()))
                                .mapToLong(liveness::usedBytes)
                                .sum();
        long freeBytes =
                remaining.stream()
                        .filter(other ->
                                other.health()
                                        != NodeHealth
                                                .DEGRADED) // A degraded node accepts no shards.
                        .mapToLong(other -> freeBytes(other, liveness))
                        .sum();
        return neededBytes <= freeBytes
                ? ""
                : "%s holds %d MiB including other draining disks, but the remaining disks can accept only %d MiB"
                                .formatted(
                                        node.id(), neededBytes >> MIB_BITS, freeBytes >> MIB_BITS)
                        + ". Add a disk or delete data first";
    }

    /**
     * Checks that the successor has capacity for the node's data and that the node can be drained.
     */
    String checkReplace(
            ClusterMap map,
            NodeInfo node,
            NodeInfo successor,
            List<String> unusedClasses,
            NodeLiveness liveness) {
        long neededBytes = liveness.usedBytes(node);
        long freeBytes = freeBytes(successor, liveness);
        return neededBytes > freeBytes
                ? "%s holds %d MiB, but %s can accept only %d MiB: choose a larger disk, or drain %s"
                        .formatted(
                                node.id(),
                                neededBytes >> MIB_BITS,
                                successor.id(),
                                freeBytes >> MIB_BITS,
                                node.id())
                : checkDrain(map, node, unusedClasses, liveness);
    }

    /**
     * Checks that all data stays readable while the node is down. The number of unavailable nodes
     * must not exceed the losses tolerated by any storage class that can be placed.
     */
    String checkMaintenance(ClusterMap map, NodeInfo node) {
        long unavailable =
                map.nodes().stream()
                        .filter(other -> !other.id().equals(node.id()) && isUnavailable(other))
                        .count();
        for (StorageClass named : classes) {
            StorageClass storageClass = StandardClass.fit(map, named);
            if (unavailable + 1 > storageClass.scheme().family().lossesSurvived()
                    && FaultTolerance.of(map, storageClass).rejectionReason().isEmpty()) {
                return "%d other disks are unavailable or in maintenance".formatted(unavailable)
                        + ": without %s too, some %s objects might be unreadable. Wait until those disks return"
                                .formatted(node.id(), storageClass.label());
            }
        }
        return "";
    }

    /** Checks that all data fits on the members with their scheme, assuming that it is STANDARD. */
    private static String checkReencoding(
            ClusterMap map,
            ClusterMap members,
            NodeInfo node,
            RedundancyScheme stored,
            NodeLiveness liveness) {
        long usedBytes =
                map.nodes().stream()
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
                                        node.id(),
                                        after.scheme(),
                                        usableBytes >> MIB_BITS,
                                        dataBytes >> MIB_BITS)
                        + ". Add a disk or delete data first";
    }

    /** Returns the map as it was before the drains in progress, whose data has yet to move. */
    private static ClusterMap beforeDrains(ClusterMap map) {
        return new ClusterMap(
                map.epoch(),
                map.nodes().stream()
                        .map(node ->
                                new NodeInfo(
                                        node.id(),
                                        node.location(),
                                        node.endpoint(),
                                        node.capacityBytes(),
                                        node.health()))
                        .toList());
    }

    private static boolean stays(NodeInfo node) {
        return node.health() != NodeHealth.FAILED
                && node.health() != NodeHealth.OFFLINE
                && !node.isDraining();
    }

    /**
     * Returns whether a node is unresponsive or in maintenance. Offline nodes do not count, because
     * their shards have been moved.
     */
    private static boolean isUnavailable(NodeInfo node) {
        return node.health() != NodeHealth.OFFLINE
                && (!node.health().isResponsive()
                        || node.hasAdminState(AdminStateKind.MAINTENANCE));
    }

    private static long freeBytes(NodeInfo node, NodeLiveness liveness) {
        long usableBytes = node.capacityBytes() / 1_000 * FILLED_PERMILLE_MAX;
        return Math.max(0, usableBytes - liveness.usedBytes(node));
    }
}
