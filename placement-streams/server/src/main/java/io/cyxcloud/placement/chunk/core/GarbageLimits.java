package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.StreamManifest;

/**
 * The timing of garbage collection. All values are in ms of the object partitions' log time.
 *
 * @param historyWindowMs the history window: the time from a stream's release to the deletion of
 *     its shards
 * @param unplacedMs the time from a shard's acknowledgement to its deletion if its stream is never
 *     placed; must exceed the longest lease of a writer
 * @param checkAfterMs the time from a placement to the check that the stream is committed and
 *     durable; must exceed the longest push, or in-flight shards are rebuilt
 * @param watermarkIntervalMs how often an object partition emits its watermark
 * @param resendAfterMs the initial backoff before unconfirmed delete commands are resent; doubles
 *     with each attempt, up to a day
 * @param tombstoneRetentionMs how long the row of a fully deleted stream is kept, so that late
 *     shards are deleted too
 */
public record GarbageLimits(
        long historyWindowMs,
        long unplacedMs,
        long checkAfterMs,
        long watermarkIntervalMs,
        long resendAfterMs,
        long tombstoneRetentionMs) {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    /** Deletes are resent daily to a disk that never returns, and immediately to one that does. */
    private static final long RESEND_MS_MAX = 24 * HOUR;

    private static final long RELOCATION_GRACE_MS_MAX = 15 * MINUTE;

    /** One week of history, as designed, and one day of margin over the longest lease. */
    public static final GarbageLimits DEFAULT =
            of(7 * 24 * HOUR, StreamManifest.LEASE_MS_MAX + 24 * HOUR);

    public GarbageLimits {
        if (historyWindowMs < 0
                || unplacedMs < 1
                || checkAfterMs < 1
                || watermarkIntervalMs < 1
                || resendAfterMs < 1
                || tombstoneRetentionMs < 1) {
            throw new IllegalArgumentException("expected positive times: " + this);
        }
    }

    /**
     * Derives the other limits from the history window, so that tests with a short window do not
     * wait for hours.
     */
    public static GarbageLimits of(long historyWindowMs, long unplacedMs) {
        return new GarbageLimits(
                historyWindowMs,
                unplacedMs,
                Math.clamp(historyWindowMs, SECOND, 10 * MINUTE),
                Math.clamp(historyWindowMs / 100, SECOND / 2, 5 * MINUTE),
                Math.clamp(historyWindowMs / 10, 5 * SECOND, HOUR),
                Math.clamp(historyWindowMs, MINUTE, 24 * HOUR));
    }

    public static GarbageLimits of(FoldSettings settings) {
        return of(settings.historyWindowMs(), settings.unplacedRetentionMs());
    }

    public FoldSettings settings() {
        return new FoldSettings(historyWindowMs, unplacedMs);
    }

    /**
     * Returns the shortest time for which a pack outlives a relocation, in ms. It lets reads
     * finish, watermarks verify the release, and continuous log exports include the command.
     */
    long relocationGraceMs() {
        return Math.min(historyWindowMs, RELOCATION_GRACE_MS_MAX);
    }

    /**
     * Returns the backoff between one round of delete commands and the next.
     *
     * @param deleteAttempts the number of consecutive earlier rounds
     */
    long resendAfterMs(int deleteAttempts) {
        int doublings = Math.min(deleteAttempts, 30); // one second doubled 30 times is 34 years
        return Math.max(resendAfterMs, Math.min(RESEND_MS_MAX, resendAfterMs << doublings));
    }
}
