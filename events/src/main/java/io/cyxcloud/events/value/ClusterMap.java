package io.cyxcloud.events.value;

import java.util.List;
import java.util.Optional;

/**
 * The disks of the cluster, sorted by id. Every change creates a new epoch.
 *
 * @param rebalancePaused whether an operator has paused rebalancing
 */
public record ClusterMap(long epoch, List<DiskInfo> disks, boolean rebalancePaused) {
    public static final ClusterMap EMPTY = new ClusterMap(0, List.of());

    public ClusterMap {
        disks = List.copyOf(disks);
        for (int i = 1; i < disks.size(); i++) {
            if (disks.get(i - 1).id().compareTo(disks.get(i).id()) >= 0) {
                throw new IllegalArgumentException("disks are not in id order at " + i);
            }
        }
    }

    /** Creates a map in which rebalancing is not paused. */
    public ClusterMap(long epoch, List<DiskInfo> disks) {
        this(epoch, disks, false);
    }

    public Optional<DiskInfo> disk(DiskId id) {
        return disks.stream().filter(disk -> disk.id().equals(id)).findFirst();
    }

    /**
     * Returns the number of disks that serve reads and deletes but have no space for new shards.
     */
    public int fullCount() {
        return (int) disks.stream().filter(DiskInfo::full).count();
    }

    public int healthyCount() {
        return (int) disks.stream().filter(disk -> disk.health().acceptsShards()).count();
    }
}
