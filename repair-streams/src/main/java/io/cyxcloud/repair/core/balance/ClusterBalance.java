package io.cyxcloud.repair.core.balance;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The utilization (used bytes over capacity) of the disks that take part in rebalancing. Only
 * writable disks take part, except those that are receiving the shards of a disk they replace.
 * Immutable.
 */
public final class ClusterBalance {
    private record Usage(long usedBytes, long capacityBytes) {
        double utilization() {
            return (double) usedBytes / capacityBytes;
        }

        double utilizationWith(long bytes) {
            return (double) (usedBytes + bytes) / capacityBytes;
        }
    }

    private final Map<DiskId, Usage> usages;
    private final double clusterUtilization;

    private ClusterBalance(Map<DiskId, Usage> usages) {
        this.usages = usages;
        long capacityBytes = usages.values().stream().mapToLong(Usage::capacityBytes).sum();
        long usedBytes = usages.values().stream().mapToLong(Usage::usedBytes).sum();
        this.clusterUtilization = capacityBytes == 0 ? 0 : (double) usedBytes / capacityBytes;
    }

    /**
     * Returns a snapshot of the cluster's balance.
     *
     * @param usedBytes usage per disk; disks without an entry do not take part
     */
    public static ClusterBalance of(ClusterMap map, Map<DiskId, Long> usedBytes) {
        Map<DiskId, Usage> usages = new TreeMap<>();
        Set<DiskId> successors =
                map.disks().stream()
                        .flatMap(disk -> Stream.ofNullable(disk.successor()))
                        .collect(Collectors.toSet());
        for (DiskInfo disk : map.disks()) {
            Long used = usedBytes.get(disk.id());
            if (disk.health().acceptsShards()
                    && !successors.contains(disk.id())
                    && disk.capacityBytes() > 0
                    && used != null) {
                usages.put(disk.id(), new Usage(Math.max(0, used), disk.capacityBytes()));
            }
        }
        return new ClusterBalance(usages);
    }

    /** Returns the balance after a move between two participating disks. */
    public ClusterBalance withMove(DiskId from, DiskId to, long bytes) {
        Map<DiskId, Usage> moved = new TreeMap<>(usages);
        Map<DiskId, Long> changes = new HashMap<>(Map.of(from, -bytes, to, bytes));
        moved.replaceAll((disk, usage) ->
                new Usage(
                        Math.max(0, usage.usedBytes() + changes.getOrDefault(disk, 0L)),
                        usage.capacityBytes()));
        return new ClusterBalance(moved);
    }

    /** Returns the combined utilization of all participating disks, 0 to 1. */
    public double clusterUtilization() {
        return clusterUtilization;
    }

    /** Returns the utilization of each participating disk, ordered by id. */
    public Map<DiskId, Double> utilizations() {
        Map<DiskId, Double> utilizations = new TreeMap<>();
        usages.forEach((disk, usage) -> utilizations.put(disk, usage.utilization()));
        return utilizations;
    }

    /**
     * Returns the largest deviation of a disk's utilization from the cluster's, or 0 without disks.
     */
    public double skew() {
        return usages.values().stream()
                .mapToDouble(usage -> Math.abs(usage.utilization() - clusterUtilization))
                .max()
                .orElse(0);
    }

    /**
     * Returns the disks whose utilization exceeds the lowest by more than {@code difference},
     * fullest first.
     */
    public List<DiskId> sources(double difference) {
        double least = usages.values().stream().mapToDouble(Usage::utilization).min().orElse(0);
        return usages.keySet().stream()
                .filter(disk -> utilization(disk) - least > difference)
                .sorted(
                        Comparator.comparingDouble((DiskId disk) -> -utilization(disk))
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns the fewest bytes that must move for the {@link #skew} to fall to a value. */
    public long bytesToMove(double skew) {
        double excessBytes = 0;
        double deficitBytes = 0;
        for (Usage usage : usages.values()) {
            double deviation = usage.utilization() - clusterUtilization;
            excessBytes += Math.max(0, deviation - skew) * usage.capacityBytes();
            deficitBytes += Math.max(0, -deviation - skew) * usage.capacityBytes();
        }
        return Math.round(Math.max(excessBytes, deficitBytes));
    }

    boolean participates(DiskId disk) {
        return usages.containsKey(disk);
    }

    /** Returns the utilization of a participating disk. */
    double utilization(DiskId disk) {
        return usageOf(disk).utilization();
    }

    /**
     * Returns whether the source is fuller than the target by more than {@code difference}, and is
     * no emptier after the move. Such a move is never worth reversing.
     */
    boolean improvesBalance(DiskId from, DiskId to, long bytes, double difference) {
        return utilization(from) - utilization(to) > difference
                && usageOf(from).utilizationWith(-bytes) >= usageOf(to).utilizationWith(bytes);
    }

    private Usage usageOf(DiskId disk) {
        Usage usage = usages.get(disk);
        if (usage == null) {
            throw new IllegalArgumentException(disk + " does not take part in rebalancing");
        }
        return usage;
    }
}
