package io.cyxcloud.admin.migration;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationTotals;
import io.cyxcloud.jobs.migration.core.RunMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for migrations. A bucket keeps its name. A rate is in bytes per second, and 0 is no
 * limit.
 */
public final class MigrationApi {

    public record SourceRequest(RemoteStore source) {}

    public record SourceBuckets(List<String> buckets) {}

    /**
     * With {@code delete}, versions that the source lacks are deleted. With {@code readThrough},
     * clients can use the bucket at once.
     */
    public record StartRequest(
            RemoteStore source,
            String bucket,
            boolean delete,
            long rate,
            boolean readThrough,
            @Nullable RunMode mode) {
        public StartRequest {
            if (mode == RunMode.DRY_RUN
                    || (mode != null && mode != RunMode.COPY && (delete || readThrough))) {
                throw new IllegalArgumentException(
                        "mode: expected COPY, which is the default, or a verification without other options");
            }
            JobApi.checkRate(JobKind.MIGRATION, rate);
        }
    }

    /** With {@code printFindings}, the job's output has every finding as a line of JSON. */
    public record CheckRequest(
            RemoteStore source,
            String bucket,
            RunMode mode,
            boolean delete,
            long rate,
            boolean printFindings) {
        public CheckRequest {
            JobApi.checkRate(JobKind.MIGRATION, rate);
            if (mode == RunMode.COPY) {
                throw new IllegalArgumentException("mode: a check does not copy");
            }
        }
    }

    /** The complete counts, and the first notes and problems. */
    public record Summary(MigrationTotals totals, List<MigrationFinding> findings) {}

    /**
     * With {@code quick}, the bytes of objects are not compared. The bucket is detached if the
     * comparison finds no problems, or exactly {@code acceptedProblems}.
     */
    public record DetachRequest(
            String bucket, boolean quick, long acceptedProblems, boolean printFindings) {
        public DetachRequest {
            if (acceptedProblems < 0) {
                throw new IllegalArgumentException("acceptedProblems: must not be negative");
            }
        }
    }

    /** Whether the bucket was detached, and the comparison that decided it. */
    public record Detachment(boolean detached, Summary comparison) {}

    public static final Endpoint<SourceRequest, SourceBuckets> SOURCE_BUCKETS =
            Endpoint.post(
                    "listMigrationSource",
                    "/migrations/source-buckets",
                    "admin:StartMigration",
                    SourceRequest.class,
                    SourceBuckets.class,
                    "List the buckets of another store.");
    public static final Endpoint<StartRequest, JobApi.Job> START =
            Endpoint.post(
                    "startMigration",
                    "/migrations/start",
                    "admin:StartMigration",
                    StartRequest.class,
                    JobApi.Job.class,
                    "Start to copy the difference between a bucket of another store and the one here, which is created if necessary. Also needs cyx:ImportObject on its objects.");
    public static final Endpoint<CheckRequest, JobApi.Job> CHECK =
            Endpoint.post(
                    "checkMigration",
                    "/migrations/check",
                    "admin:StartMigration",
                    CheckRequest.class,
                    JobApi.Job.class,
                    "Start a dry run or a verification. The result has the totals and the first findings.");

    public static final Endpoint<DetachRequest, JobApi.Job> DETACH =
            Endpoint.post(
                    "detachMigration",
                    "/migrations/detach",
                    "admin:UpdateMigration",
                    DetachRequest.class,
                    JobApi.Job.class,
                    "Start to compare a bucket with its source again, and stop reading through unless that finds problems. The result says whether it was detached, and has the first findings.");

    private MigrationApi() {}
}
