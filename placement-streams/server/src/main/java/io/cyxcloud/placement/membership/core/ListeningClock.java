package io.cyxcloud.placement.membership.core;

import io.cyxcloud.events.value.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures a node's silence in the time during which other nodes were heard. It outlives the
 * membership task, which an overloaded instance recreates after each timed-out transaction.
 * Thread-safe.
 */
public final class ListeningClock {
    /** The most time that one gap between heartbeats adds. */
    private static final long STEP_MS_MAX = 5_000;

    /** Two gaps alone count against no node. */
    private static final long GRACE_MS = 2 * STEP_MS_MAX;

    private final Map<NodeId, Long> heardAtMs = new HashMap<>();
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

    synchronized void onHeartbeat(NodeId node, long gapMs) {
        listeningMs += Math.clamp(gapMs, 0, STEP_MS_MAX);
        heardAtMs.put(node, listeningMs);
    }

    /** Returns a negative time during the grace period. */
    synchronized long silentMs(NodeId node) {
        return listeningMs - heardAtMs.getOrDefault(node, 0L) - GRACE_MS;
    }
}
