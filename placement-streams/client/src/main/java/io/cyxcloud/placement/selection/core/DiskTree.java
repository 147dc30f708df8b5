package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.SpreadLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A set of disks as a tree of failure domains: datacenters, racks, machines and disks. Immutable.
 *
 * @param name unique among the domains of its kind
 * @param kind null for the root
 * @param capacityBytes the sum over its disks, with each shared file system counted once
 * @param children the next narrower domains, sorted by name; empty for a disk
 */
record DiskTree(
        String name,
        @Nullable FailureDomain kind,
        double capacityBytes,
        List<DiskInfo> disks,
        List<DiskTree> children) {
    private static final List<FailureDomain> KINDS = List.of(FailureDomain.values());

    /** Enough halvings to find a capacity to one part in 10^12. */
    private static final int BISECTIONS = 40;

    static DiskTree of(List<DiskInfo> disks) {
        return of(disks, disks);
    }

    /** Builds the tree of {@code disks}, which may share file systems with other members. */
    static DiskTree of(List<DiskInfo> disks, List<DiskInfo> members) {
        Map<DiskLocation, Long> sharing =
                members.stream()
                        .filter(disk -> !disk.location().fileSystem().isEmpty())
                        .collect(Collectors.groupingBy(DiskInfo::location, Collectors.counting()));
        return build("", 0, disks, sharing);
    }

    private static DiskTree build(
            String name, int depth, List<DiskInfo> disks, Map<DiskLocation, Long> sharing) {
        List<DiskTree> children = new ArrayList<>();
        if (depth < KINDS.size()) {
            disks.stream()
                    .collect(
                            Collectors.groupingBy(
                                    KINDS.get(depth)::nameOf, TreeMap::new, Collectors.toList()))
                    .forEach((child, inside) ->
                            children.add(build(child, depth + 1, inside, sharing)));
        }
        double capacityBytes =
                disks.stream()
                        .mapToDouble(disk ->
                                (double) disk.capacityBytes()
                                        / sharing.getOrDefault(disk.location(), 1L))
                        .sum();
        FailureDomain kind = depth == 0 ? null : KINDS.get(depth - 1);
        return new DiskTree(name, kind, capacityBytes, List.copyOf(disks), List.copyOf(children));
    }

    /** Returns all domains of one kind in this tree. */
    List<DiskTree> domains(FailureDomain wanted) {
        return kind == wanted
                ? List.of(this)
                : children.stream().flatMap(child -> child.domains(wanted).stream()).toList();
    }

    /** Returns how many shards of one chunk this domain can hold. */
    int slots(SpreadLimits limits) {
        return slots(limits, List.of());
    }

    /** Like {@link #slots(SpreadLimits)}, beside shards on {@code taken}, which are other disks. */
    int slots(SpreadLimits limits, List<DiskInfo> taken) {
        int slots = kind == FailureDomain.DISK ? 1 : 0;
        for (DiskTree child : children) {
            slots += child.slots(limits, taken);
        }
        return kind == null || kind == FailureDomain.DISK
                ? slots
                : Math.clamp(limits.of(kind) - kind.countWith(disks.getFirst(), taken), 0, slots);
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
        for (DiskTree child : children) {
            bytes += child.storedBytes(indexBytes, limits);
        }
        return kind == null ? bytes : Math.min(bytes, indexBytes * limits.of(kind));
    }
}
