package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A set of nodes as a tree of failure domains: datacenters, racks, hosts and disks. Immutable.
 *
 * @param name unique among the domains of its kind
 * @param kind null for the root
 * @param capacityBytes the sum over its nodes, with each shared file system counted once
 * @param children the next narrower domains, sorted by name; empty for a disk
 */
record NodeTree(
        String name,
        @Nullable FailureDomain kind,
        double capacityBytes,
        List<NodeInfo> nodes,
        List<NodeTree> children) {
    private static final List<FailureDomain> KINDS = List.of(FailureDomain.values());

    /** Enough halvings to find a capacity to one part in 10^12. */
    private static final int BISECTIONS = 40;

    static NodeTree of(List<NodeInfo> nodes) {
        return of(nodes, nodes);
    }

    /** Builds the tree of {@code nodes}, which may share file systems with other members. */
    static NodeTree of(List<NodeInfo> nodes, List<NodeInfo> members) {
        Map<NodeLocation, Long> sharing =
                members.stream()
                        .filter(node -> !node.location().fileSystem().isEmpty())
                        .collect(Collectors.groupingBy(NodeInfo::location, Collectors.counting()));
        return build("", 0, nodes, sharing);
    }

    private static NodeTree build(
            String name, int depth, List<NodeInfo> nodes, Map<NodeLocation, Long> sharing) {
        List<NodeTree> children = new ArrayList<>();
        if (depth < KINDS.size()) {
            nodes.stream()
                    .collect(
                            Collectors.groupingBy(
                                    KINDS.get(depth)::nameOf, TreeMap::new, Collectors.toList()))
                    .forEach((child, inside) ->
                            children.add(build(child, depth + 1, inside, sharing)));
        }
        double capacityBytes =
                nodes.stream()
                        .mapToDouble(node ->
                                (double) node.capacityBytes()
                                        / sharing.getOrDefault(node.location(), 1L))
                        .sum();
        FailureDomain kind = depth == 0 ? null : KINDS.get(depth - 1);
        return new NodeTree(name, kind, capacityBytes, List.copyOf(nodes), List.copyOf(children));
    }

    /** Returns all domains of one kind in this tree. */
    List<NodeTree> domains(FailureDomain wanted) {
        return kind == wanted
                ? List.of(this)
                : children.stream().flatMap(child -> child.domains(wanted).stream()).toList();
    }

    /** Returns how many shards of one chunk this domain can hold. */
    int slots(SpreadLimits limits) {
        return slots(limits, List.of());
    }

    /** Like {@link #slots(SpreadLimits)}, beside shards on {@code taken}, which are other nodes. */
    int slots(SpreadLimits limits, List<NodeInfo> taken) {
        int slots = kind == FailureDomain.DISK ? 1 : 0;
        for (NodeTree child : children) {
            slots += child.slots(limits, taken);
        }
        return kind == null || kind == FailureDomain.DISK
                ? slots
                : Math.clamp(limits.of(kind) - kind.countWith(nodes.getFirst(), taken), 0, slots);
    }

    /**
     * Returns the bytes of data that fit with all their shards, or 0 if the scheme does not fit.
     * Disks that are too large to be filled under the limits count only in part.
     */
    long usableBytes(RedundancyScheme scheme, SpreadLimits limits) {
        int total = scheme.totalShards();
        double low = 0;
        double high = capacityBytes / total;
        for (int i = 0; i < BISECTIONS; i++) {
            double middle = (low + high) / 2;
            // The margin absorbs rounding errors where every domain is at its limit.
            if (storedBytes(middle, limits) >= middle * total * (1 - 1e-13)) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return Math.round(low * scheme.dataShards());
    }

    /** Returns the most that this domain can store if each shard index has this many bytes. */
    private double storedBytes(double indexBytes, SpreadLimits limits) {
        double bytes = kind == FailureDomain.DISK ? capacityBytes : 0;
        for (NodeTree child : children) {
            bytes += child.storedBytes(indexBytes, limits);
        }
        return kind == null ? bytes : Math.min(bytes, indexBytes * limits.of(kind));
    }
}
