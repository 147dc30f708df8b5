package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.value.AdminState;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the shard counts that chunk partitions report for draining disks, and determines when a
 * drain is complete. Owned by the membership task's thread. The state is lost on restart, which is
 * safe because the partitions recount continuously.
 *
 * <p>Writers follow the cluster map with a delay and may still send shards to a disk shortly after
 * its drain began, so counts from that period are ignored. Each partition must also find no shards
 * in two consecutive scans, the second of which began after the first ended.
 */
final class DrainTracker {
    private static final int EMPTY_SCANS_MIN = 2;

    private final long drainMsMin;
    private final Map<DiskId, Map<Integer, Integer>> emptyScans = new HashMap<>();
    private int partitionCount;
    private long fromEpoch;

    /**
     * Creates a tracker with no counts.
     *
     * @param partitionCount the number of chunk partitions
     * @param drainMsMin counts taken sooner than this after the start of a drain are ignored
     */
    DrainTracker(int partitionCount, long drainMsMin) {
        this.partitionCount = partitionCount;
        this.drainMsMin = drainMsMin;
    }

    /**
     * Records one partition's count. {@code disk} is the node's entry in the current cluster map.
     */
    void record(ReportDrainProgress report, DiskInfo disk, long nowMs) {
        AdminState adminState = disk.adminState();
        // Use the time of counting, so that an early count that is consumed late is still ignored.
        long countedMs = Math.min(nowMs, report.atMs());
        if (!disk.isDraining()
                || adminState == null
                || report.epoch() < Math.max(adminState.epoch(), fromEpoch)
                || countedMs < adminState.atMs() + drainMsMin) {
            return;
        }
        Map<Integer, Integer> counts =
                emptyScans.computeIfAbsent(report.disk(), _ -> new HashMap<>());
        if (report.shardCount() == 0) {
            counts.merge(report.partition(), 1, Integer::sum);
        } else {
            counts.remove(report.partition());
        }
    }

    /**
     * Returns whether the disk is draining and no partition needs a shard that exists only on it.
     */
    boolean isDrained(DiskInfo disk) {
        Map<Integer, Integer> counts = emptyScans.get(disk.id());
        return disk.isDraining() && counts != null && isDrained(counts);
    }

    /**
     * Discards all counts from before {@code epoch}, because the other copies that they relied on
     * may be gone or draining.
     */
    void reset(long epoch) {
        emptyScans.clear();
        fromEpoch = epoch;
    }

    void grow(int newCount) {
        partitionCount = newCount;
    }

    private boolean isDrained(Map<Integer, Integer> counts) {
        for (int partition = 0; partition < partitionCount; partition++) {
            @Nullable Integer scans = counts.get(partition);
            if (scans == null || scans < EMPTY_SCANS_MIN) {
                return false;
            }
        }
        return true;
    }
}
