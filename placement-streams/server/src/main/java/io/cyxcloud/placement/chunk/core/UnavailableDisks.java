package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.value.DiskId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The disks whose shards are unavailable, and the disks whose shards are available but must be
 * moved.
 *
 * @param down failed and offline disks
 * @param draining draining disks; a failed draining disk is in both sets
 */
public record UnavailableDisks(Set<DiskId> down, Set<DiskId> draining) {
    public static final UnavailableDisks NONE = new UnavailableDisks(Set.of(), Set.of());

    public UnavailableDisks {
        down = Set.copyOf(down);
        draining = Set.copyOf(draining);
    }

    /** Returns an instance without draining disks. */
    public static UnavailableDisks down(Set<DiskId> disks) {
        return new UnavailableDisks(disks, Set.of());
    }

    /** Returns whether the disk is neither down nor draining. */
    public boolean isStable(DiskId disk) {
        return !down.contains(disk) && !draining.contains(disk);
    }

    /** Returns the disks whose status differs from their status in {@code before}. */
    public List<DiskId> changedSince(UnavailableDisks before) {
        return Stream.of(down, draining, before.down, before.draining)
                .flatMap(Set::stream)
                .distinct()
                .filter(disk ->
                        down.contains(disk) != before.down.contains(disk)
                                || draining.contains(disk) != before.draining.contains(disk))
                .sorted()
                .toList();
    }
}
