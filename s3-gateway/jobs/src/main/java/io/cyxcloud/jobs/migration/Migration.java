package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.Optional;
import java.util.function.Predicate;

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

    /** Returns a test for the keys that clients have changed during a read-through. */
    public static Predicate<String> claims(Metadata metadata, String bucket) {
        BucketRow row = metadata.bucket(bucket).orElse(null);
        return row == null
                        || (attached(metadata, bucket).isEmpty()
                                && metadata.claims(new ListQuery(row.bucket(), "", "", "", 1))
                                        .entries()
                                        .isEmpty())
                ? _ -> false
                : key -> metadata.isClaimed(row.bucket(), key);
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
