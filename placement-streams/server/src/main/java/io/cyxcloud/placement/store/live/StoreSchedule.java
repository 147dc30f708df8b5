package io.cyxcloud.placement.store.live;

import java.time.Duration;

/**
 * Decides when one open store takes a snapshot or is compacted. A store that does not change does
 * neither. Times are Unix ms, and a clock that was set back counts as time passed. Not thread-safe.
 */
final class StoreSchedule {
    /**
     * The tail that a restart restores: about 10,000 small records. A store flushes its write
     * buffer about as often anyway, so the snapshot adds little more than hard links.
     */
    static final long SNAPSHOT_GROWTH_BYTES = 4L << 20;

    /** A snapshot links every file, so a store of over 4 GiB takes fewer. */
    private static final long SIZE_PER_GROWTH = 1_024;

    private static final long TAIL_BYTES_MAX = 64L << 20;

    /** Limits the rate of snapshots while a long changelog is restored. */
    private static final long SNAPSHOT_INTERVAL_MS_MIN = 2_000;

    private static final long SNAPSHOT_AGE_MS_MAX = 300_000;

    /** A store spends at most a tenth of its time in compactions. */
    private static final long COMPACTION_PAUSE_FACTOR = 10;

    private static final long COMPACTION_PAUSE_MS_MIN = 5_000;
    private static final long COMPACTION_PAUSE_MS_MAX = 3_600_000;

    /**
     * After a burst of writes, most of a store can be inline bodies that the packer has moved
     * since. RocksDB would keep them until the next burst.
     */
    static final long BURST_BYTES_MIN = 64L << 20;

    static final long QUIET_MS = 30_000;
    private static final long QUIET_GROWTH_BYTES_MAX = 1L << 20;

    /** A time, and the store's {@link OpenStore#growthBytes} then. */
    private record Mark(long timeMs, long growthBytes) {
        long ageMs(long nowMs) {
            return Math.abs(nowMs - timeMs);
        }
    }

    private final long retentionMs;
    private Mark snapshot;
    private Mark compaction;
    private Mark busy;
    private long compactionPauseMs;

    /**
     * Creates the schedule of a store that has just opened.
     *
     * @param retention how long a deleted row may stay on disk
     */
    StoreSchedule(Duration retention, long nowMs) {
        retentionMs = retention.toMillis();
        snapshot = new Mark(nowMs, 0);
        compaction = snapshot;
        busy = snapshot;
        compactionPauseMs = COMPACTION_PAUSE_MS_MIN;
    }

    /** Decides for a store that has changed since its snapshot. */
    boolean isSnapshotDue(long nowMs, long growthBytes, long sizeBytes) {
        long growthMax =
                Math.clamp(sizeBytes / SIZE_PER_GROWTH, SNAPSHOT_GROWTH_BYTES, TAIL_BYTES_MAX);
        long ageMs = snapshot.ageMs(nowMs);
        // A snapshot that is older than the retention may be behind the start of the changelog.
        return ageMs >= SNAPSHOT_INTERVAL_MS_MIN
                && (growthBytes - snapshot.growthBytes >= growthMax
                        || ageMs >= Math.min(SNAPSHOT_AGE_MS_MAX, retentionMs / 4));
    }

    /**
     * Decides for a store that has changed since its last compaction.
     *
     * @param compactedMs when that compaction began, which may be before the store opened
     */
    boolean isCompactionDue(long nowMs, long growthBytes, long sizeBytes, long compactedMs) {
        if (growthBytes - busy.growthBytes > QUIET_GROWTH_BYTES_MAX) {
            busy = new Mark(nowMs, growthBytes);
        }
        boolean isAfterBurst =
                busy.ageMs(nowMs) >= QUIET_MS
                        && growthBytes - compaction.growthBytes
                                >= Math.max(BURST_BYTES_MIN, sizeBytes / 2);
        return compaction.ageMs(nowMs) >= compactionPauseMs
                && (isAfterBurst || Math.abs(nowMs - compactedMs) >= retentionMs / 2);
    }

    /** Records an attempt, whether or not it succeeded. */
    void onSnapshot(long nowMs, long growthBytes) {
        snapshot = new Mark(nowMs, growthBytes);
    }

    /**
     * Records an attempt.
     *
     * @param isDone whether it succeeded, which includes a snapshot
     */
    void onCompaction(long startedMs, long endedMs, long growthBytes, boolean isDone) {
        compaction = new Mark(startedMs, growthBytes);
        if (isDone) {
            snapshot = compaction;
        }
        compactionPauseMs =
                Math.clamp(
                        COMPACTION_PAUSE_FACTOR * (endedMs - startedMs),
                        COMPACTION_PAUSE_MS_MIN,
                        COMPACTION_PAUSE_MS_MAX);
    }
}
