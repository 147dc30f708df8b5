package io.cyxcloud.jobs.snapshot;

import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * A bucket's schedule. Intervals count from 1970 in UTC, and a snapshot is named after the start of
 * its interval, so a repeated step takes only one.
 *
 * @param keep the number of scheduled snapshots to keep; locked ones stay beyond it
 * @param lockMinutes how long each is locked; 0 for no lock
 */
public record SnapshotSchedule(long everyMinutes, int keep, long lockMinutes) {
    /** Starts the names of scheduled snapshots, and of no others. */
    public static final String PREFIX = "auto-";

    /** Leaves room for manual snapshots and forks. */
    private static final int KEEP_MAX = 400;

    private static final long MINUTES_MAX = 100L * 366 * 24 * 60;
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT).withZone(ZoneOffset.UTC);

    public SnapshotSchedule {
        if (everyMinutes < 1
                || everyMinutes > MINUTES_MAX
                || lockMinutes < 0
                || lockMinutes > MINUTES_MAX) {
            throw new IllegalArgumentException(
                    "the interval and the lock must be between a minute and 100 years");
        }
        if (keep < 1 || keep > KEEP_MAX || lockMinutes > everyMinutes * KEEP_MAX) {
            throw new IllegalArgumentException(
                    "a schedule keeps 1 to 400 snapshots, including the locked ones");
        }
    }

    /** Returns the parameters of a schedule's job. */
    public static SnapshotSchedule of(JobRow job) {
        return Json.parse(job.spec().parameters(), SnapshotSchedule.class);
    }

    /** Returns the name of the snapshot that is due at a time in Unix ms. */
    String nameAt(long nowMs) {
        return PREFIX
                + NAME.format(
                        Instant.ofEpochMilli(
                                nowMs - nowMs % TimeUnit.MINUTES.toMillis(everyMinutes)));
    }

    /**
     * Takes the snapshot that is due at a time in Unix ms, and deletes the expired ones.
     * Idempotent.
     */
    public void apply(Clones clones, BucketRow bucket, long nowMs) {
        String name = nameAt(nowMs);
        try {
            if (clones.findSnapshot(bucket.bucket(), name).isEmpty()) {
                long lockedUntilMs =
                        lockMinutes == 0 ? 0 : nowMs + TimeUnit.MINUTES.toMillis(lockMinutes);
                var _ = clones.snapshot(bucket.bucket(), name, lockedUntilMs);
            }
        } finally {
            retain(clones, bucket, nowMs); // The bucket may have reached its limit.
        }
    }

    private void retain(Clones clones, BucketRow row, long nowMs) {
        BucketId bucket = row.bucket();
        clones.of(bucket).reversed().stream()
                .filter(one -> one.id().isSnapshot() && one.name().startsWith(PREFIX))
                .skip(keep)
                .filter(one ->
                        one.lockedUntilMs() < nowMs
                                && !RestorePlan.needs(clones.metadata(), row.name(), one.id()))
                .forEach(one -> clones.drop(bucket, one.id()));
    }
}
