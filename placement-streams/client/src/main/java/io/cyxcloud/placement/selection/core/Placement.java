package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.PlacementChoice.Chosen;
import io.cyxcloud.placement.selection.core.PlacementChoice.TooFewDisks;
import io.cyxcloud.placement.selection.core.WeightedDraw.Share;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Chooses the disks for a chunk by capacity-weighted rendezvous hashing, subject to the rules of a
 * storage class. The result depends only on the cluster map, the chunk and the class. Thread-safe.
 *
 * <p>Shards are distributed level by level, each time using {@link WeightedDraw} within the {@link
 * SpreadLimits}. Datacenters get shards by capacity. Within a datacenter, racks get shards as
 * evenly as possible, and the remainder goes by capacity. Machines and then disks are drawn by
 * capacity. Distributing level by level keeps the shares proportional to capacity under the limits.
 * Taking the best k + m of one flat ranking and skipping disks over a limit would not.
 *
 * <p>Disks that accept shards are used first. If there are fewer than k + m, the other members fill
 * the remaining slots. The writer does not push to those, but the placement is complete, so repair
 * knows which shards are missing.
 */
public final class Placement {
    /** The disks in a class's region, and its limits. */
    private record Layout(
            DiskTree writable, DiskTree others, SpreadLimits limits, String rejection) {}

    private final ClusterMap map;

    // Both are bounded by the number of classes, schemes and regions.
    private final Map<StorageClass, StorageClass> fitted = new ConcurrentHashMap<>();
    private final Map<StorageClass, Layout> layouts = new ConcurrentHashMap<>();

    private Placement(ClusterMap map) {
        this.map = map;
    }

    public static Placement over(ClusterMap map) {
        return new Placement(map);
    }

    /** Returns the class with the scheme for a new write. See {@link StandardClass#fit}. */
    public StorageClass fit(StorageClass storageClass) {
        return fitted.computeIfAbsent(storageClass, goal -> StandardClass.fit(map, goal));
    }

    /** Chooses the disks for exactly the given class's scheme. */
    public PlacementChoice choose(ChunkId chunk, StorageClass storageClass) {
        Layout layout = layouts.computeIfAbsent(storageClass, this::layout);
        if (!layout.rejection().isEmpty()) {
            return new TooFewDisks(layout.rejection());
        }
        int total = storageClass.scheme().totalShards();
        SpreadLimits limits = layout.limits();
        List<DiskInfo> chosen = new ArrayList<>(total);
        chosen.addAll(draw(layout.writable(), chunk, total, limits, List.of()));
        chosen.addAll(draw(layout.others(), chunk, total - chosen.size(), limits, chosen));
        assert chosen.size() == total;
        return new Chosen(map.epoch(), chosen, alternates(layout, chunk, chosen), limits);
    }

    private Layout layout(StorageClass storageClass) {
        DiskTree usable = usableDisks(map, storageClass);
        SpreadLimits limits = limits(map, storageClass);
        Map<Boolean, List<DiskInfo>> accepting =
                usable.disks().stream()
                        .collect(Collectors.partitioningBy(disk -> disk.health().acceptsShards()));
        return new Layout(
                DiskTree.of(accepting.getOrDefault(true, List.of()), usable.disks()),
                DiskTree.of(accepting.getOrDefault(false, List.of()), usable.disks()),
                limits,
                rejection(usable, storageClass, limits));
    }

    /** Returns the disks that a placement may name, including failed and draining ones. */
    static DiskTree usableDisks(ClusterMap map, StorageClass storageClass) {
        return DiskTree.of(
                map.disks().stream()
                        .filter(n -> n.health() != DiskHealth.OFFLINE && n.capacityBytes() > 0)
                        .filter(n -> storageClass.allows(n.location().datacenter()))
                        .toList());
    }

    /** Returns the limits for the disks that stay or, if those are too few, for all. */
    public static SpreadLimits limits(ClusterMap map, StorageClass storageClass) {
        DiskTree staying = StandardClass.memberTree(map, storageClass);
        SpreadLimits limits = SpreadRules.limits(staying, storageClass);
        return rejection(staying, storageClass, limits).isEmpty()
                ? limits
                : SpreadRules.limits(usableDisks(map, storageClass), storageClass);
    }

