package io.cyxcloud.ingest.api;

import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.FailureDomain;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.SpreadLimits;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.error.IngestException;
import java.util.ArrayList;
import java.util.List;

/**
 * The target disks for a new chunk's shards.
 *
 * @param mapEpoch epoch of the cluster map used for the placement
 * @param disks k + m distinct disks, where shard i goes to disk i; some may not currently accept
 *     shards
 * @param alternates fallback disks, in placement order, for shards that their primary disk does not
 *     accept
 * @param limits the limits that the disks satisfy. A redirect never exceeds the limit of a machine
 */
public record ChunkTarget(
        long mapEpoch, List<DiskInfo> disks, List<DiskInfo> alternates, SpreadLimits limits) {
    public ChunkTarget {
        disks = List.copyOf(disks);
        alternates = List.copyOf(alternates);
    }

    /** Creates a target whose shards may be redirected to any alternate. */
    public ChunkTarget(long mapEpoch, List<DiskInfo> disks, List<DiskInfo> alternates) {
        this(mapEpoch, disks, alternates, SpreadLimits.NONE);
    }

    /** Returns the number of primary disks that are full. */
    public int fullCount() {
        return (int) disks.stream().filter(DiskInfo::full).count();
    }

    /** Returns how many shards the accepting disks, including alternates, can store. */
    public int usableCount() {
        List<DiskInfo> usable = new ArrayList<>(disks);
        usable.removeIf(disk -> !disk.health().acceptsShards());
        for (int i = 0; i < alternates.size() && usable.size() < disks.size(); i++) {
            DiskInfo disk = alternates.get(i);
            if (disk.health().acceptsShards()
                    && FailureDomain.MACHINE.countWith(disk, usable) < limits.machine()) {
                usable.add(disk);
            }
        }
        return usable.size();
    }

    /**
     * Checks that enough of the disks can accept a shard of the class.
     *
     * @throws IngestException {@code TOO_FEW_DISKS} or {@code STORAGE_FULL}
     */
    public void requireQuorum(StorageClass storageClass) {
        int quorum = storageClass.scheme().writeQuorum();
        int usableCount = usableCount();
        if (usableCount < quorum) {
            if (usableCount + fullCount() >= quorum) {
                throw IngestException.disksFull(fullCount());
            }
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_DISKS,
                    "%d of %d shards must be stored, only %s can accept one"
                            .formatted(
                                    quorum,
                                    storageClass.scheme().totalShards(),
                                    Plural.of(usableCount, "disk")));
        }
    }
}
