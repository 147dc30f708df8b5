package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.DiskId;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures a disk's silence in the time during which other disks were heard. It outlives the
 * membership task, which an overloaded instance recreates after each timed-out transaction.
 * Thread-safe.
 */
public final class ListeningClock {
    /** The most time that one gap between heartbeats adds. */
    private static final long STEP_MS_MAX = 5_000;

    /** Two gaps alone count against no disk. */
    private static final long GRACE_MS = 2 * STEP_MS_MAX;

    private final Map<DiskId, Long> heardAtMs = new HashMap<>();
    private long listeningMs;
    private long epoch;

    /** Starts again from zero if another instance has changed the map, and may have heard more. */
    synchronized void resume(long mapEpoch) {
        if (mapEpoch > epoch) {
            heardAtMs.clear();
            listeningMs = 0;
        }
        epoch = mapEpoch;
    }

    synchronized void onOwnChange(long mapEpoch) {
        epoch = mapEpoch;
    }

    synchronized void onHeartbeat(DiskId disk, long gapMs) {
        listeningMs += Math.clamp(gapMs, 0, STEP_MS_MAX);
        heardAtMs.put(disk, listeningMs);
    }

    /** Returns a negative time during the grace period. */
    synchronized long silentMs(DiskId disk) {
        return listeningMs - heardAtMs.getOrDefault(disk, 0L) - GRACE_MS;
    }
}
