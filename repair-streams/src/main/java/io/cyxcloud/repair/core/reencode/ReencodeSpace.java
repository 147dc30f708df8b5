package io.cyxcloud.repair.core.reencode;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StorageClass;
import java.util.Map;
import java.util.Optional;

/** Keeps re-encoding from using the space that clients need. */
public final class ReencodeSpace {
    private static final int RESERVE_DIVISOR = 50;
    private static final long RESERVE_BYTES_MAX = 4L << 30;

    private ReencodeSpace() {}

    /**
     * Returns a disk that a shard of every chunk might bring within 2%, or 4 GiB, of being full.
     * Disks that are full already are left out, as they are by any write.
     *
     * @param heartbeats the latest heartbeat of each disk; a disk without one has no space
     * @param dataBytes the size of the chunks without parity
     */
    public static Optional<DiskId> tightDisk(
            ClusterMap map,
            Map<DiskId, Heartbeat> heartbeats,
            StorageClass target,
            long dataBytes) {
        long shardBytes = Math.ceilDiv(dataBytes, target.scheme().dataShards());
        return map.disks().stream()
                .filter(disk -> disk.health().acceptsShards())
                .filter(disk -> target.allows(disk.location().datacenter()))
                .map(DiskInfo::id)
                .filter(disk -> {
                    Heartbeat last = heartbeats.get(disk);
                    return last == null || spareBytes(last) < shardBytes;
                })
                .findFirst();
    }

    private static long spareBytes(Heartbeat disk) {
        long reserveBytes = Math.min(disk.usableBytes() / RESERVE_DIVISOR, RESERVE_BYTES_MAX);
        return disk.usableBytes() - disk.usedBytes() - reserveBytes;
    }
}
