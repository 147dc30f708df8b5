package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.selection.core.NodeTree.Datacenter;
import io.cyxcloud.placement.selection.core.NodeTree.Rack;
import java.util.ArrayList;
import java.util.List;

/**
 * The failures that a fully redundant chunk of a storage class tolerates under the worst placement
 * that the rules allow. It is computed from the cluster map.
 *
 * @param nodes the number of arbitrary nodes that may be lost; 0 if the class cannot be placed
 * @param racks the number of arbitrary racks that may be lost
 * @param datacenters the number of arbitrary datacenters that may be lost
 * @param rackShardsMax the maximum number of a chunk's shards in one rack
 * @param datacenterShardsMax the maximum number of a chunk's shards in one datacenter
 * @param rejectionReason why the class cannot be placed; empty if it can
 */
public record FaultTolerance(
        int nodes,
        int racks,
        int datacenters,
        int rackShardsMax,
        int datacenterShardsMax,
        String rejectionReason) {
    /**
     * Computes the fault tolerance of a class over all members, including those that are currently
     * unavailable.
     */
    public static FaultTolerance of(ClusterMap map, StorageClass storageClass) {
        List<NodeInfo> members =
                map.nodes().stream()
                        .filter(n -> n.health() != NodeHealth.OFFLINE && n.capacityBytes() > 0)
                        .filter(n -> storageClass.allows(n.location().datacenter()))
                        .toList();
        NodeTree tree = NodeTree.of(members);
        int total = storageClass.scheme().totalShards();
        int limit = storageClass.perDatacenterMax(tree.datacenters().size());
        List<Integer> inDatacenters = new ArrayList<>();
        List<Integer> inRacks = new ArrayList<>();
        for (Datacenter datacenter : tree.datacenters()) {
            int shardsMax = Math.min(limit, datacenter.size());
            inDatacenters.add(shardsMax);
            inRacks.addAll(inRacks(datacenter, shardsMax));
        }
        int slots = inDatacenters.stream().mapToInt(i -> i).sum();
        if (tree.datacenters().size() < storageClass.datacentersMin()) {
            return rejected(
                    "%s needs %d datacenters, there are %d"
                            .formatted(
                                    storageClass.label(),
                                    storageClass.datacentersMin(),
                                    tree.datacenters().size()));
        }
        if (slots < total) {
            return rejected(
                    "%s needs %d nodes: the %d members can hold only %d shards of a chunk"
                            .formatted(storageClass.label(), total, members.size(), slots));
        }
        int losses = storageClass.scheme().family().lossesSurvived();
        return new FaultTolerance(
                losses,
                toleratedFailures(inRacks, losses, total),
                toleratedFailures(inDatacenters, losses, total),
                max(inRacks, total),
                max(inDatacenters, total),
                "");
    }

    private static FaultTolerance rejected(String reason) {
        return new FaultTolerance(0, 0, 0, 0, 0, reason);
    }

    /**
     * Returns the maximum shard count of each rack when {@code shards} shards are spread as evenly
     * as possible.
     */
    private static List<Integer> inRacks(Datacenter datacenter, int shards) {
        List<Integer> sizes = datacenter.racks().stream().map(Rack::nodes).map(List::size).toList();
        int level = 0;
        while (filled(sizes, level) < shards) {
            level++;
        }
        int shardsMax = level;
        return sizes.stream().map(size -> Math.min(size, shardsMax)).toList();
    }

    private static int filled(List<Integer> sizes, int level) {
        return sizes.stream().mapToInt(size -> Math.min(size, level)).sum();
    }

    /**
     * Returns how many of the fullest failure domains can fail without losing more than {@code
     * losses} shards.
     */
    private static int toleratedFailures(List<Integer> shardsMax, int losses, int total) {
        List<Integer> fullest = shardsMax.stream().sorted((a, b) -> b - a).toList();
        int lost = 0;
        int count = 0;
        while (count < fullest.size() && Math.min(total, lost + fullest.get(count)) <= losses) {
            lost += fullest.get(count++);
        }
        return count;
    }

    private static int max(List<Integer> shardsMax, int total) {
        return Math.min(total, shardsMax.stream().mapToInt(i -> i).max().orElse(0));
    }
}