    /** Returns why the class cannot be placed on the disks, or an empty string. */
    static String rejection(DiskTree disks, StorageClass storageClass, SpreadLimits limits) {
        int total = storageClass.scheme().totalShards();
        if (disks.children().size() < storageClass.datacentersMin()) {
            return "%s needs %d datacenters, there are %d"
                    .formatted(
                            storageClass.label(),
                            storageClass.datacentersMin(),
                            disks.children().size());
        }
        int slots = disks.slots(limits);
        return slots >= total
                ? ""
                : "%s needs %d disks: the %d members can hold only %d shards of a chunk"
                        .formatted(storageClass.label(), total, disks.disks().size(), slots);
    }

    /** Returns up to {@code count} disks beside those that are taken, best ranked first. */
    private static List<DiskInfo> draw(
            DiskTree tree, ChunkId chunk, int count, SpreadLimits limits, List<DiskInfo> taken) {
        List<DiskInfo> drawn = new ArrayList<>(count);
        distribute(tree, chunk, count, limits, taken, drawn);
        return ranked(drawn, chunk);
    }

    private static void distribute(
            DiskTree domain,
            ChunkId chunk,
            int count,
            SpreadLimits limits,
            List<DiskInfo> taken,
            List<DiskInfo> drawn) {
        if (count == 0) {
            return;
        }
        if (domain.kind() != null && count == domain.disks().size()) {
            drawn.addAll(domain.disks());
            return;
        }
        List<DiskTree> children = domain.children();
        int[] slots = new int[children.size()];
        Arrays.setAll(slots, i -> children.get(i).slots(limits, taken));
        boolean evenly = domain.kind() == FailureDomain.DATACENTER;
        int level = evenly ? evenLevel(slots, count) : 0;
        List<Share> shares = new ArrayList<>(slots.length);
        for (int i = 0; i < slots.length; i++) {
            shares.add(
                    new Share(
                            children.get(i).name(),
                            children.get(i).capacityBytes(),
                            Math.min(level, slots[i]),
                            evenly ? Math.min(level + 1, slots[i]) : slots[i]));
        }
        Map<String, Integer> quotas = WeightedDraw.draw(shares, chunk, count);
        for (DiskTree child : children) {
            distribute(child, chunk, quotas.getOrDefault(child.name(), 0), limits, taken, drawn);
        }
    }

    /** Returns how many of {@code count} shards every domain gets, if it has the slots. */
    static int evenLevel(int[] slots, int count) {
        int level = 0;
        while (filled(slots, level + 1) <= count
                && filled(slots, level) < filled(slots, level + 1)) {
            level++;
        }
        return level;
    }

    static int filled(int[] slots, int level) {
        int filled = 0;
        for (int slotCount : slots) {
            filled += Math.min(level, slotCount);
        }
        return filled;
    }

    private static List<DiskInfo> alternates(Layout layout, ChunkId chunk, List<DiskInfo> chosen) {
        List<DiskInfo> writable = layout.writable().disks();
        if (writable.size() <= chosen.size() && chosen.containsAll(writable)) {
            return List.of();
        }
        Set<DiskInfo> taken = new HashSet<>(chosen);
        List<DiskInfo> within = new ArrayList<>();
        List<DiskInfo> beyond = new ArrayList<>();
        for (DiskInfo disk :
                ranked(writable.stream().filter(n -> !taken.contains(n)).toList(), chunk)) {
            (layout.limits().admits(disk, chosen) ? within : beyond).add(disk);
        }
        within.addAll(beyond);
        return List.copyOf(within);
    }

    private static List<DiskInfo> ranked(List<DiskInfo> disks, ChunkId chunk) {
        record Ranked(DiskInfo disk, double rank) {}
        return disks.stream()
                .map(disk -> new Ranked(disk, WeightedDraw.uniform(chunk, disk.id().value())))
                .sorted(
                        Comparator.comparingDouble(Ranked::rank)
                                .thenComparing(ranked -> ranked.disk().id()))
                .map(Ranked::disk)
                .toList();
    }
}
