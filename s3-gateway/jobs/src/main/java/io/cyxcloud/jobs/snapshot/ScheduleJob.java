package io.cyxcloud.jobs.snapshot;

import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.jobs.engine.JobRun;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobWork;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Applies a bucket's snapshot schedule once a minute. */
public final class ScheduleJob implements JobWork {
    private static final long MINUTE_MS = 60_000;

    /** The number of intervals that have had their snapshot, and the name of the last. */
    public record Position(long count, String latest) implements JobWork.Cursor {
        @Override
        public String summary() {
            return latest.isEmpty() ? "" : "the latest snapshot is " + latest;
        }
    }

    private final JobRun run;
    private final InstantSource clock;
    private volatile Position at;

    public ScheduleJob(JobRun run, InstantSource clock) {
        this.run = run;
        this.clock = clock;
        this.at = position(run.job());
    }

    /** Returns whether a snapshot is due at a time in Unix ms. */
    public static boolean hasWork(JobRow job, long nowMs) {
        return !position(job).latest().equals(SnapshotSchedule.of(job).nameAt(nowMs));
    }

    private static Position position(JobRow job) {
        return JobStore.cursor(job, Position.class).orElse(new Position(0, ""));
    }

    @Override
    public Optional<Duration> step() {
        BucketRow bucket = run.bucket();
        Metadata metadata = run.metadata();
        Migration.requireDetached(metadata, bucket.name());
        SnapshotSchedule schedule = SnapshotSchedule.of(run.job());
        long nowMs = clock.millis();
        schedule.apply(new Clones(metadata), bucket, nowMs);
        if (!at.latest().equals(schedule.nameAt(nowMs))) {
            at = new Position(at.count() + 1, schedule.nameAt(nowMs));
        }
        return Optional.of(Duration.ofMillis(MINUTE_MS - nowMs % MINUTE_MS));
    }

    @Override
    public Position cursor() {
        return at;
    }
}
