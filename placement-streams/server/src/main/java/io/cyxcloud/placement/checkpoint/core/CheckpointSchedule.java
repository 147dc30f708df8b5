package io.cyxcloud.placement.checkpoint.core;

import java.util.Optional;

/**
 * Decides when a checkpoint is due. Checkpoints stop once both kept ones are newer than the last
 * change, so an idle cluster writes none.
 *
 * @param intervalMs the time between checkpoints while the metadata changes
 * @param logBytesMax the size above which the log is truncated regardless of its retention
 */
public record CheckpointSchedule(long intervalMs, long logBytesMax) {
    /** Kafka checks a segment's age only on an append, and each roll syncs several files. */
    private static final long SEGMENT_MS_MIN = 1_000;

    /** Far more than a checkpoint adds to the log, so that one never causes the next. */
    private static final long IDLE_GROWTH_BYTES_MIN = 64L << 20;

    /** A store restores this many changelog records in a few seconds. */
    private static final long CHANGELOG_RECORDS_MIN = 1_000_000;

    private static final int WAITING_SEGMENTS_MAX = 16;
    private static final long ARCHIVE_WAIT_MS_MIN = 10 * 60_000;

    /** Why a checkpoint is due. */
    public enum Reason {
        /** The steps reach back neither to a checkpoint nor to the origin of the log. */
        NO_BASE,
        DAMAGED,
        LOG_GROWTH,
        CHANGELOG_GROWTH,
        AGE
    }

    /**
     * The times that the schedule depends on, in Unix ms.
     *
     * @param changedMs the last change that the leader did not cause; 0 if there was none
     * @param newestMs the newest verified checkpoint, or else the first step
     * @param olderMs the last erasure in the checkpoint before that; 0 if there is none
     */
    public record Times(long nowMs, long changedMs, long newestMs, long olderMs) {}

    /**
     * The growth since the newest checkpoint.
     *
     * @param rowCount the number of rows in that checkpoint
     */
    public record Growth(long logBytes, long changelogRecords, long rowCount) {}

    public CheckpointSchedule {
        if (intervalMs < 1 || logBytesMax < 1) {
            throw new IllegalArgumentException(
                    "interval " + intervalMs + " ms, size " + logBytesMax);
        }
    }

    /**
     * Creates the schedule for the {@code log.*} settings. A record can be truncated two
     * checkpoints after it was written, so there are at least two per retention window.
     */
    public static CheckpointSchedule of(long everyMs, long retentionMs, long logBytesMax) {
        return new CheckpointSchedule(Math.max(1, Math.min(everyMs, retentionMs / 2)), logBytesMax);
    }

    /** Returns the age at which a broker closes a segment. Only closed segments are deleted. */
    public long segmentMs() {
        return Math.max(SEGMENT_MS_MIN, intervalMs / 2);
    }

    /**
     * Returns how long a few records may wait for a larger archive file. In a quiet partition, each
     * holds a segment of its own meanwhile, and with it a file descriptor of every broker.
     */
    public long archiveWaitMs() {
        return Math.max(ARCHIVE_WAIT_MS_MIN, WAITING_SEGMENTS_MAX * segmentMs());
    }

    /**
     * Returns why a checkpoint is due; empty if none is.
     *
     * @param hasBase whether the steps continue a checkpoint or the origin of the log
     * @param damaged whether one of the two newest checkpoints is damaged
     */
    public Optional<Reason> due(boolean hasBase, boolean damaged, Times times, Growth growth) {
        // The log holds up to two intervals, and as much again in segments that are still open.
        long growthMax = logBytesMax / 4;
        if (times.changedMs < times.newestMs) {
            growthMax = Math.max(growthMax, IDLE_GROWTH_BYTES_MIN);
        }
        // A time in the future came from a wrong clock, and must not suspend checkpoints.
        long olderMs = times.olderMs > times.nowMs ? 0 : times.olderMs;
        boolean holdsChange = times.changedMs > 0 && times.changedMs + segmentMs() >= olderMs;
        if (!hasBase) {
            return Optional.of(Reason.NO_BASE);
        } else if (damaged) {
            return Optional.of(Reason.DAMAGED);
        } else if (growth.logBytes >= growthMax) {
            return Optional.of(Reason.LOG_GROWTH);
        } else if (growth.changelogRecords >= Math.max(CHANGELOG_RECORDS_MIN, growth.rowCount)) {
            return Optional.of(Reason.CHANGELOG_GROWTH);
        } else if (holdsChange && Math.abs(times.nowMs - times.newestMs) >= intervalMs) {
            return Optional.of(Reason.AGE);
        }
        return Optional.empty();
    }
}
