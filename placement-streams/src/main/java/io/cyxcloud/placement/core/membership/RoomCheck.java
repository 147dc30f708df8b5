package io.cyxcloud.placement.core.membership;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.OrderKind;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.core.placement.Survival;
import java.util.List;

/**
 * Checks whether the cluster can operate without a node. Each check is pure and returns the rejection reason with a remedy, or an empty string. Bytes are summed over all datacenters.
 */
final class RoomCheck {
    /**
 * The usable part of a node's capacity. The rest is reserved for writes and for the next failure.
 */
    private static final long FILLED_PERMILLE_MAX = 900;

    private static final int MIB_BITS = 20;

    private final List<StorageClass> classes;

    /**
 * Creates a check for the given storage classes, which may be restricted to certain datacenters.
 */
    RoomCheck(List<StorageClass> classes) {
        this.classes = List.copyOf(classes);
    }

    /**
 * Checks that a node's shards fit on the remaining nodes. Every storage class that can be placed now must still have enough nodes in enough datacenters, and the remaining nodes must have enough free space.
 * @param unusedClasses the names of storage classes that are exempt from the check
 */
    String toDrain(ClusterMap map, NodeInfo node, List<String> unusedClasses, Sight sight) {
        List<String> known = classes.stream().map(StorageClass::label).toList();
        if (!known.containsAll(unusedClasses)) {
            return "the storage classes are %s; at least one of %s is unknown".formatted(known, unusedClasses);
        }
        List<NodeInfo> staying =
                map.nodes().stream()
                        .filter(other -> !other.id().equals(node.id()) && stays(other))
                        .toList();
        ClusterMap rest = new ClusterMap(map.epoch(), staying);
        for (StorageClass rules : classes) {
            String refusal = Survival.of(rest, rules).refusal();
            if (!refusal.isEmpty()
                    && !unusedClasses.contains(rules.label())
                    && Survival.of(map, rules).refusal().isEmpty()) {
                return "without %s, %s. Add a node first".formatted(node.id(), refusal) + "; or, if nothing is stored as %s, pass --unused %s".formatted(rules.label(), rules.label());
            }
        }
        // Data on other draining nodes is moving to the same remaining nodes.
        long neededBytes =
                sight.usedBytes(node)
                        + map.nodes().stream()
                                .filter(NodeInfo::isLeaving)
                                .filter(other -> !other.id().equals(node.id()))
                                .mapToLong(sight::usedBytes)
                                .sum();
        long freeBytes =
                staying.stream()
                        .filter(other -> other.health() != NodeHealth.DEGRADED) // A degraded node accepts no shards.
                        .mapToLong(other -> freeBytes(other, sight))
                        .sum();
        return neededBytes <= freeBytes
                ? ""
                : "%s holds %d MiB including other draining nodes, but the remaining nodes can accept only %d MiB".formatted(node.id(), neededBytes >> MIB_BITS, freeBytes >> MIB_BITS) + ". Add a node or delete data first";
    }

    /**
 * Checks that the successor has capacity for the node's data and that the node can be drained.
 */
    String toReplace(
            ClusterMap map,
            NodeInfo node,
            NodeInfo successor,
            List<String> unusedClasses,
            Sight sight) {
        long neededBytes = sight.usedBytes(node);
        long freeBytes = freeBytes(successor, sight);
        return neededBytes > freeBytes
                ? "%s holds %d MiB, but %s can accept only %d MiB: choose a larger node, or drain %s".formatted(node.id(), neededBytes >> MIB_BITS, successor.id(), freeBytes >> MIB_BITS, node.id())
                : toDrain(map, node, unusedClasses, sight);
    }

    /**
 * Checks that all data stays readable while the node is down. The number of unavailable nodes must not exceed the losses tolerated by any storage class that can be placed.
 */
    String toMaintain(ClusterMap map, NodeInfo node) {
        long away =
                map.nodes().stream()
                        .filter(other -> !other.id().equals(node.id()) && isAway(other))
                        .count();
        for (StorageClass rules : classes) {
            if (away + 1 > rules.scheme().family().lossesSurvived()
                    && Survival.of(map, rules).refusal().isEmpty()) {
                return "%d other nodes are unavailable or in maintenance".formatted(away) + ": without %s too, some %s objects might be unreadable. Wait until those nodes return".formatted(node.id(), rules.label());
            }
        }
        return "";
    }

    private static boolean stays(NodeInfo node) {
        return node.health() != NodeHealth.FAILED
                && node.health() != NodeHealth.OFFLINE
                && !node.isLeaving();
    }

    /**
 * Returns whether a node is unresponsive or in maintenance. Offline nodes do not count, because their shards have been moved.
 */
    private static boolean isAway(NodeInfo node) {
        return node.health() != NodeHealth.OFFLINE
                && (!node.health().answers() || node.isUnder(OrderKind.MAINTENANCE));
    }

    private static long freeBytes(NodeInfo node, Sight sight) {
        long mostBytes = node.capacityBytes() / 1_000 * FILLED_PERMILLE_MAX;
        return Math.max(0, mostBytes - sight.usedBytes(node));
    }
}
