package io.cyxcloud.repair.core.reencode;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.selection.core.StandardClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a re-encoding pass runs. A pass scans the metadata, so once one has found nothing,
 * only a change of the members leads to more. Times are monotonic ms. Not thread-safe.
 */
public final class ReencodeSchedule {
    /** The result of a pass. */
    public enum Outcome {
        /** No data is in an outdated scheme. */
        NOTHING_LEFT,
        /** Some data was re-encoded. */
        PROGRESS,
        /** Data is left, but none could be re-encoded. */
        BLOCKED
    }

    private static final long RETRY_MS_MIN = 1_000;
    private static final long RETRY_MS_MAX = 600_000;

    /**
     * An upload keeps the scheme that it began with, and may place its first chunk at any time
     * during its lease of a day. These are the delays of the passes that look for such chunks.
     */
    private static final List<Long> CONFIRMATION_DELAYS_MS =
            List.of(60_000L, 3_600_000L, 86_400_000L);

    private record Members(Map<DiskId, DiskLocation> locations, RedundancyScheme scheme) {}

    private final long afterMs;
    private long epoch = -1;
    private @Nullable Members members;
    private boolean allUp;
    private long stableSinceMs;
    private long nextMs;
    private long retryMs = RETRY_MS_MIN;
    private int confirmationCount;

    /** Creates a schedule that waits {@code afterMs} from the first map and from each change. */
    public ReencodeSchedule(long afterMs) {
        this.afterMs = afterMs;
    }

    /** Applies the current map. Returns true if a running pass must stop. */
    public boolean observe(ClusterMap map, long nowMs) {
        if (map.epoch() == epoch) {
            return false;
        }
        epoch = map.epoch();
        List<DiskInfo> disks = StandardClass.members(map);
        Map<DiskId, DiskLocation> locations = new HashMap<>();
        disks.forEach(disk -> locations.put(disk.id(), disk.location()));
        var current = new Members(locations, StandardClass.of(map).scheme());
        boolean up = !disks.isEmpty() && disks.stream().allMatch(ReencodeSchedule::isUp);
        boolean isChanged = !current.equals(members);
        boolean isDisturbed = isChanged || up != allUp;
        if (isChanged) {
            nextMs = nowMs;
            retryMs = RETRY_MS_MIN;
            confirmationCount = 0;
        }
        if (isDisturbed) {
            stableSinceMs = nowMs;
        }
        members = current;
        allUp = up;
        return isDisturbed;
    }

    public boolean isDue(long nowMs) {
        return allUp && nowMs - stableSinceMs >= afterMs && nowMs >= nextMs;
    }

    /** Records the end of a pass that was not stopped. */
    public void passEnded(Outcome outcome, long nowMs) {
        nextMs =
                switch (outcome) {
                    case PROGRESS -> nowMs + RETRY_MS_MIN;
                    case BLOCKED -> nowMs + retryMs;
                    case NOTHING_LEFT ->
                            confirmationCount < CONFIRMATION_DELAYS_MS.size()
                                    ? nowMs + CONFIRMATION_DELAYS_MS.get(confirmationCount)
                                    : Long.MAX_VALUE;
                };
        retryMs = outcome == Outcome.BLOCKED ? Math.min(2 * retryMs, RETRY_MS_MAX) : RETRY_MS_MIN;
        confirmationCount = outcome == Outcome.NOTHING_LEFT ? confirmationCount + 1 : 0;
    }

    /** A full disk counts as up, because re-encoding is what frees its space after growth. */
    private static boolean isUp(DiskInfo disk) {
        return disk.health().isResponsive() && disk.health() != DiskHealth.MAINTENANCE;
    }
}
