package io.cyxcloud.events.value;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A disk's entry in the cluster map.
 *
 * @param health observed health, combined with the admin state
 * @param adminState admin state set by an operator; null if none
 * @param full whether the disk is degraded and has no space for new shards; it still serves reads
 *     and deletes
 */
public record DiskInfo(
        DiskId id,
        DiskLocation location,
        DiskEndpoint endpoint,
        long capacityBytes,
        DiskHealth health,
        @Nullable AdminState adminState,
        boolean full) {
    /** Creates an entry for a disk that is not full. */
    public DiskInfo(
            DiskId id,
            DiskLocation location,
            DiskEndpoint endpoint,
            long capacityBytes,
            DiskHealth health,
            @Nullable AdminState adminState) {
        this(id, location, endpoint, capacityBytes, health, adminState, false);
    }

    /** Creates an entry without an admin state. */
    public DiskInfo(
            DiskId id,
            DiskLocation location,
            DiskEndpoint endpoint,
            long capacityBytes,
            DiskHealth health) {
        this(id, location, endpoint, capacityBytes, health, null);
    }

    /** Returns whether the disk is in the given admin state. */
    public boolean hasAdminState(AdminStateKind kind) {
        return adminState != null && adminState.kind() == kind;
    }

    /**
     * Returns the disk that receives this disk's shards during a drain, or null if there is none.
     */
    public @Nullable DiskId successor() {
        return adminState != null && isDraining() ? adminState.successor() : null;
    }

    /** Returns whether the disk is being drained, regardless of its observed health. */
    public boolean isDraining() {
        return hasAdminState(AdminStateKind.DRAIN);
    }

    /** Returns the disks that are in only one of two lists, or whose location differs. */
    public static Set<DiskId> moved(List<DiskInfo> before, List<DiskInfo> after) {
        Map<DiskId, DiskLocation> moved = new HashMap<>();
        before.forEach(disk -> moved.put(disk.id(), disk.location()));
        for (DiskInfo disk : after) {
            if (!moved.remove(disk.id(), disk.location())) {
                moved.put(disk.id(), disk.location());
            }
        }
        return new TreeSet<>(moved.keySet());
    }
}
