package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import java.util.List;

/**
 * A chunk partition's latest view of the unavailable and draining disks.
 *
 * @param epoch cluster map epoch of this view; 0 before the first update
 * @param disks failed and offline disks, sorted
 * @param draining draining disks, sorted
 * @param members all disks of the cluster map, for their locations
 */
public record DisksDownRow(
        long epoch, List<DiskId> disks, List<DiskId> draining, List<DiskInfo> members) {
    public static final DisksDownRow NONE = new DisksDownRow(0, List.of(), List.of(), List.of());

    public DisksDownRow {
        disks = List.copyOf(disks);
        draining = List.copyOf(draining);
        members = List.copyOf(members);
    }
}
