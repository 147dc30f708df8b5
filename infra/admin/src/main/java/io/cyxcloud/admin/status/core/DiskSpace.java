package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.Plural;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The space of the disks, from one recent heartbeat of each. Immutable.
 *
 * @param heartbeats at most one per disk
 */
public record DiskSpace(List<Heartbeat> heartbeats) {
    /** Writes of class STANDARD stop when 4 of 14 disks are full; this acts at 3. */
    private static final int PRESSURE_DIVISOR = 5;

    public static DiskSpace of(Collection<Heartbeat> heartbeats) {
        return new DiskSpace(List.copyOf(heartbeats));
    }

    /**
     * The alert for full disks. Whether writes fail is part of the {@link HealthVerdict} already.
     */
    public static Optional<Alert> alert(ClusterMap map) {
        int fullCount = map.fullCount();
        if (fullCount == 0) {
            return Optional.empty();
        }
        String message =
                "%d of %s full: delete objects and run 'cyxcloud trim-history'"
                                .formatted(
                                        fullCount,
                                        Plural.of(map.disks().size(), "disk is", "disks are"))
                        + " to free their space now, or add capacity";
        return Optional.of(new Alert(AlertKind.DISKS_FULL, false, message));
    }

    /** Bytes in segment files, garbage included. */
    public long usedBytes() {
        return heartbeats.stream().mapToLong(Heartbeat::usedBytes).sum();
    }

    /** Bytes of shards that have not been deleted. */
    public long liveBytes() {
        return heartbeats.stream().mapToLong(Heartbeat::liveBytes).sum();
    }

    public long fullCount() {
        return heartbeats.stream().filter(Heartbeat::isFull).count();
    }

    /**
     * Whether more than a fifth of the disks are at least {@code percent} full. Garbage does not
     * count, because compaction frees it without giving up history.
     */
    public boolean isUnderPressure(int percent) {
        long count =
                heartbeats.stream()
                        .filter(heartbeat ->
                                heartbeat.liveBytes() >= heartbeat.usableBytes() / 100.0 * percent)
                        .count();
        return count * PRESSURE_DIVISOR > heartbeats.size();
    }
}
