package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.SpreadLimits;
import java.util.List;

/** The disks chosen for a chunk's shards, or the reason why the chunk cannot be placed. */
public sealed interface PlacementChoice {
    /**
     * A successful placement.
     *
     * @param disks k + m distinct disks, indexed by shard; disks that accept shards come first
     * @param alternates further disks that accept shards, in the order to try them. Disks in
     *     domains below their limit come first; the others may only replace a disk in their own
     *     domain
     */
    record Chosen(
            long mapEpoch, List<DiskInfo> disks, List<DiskInfo> alternates, SpreadLimits limits)
            implements PlacementChoice {
        public Chosen {
            disks = List.copyOf(disks);
            alternates = List.copyOf(alternates);
        }
    }

    /** Fewer than k + m members are eligible under the rules of the storage class. */
    record TooFewDisks(String detail) implements PlacementChoice {}
}
