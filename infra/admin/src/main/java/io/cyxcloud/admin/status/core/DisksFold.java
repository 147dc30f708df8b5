package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Folds cluster maps and heartbeats into one row per disk. It keeps only the newest map and the
 * latest heartbeat of each disk in it. Thread-safe.
 */
public final class DisksFold {
    /** The last suspect heartbeat was at {@code suspectMs}, on the same clock; 0 if none was. */
    private record ReceivedHeartbeat(Heartbeat heartbeat, long atMs, long suspectMs) {
        boolean wasSuspectWithin(long ageMs) {
            return suspectMs > 0 && Math.abs(atMs - suspectMs) <= ageMs;
        }
    }

    private final Map<DiskId, ReceivedHeartbeat> latest = new HashMap<>();
    private ClusterMap map = ClusterMap.EMPTY;

    /** Applies a cluster map, unless it is older than the current one. */
    public synchronized void apply(ClusterMap read) {
        if (read.epoch() > map.epoch()) {
            map = read;
            latest.keySet()
                    .retainAll(map.disks().stream().map(n -> n.id()).collect(Collectors.toSet()));
        }
    }

    /**
     * Applies a heartbeat. Heartbeats of disks that are not yet in the map are skipped.
     *
     * @param atMs the log timestamp, in Unix ms
     */
    public synchronized void apply(Heartbeat heartbeat, long atMs) {
        if (map.disk(heartbeat.disk()).isPresent()) {
            ReceivedHeartbeat before = latest.get(heartbeat.disk());
            long suspectMs =
                    heartbeat.scrubPermille() == Heartbeat.SUSPECT
                            ? atMs
                            : before == null ? 0 : before.suspectMs();
            latest.put(heartbeat.disk(), new ReceivedHeartbeat(heartbeat, atMs, suspectMs));
        }
    }

    public synchronized ClusterMap map() {
        return map;
    }

    /** Returns the disks in id order, excluding removed ones. */
    public List<DiskStatus> disks() {
        return disks(0);
    }

    /** Returns the disks for a status whose chunks were counted some time ago. */
    public synchronized List<DiskStatus> disks(long countAgeMs) {
        return map.disks().stream()
                .filter(disk -> !disk.hasAdminState(AdminStateKind.REMOVED))
                .map(disk -> {
                    ReceivedHeartbeat last = latest.get(disk.id());
                    return last == null
                            ? new DiskStatus(disk, null, 0, false)
                            : new DiskStatus(
                                    disk,
                                    last.heartbeat(),
                                    last.atMs(),
                                    last.wasSuspectWithin(countAgeMs));
                })
                .toList();
    }
}
