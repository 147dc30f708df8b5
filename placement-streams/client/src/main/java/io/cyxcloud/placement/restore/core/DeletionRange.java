package io.cyxcloud.placement.restore.core;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deletions that the undelete of a whole bucket covers. Times are log times in Unix ms.
 *
 * @param sinceMs the time of the earliest deletion to undo
 * @param isPartial whether some of the wanted deletions may be earlier, and out of reach
 * @param earlierMs the time of the first deletion within reach, if that is not wanted
 */
public record DeletionRange(long sinceMs, boolean isPartial, @Nullable Long earlierMs) {
    /** A longer pause separates two runs of deletions. It outlasts the failover of a machine. */
    public static final long PAUSE_MS_MAX = 60_000;

    /**
     * Selects the deletions since a time, or the last run of deletions.
     *
     * @param requestedMs null for the last run
     * @param timesMs the bucket's deletions that the history has, in any order
     * @param createdMs the bucket's creation
     * @param historyFromMs the start of the history
     * @param allowedMs the earliest deletion that the caller may undo
     */
    public static DeletionRange of(
            @Nullable Long requestedMs,
            List<Long> timesMs,
            long createdMs,
            long historyFromMs,
            long allowedMs) {
        long wantedMs = requestedMs != null ? requestedMs : lastRunMs(timesMs);
        if (requestedMs == null && wantedMs - PAUSE_MS_MAX < historyFromMs) {
            wantedMs = 0; // The run may have begun before the history does.
        }
        long reachMs = Math.max(historyFromMs, allowedMs);
        // The creation has a gateway's time, which may be ahead of the log's.
        wantedMs = Math.max(wantedMs, timesMs.stream().reduce(createdMs, Math::min));
        long sinceMs = Math.max(wantedMs, reachMs);
        long firstMs = Math.max(reachMs, timesMs.stream().reduce(sinceMs, Math::min));
        return new DeletionRange(
                sinceMs, wantedMs < reachMs, firstMs < sinceMs ? Long.valueOf(firstMs) : null);
    }

    /** Returns when the last run of some deletions began, or 0 if there are none. */
    private static long lastRunMs(List<Long> timesMs) {
        long firstMs = 0;
        for (long timeMs : timesMs.stream().sorted(Comparator.reverseOrder()).toList()) {
            if (firstMs - timeMs > PAUSE_MS_MAX) {
                break;
            }
            firstMs = timeMs;
        }
        return firstMs;
    }
}
