package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The failures that a fully redundant chunk of a storage class tolerates under the worst placement
 * that the rules allow. It is computed from the cluster map.
 *
 * @param disks the number of arbitrary disks that may be lost; 0 if the class cannot be placed
 * @param machines the number of arbitrary machines that may be lost
 * @param racks the number of arbitrary racks that may be lost
 * @param datacenters the number of arbitrary datacenters that may be lost
 * @param rackShardsMax the maximum number of a chunk's shards in one rack
 * @param datacenterShardsMax the maximum number of a chunk's shards in one datacenter
 * @param rejectionReason why the class cannot be placed; empty if it can
 */
public record FaultTolerance(
        int disks,
        int machines,
        int racks,
        int datacenters,
        int rackShardsMax,
        int datacenterShardsMax,
        String rejectionReason) {
    /**
     * Computes the fault tolerance of exactly the given class's scheme over all members, including
     * those that are currently unavailable.
     */
    public static FaultTolerance of(ClusterMap map, StorageClass storageClass) {
        int losses = storageClass.scheme().family().lossesSurvived();
        DiskTree tree = Placement.usableDisks(map, storageClass);
        SpreadLimits limits = Placement.limits(map, storageClass);
        String rejection = Placement.rejection(tree, storageClass, limits);
        if (!rejection.isEmpty()) {
            return new FaultTolerance(0, 0, 0, 0, 0, 0, rejection);
        }
        int total = storageClass.scheme().totalShards();
        List<Integer> inDatacenters = new ArrayList<>();
        List<Integer> inRacks = new ArrayList<>();
        List<Integer> inMachines = new ArrayList<>();
        for (DiskTree datacenter : tree.children()) {
            int shards = datacenter.slots(limits);
            inDatacenters.add(shards);
            int[] slots =
                    datacenter.children().stream().mapToInt(rack -> rack.slots(limits)).toArray();
            int level = Placement.evenLevel(slots, shards);
            int rackShardsMax = Placement.filled(slots, level) < shards ? level + 1 : level;
            for (DiskTree rack : datacenter.children()) {
                inRacks.add(Math.min(rackShardsMax, rack.slots(limits)));
                // A rack gets more than its even share while other racks are down.
                rack.children()
                        .forEach(
                                machine -> inMachines.add(Math.min(shards, machine.slots(limits))));
            }
        }
        return new FaultTolerance(
                losses,
                toleratedFailures(inMachines, losses),
                toleratedFailures(inRacks, losses),
                toleratedFailures(inDatacenters, losses),
                Math.min(total, Collections.max(inRacks)),
                Math.min(total, Collections.max(inDatacenters)),
                "");
    }

    /** Returns the number of arbitrary domains of one kind that may be lost. */
    public int of(FailureDomain kind) {
        return switch (kind) {
            case DATACENTER -> datacenters;
            case RACK -> racks;
            case MACHINE -> machines;
            case DISK -> disks;
        };
    }

    /**
     * Returns how many of the fullest failure domains can fail without losing more than {@code
     * losses} shards.
     */
    public static int toleratedFailures(List<Integer> shardsMax, int losses) {
        List<Integer> fullest = shardsMax.stream().sorted(Comparator.reverseOrder()).toList();
        int lost = 0;
        int count = 0;
        while (count < fullest.size() && lost + fullest.get(count) <= losses) {
            lost += fullest.get(count++);
        }
        return count;
    }
}
