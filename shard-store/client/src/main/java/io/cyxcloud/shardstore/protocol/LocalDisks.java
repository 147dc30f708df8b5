package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The running disks that one cluster has in this process. Thread-safe. */
public final class LocalDisks {
    private final ConcurrentHashMap<DiskId, LocalDisk> disks = new ConcurrentHashMap<>();

    public void add(DiskId id, LocalDisk disk) {
        disks.put(id, disk);
    }

    public void remove(DiskId id, LocalDisk disk) {
        disks.remove(id, disk);
    }

    /** Returns the disk with this id and address, or null if it does not run here. */
    public @Nullable LocalDisk find(DiskId id, DiskEndpoint endpoint) {
        LocalDisk disk = disks.get(id);
        return disk != null && disk.endpoint().equals(endpoint) ? disk : null;
    }
}
