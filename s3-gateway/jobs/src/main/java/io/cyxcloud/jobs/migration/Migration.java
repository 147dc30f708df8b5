package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobLease;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.Optional;
import java.util.UUID;

/** A bucket's latest migration: a view of its job. */
public record Migration(JobRow job) {
    /** The job's parameters. With {@code deletes}, versions that the source lacks are deleted. */
    public record Plan(String endpoint, RunMode mode, boolean deletes) {}

    /** Returns a bucket's migration if the bucket reads through to its source. */
    public static Optional<Migration> attached(Metadata metadata, String bucket) {
        return metadata.job(JobKind.MIGRATION.id(bucket))
                .map(Migration::new)
                .filter(Migration::readsThrough);
    }

    /** Throws {@link OperatorException} if some of the bucket's objects may be only at a source. */
    public static void requireDetached(Metadata metadata, String bucket) {
        if (attached(metadata, bucket).isPresent()) {
            throw new OperatorException(
                    "%s reads through to the source of its migration; run 'cyxcloud migrate detach' first"
                            .formatted(bucket));
        }
    }

    /**
     * Removes a bucket's claims if its latest job is a cancelled read-through. It is safe to
     * repeat, and must precede whatever replaces or relies on that job.
     */
    public static void releaseCancelledClaims(Metadata metadata, String bucket) {
        while (true) {
            JobRow job = metadata.job(JobKind.MIGRATION.id(bucket)).orElse(null);
            if (job == null
                    || job.state() != JobState.CANCELLED
                    || !job.spec().keepsSecret()
                    || new Migration(job).readsThrough()
                    || !hasClaims(metadata, job.spec().bucket())) {
                return;
            }
            metadata.releaseClaims(
                    new ReleaseClaims(
                            new CommandId(UUID.randomUUID()),
                            job.spec().bucket(),
                            job.lease().epoch()));
        }
    }

    /**
     * Returns a job that replaces none. An undeleted bucket keeps the claims of the job that ended
     * with it, and only a later epoch can release them. No count of takeovers reaches a Unix time.
     */
    public static JobRow first(Metadata metadata, JobRow job, long nowMs) {
        return hasClaims(metadata, job.spec().bucket())
                ? job.withLease(new JobLease(job.lease().owner(), nowMs, job.lease().renewedMs()))
                : job;
    }

    static boolean hasClaims(Metadata metadata, BucketId bucket) {
        return !metadata.claims(new ListQuery(bucket, "", "", "", 1)).entries().isEmpty();
    }

    public Plan plan() {
        return Json.parse(job.spec().parameters(), Plan.class);
    }

    public MigrationProgress progress() {
        return JobStore.cursor(job, MigrationJob.Position.class)
                .map(MigrationJob.Position::progress)
                .orElse(MigrationProgress.START);
    }

    /** Returns whether gateways serve the keys that no client has changed from the source. */
    public boolean readsThrough() {
        return job.spec().keepsSecret() && !job.secret().isEmpty();
    }

    /** Returns whether every key and setting was copied. */
    public boolean hasCopiedAll() {
        return job.state() == JobState.FINISHED && progress().totals().problems() == 0;
    }

    /** Ends the read-through, and the job. */
    public JobRow detached(JobState last) {
        return job.withSecret("").withState(last);
    }
}
