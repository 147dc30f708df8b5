package io.cyxcloud.simulator;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import java.util.Arrays;

/** The true state of a simulated node, regardless of how the cluster sees it. Not thread-safe. */
final class SimNode {
    static final long CAPACITY_BYTES = 100L << 40;
    private static final int PORT = 7_000;

    /** The factor by which a slow node's operations take longer. */
    private static final int SLOW_FACTOR = 10;

    final int number;
    final DiskId id;
    final DiskLocation location;
    final DiskEndpoint endpoint;

    /** Indexed by disk; {@link Long#MAX_VALUE} if the disk was never lost. */
    private final long[] diskLostMs;

    private final boolean[] diskEmpty;
    private int outages;
    private int cutOffs;
    private int slowdowns;
    private long silentSinceMs = Long.MAX_VALUE;
    private long lastSilentSinceMs = Long.MAX_VALUE;
    private long reconnectedMs;
    private long startedMs;
    private long lostMs = Long.MAX_VALUE;

    SimNode(int number, DiskLocation location, int disks, long startedMs) {
        this.number = number;
        this.id = new DiskId("n%05d".formatted(number));
        this.location = location;
        this.endpoint = new DiskEndpoint("node" + number, PORT);
        this.diskLostMs = new long[disks];
        this.diskEmpty = new boolean[disks];
        Arrays.fill(diskLostMs, Long.MAX_VALUE);
        this.startedMs = startedMs;
    }

    /** Returns whether peers can reach the node. */
    boolean isUp() {
        return outages == 0 && !isLost();
    }

    /** Returns whether the node can reach the log. */
    boolean reachesLog() {
        return isUp() && cutOffs == 0;
    }

    boolean isLost() {
        return lostMs != Long.MAX_VALUE;
    }

    /** Returns when the node was lost permanently, or {@link Long#MAX_VALUE} if it was not. */
    long lostMs() {
        return lostMs;
    }

    /**
     * Returns when the node stopped reaching the log, or {@link Long#MAX_VALUE} if it reaches it.
     */
    long silentSinceMs() {
        return silentSinceMs;
    }

    /**
     * Returns the start of the current silence, or of one that ended within the window. Otherwise
     * returns {@link Long#MAX_VALUE}.
     */
    long recentSilenceStartMs(long nowMs, long windowMs) {
        boolean isPast = silentSinceMs == Long.MAX_VALUE && nowMs - reconnectedMs > windowMs;
        return isPast ? Long.MAX_VALUE : lastSilentSinceMs;
    }

    long startedMs() {
        return startedMs;
    }

    /** Returns whether a disk is awaiting replacement. */
    boolean isDegraded() {
        for (boolean empty : diskEmpty) {
            if (empty) {
                return true;
            }
        }
        return false;
    }

    int slowFactor() {
        return slowdowns > 0 ? SLOW_FACTOR : 1;
    }

    /** Returns the disk that holds this node's shard of a chunk. */
    int diskOf(int chunk) {
        return (chunk ^ number) % diskLostMs.length;
    }

    int disks() {
        return diskLostMs.length;
    }

    /** Returns when the disk was last lost. */
    long diskLostMs(int disk) {
        return diskLostMs[disk];
    }

    void loseDisk(int disk, long nowMs) {
        diskLostMs[disk] = nowMs;
        diskEmpty[disk] = true;
    }

    void replaceDisk(int disk) {
        diskEmpty[disk] = false;
    }

    void lose(long nowMs) {
        lostMs = nowMs;
        updateSilence(nowMs);
    }

    void outage(boolean begins, long nowMs) {
        outages += begins ? 1 : -1;
        if (!begins && outages == 0) {
            startedMs = nowMs;
        }
        updateSilence(nowMs);
    }

    void cutOff(boolean begins, long nowMs) {
        cutOffs += begins ? 1 : -1;
        updateSilence(nowMs);
    }

    void slowdown(boolean begins) {
        slowdowns += begins ? 1 : -1;
    }

    private void updateSilence(long nowMs) {
        if (reachesLog()) {
            reconnectedMs = nowMs;
            silentSinceMs = Long.MAX_VALUE;
        } else if (silentSinceMs == Long.MAX_VALUE) {
            silentSinceMs = nowMs;
            lastSilentSinceMs = nowMs;
        }
    }
}
