package io.cyxcloud.server.admin.migration;

import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.migration.core.MigrationFinding;
import io.cyxcloud.server.migration.core.MigrationTotals;
import io.cyxcloud.server.migration.core.RunMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for migrations. A bucket keeps its name. A rate is in bytes per second, and 0 is no
 * limit.
 */
public final class MigrationApi {
    /** Below this, a connection could be idle for so long that a server closes it. */
    private static final long RATE_MIN = 256 << 10;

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
            checkRate(rate);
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
            checkRate(rate);
            if (mode == RunMode.COPY) {
                throw new IllegalArgumentException("mode: a check does not copy");
            }
        }
    }

    /** The complete counts, and the first notes and problems. */
    public record Summary(MigrationTotals totals, List<MigrationFinding> findings) {}

    /** An absent field keeps its value. The state is RUNNING, PAUSED or CANCELLED. */
    public record UpdateRequest(String bucket, @Nullable JobState state, @Nullable Long rate) {
        public UpdateRequest {
            checkRate(rate == null ? 0 : rate);
            if (state == JobState.FINISHED || state == JobState.FAILED) {
                throw new IllegalArgumentException("state: expected RUNNING, PAUSED or CANCELLED");
            }
        }
    }

    /**
     * A migration is {@code active} while a console works on it. The message says why it failed or
     * waits.
     */
    public record Status(
            String bucket,
            String endpoint,
            JobState state,
            boolean active,
            String message,
            long rate,
            long updatedMs,
            Summary summary,
            boolean readThrough,
            RunMode mode) {}

    public record ShowRequest(String bucket) {}

    public record PageRequest(@Nullable String after) {}

    public record StatusPage(List<Status> migrations, @Nullable String next) {}

    public static final Endpoint<SourceRequest, SourceBuckets> SOURCE_BUCKETS =
            Endpoint.post(
                    "listMigrationSource",
                    "/migrations/source-buckets",
                    "admin:StartMigration",
                    SourceRequest.class,
                    SourceBuckets.class,
                    "List the buckets of another store.");
    public static final Endpoint<StartRequest, Status> START =
            Endpoint.post(
                    "startMigration",
                    "/migrations/start",
                    "admin:StartMigration",
                    StartRequest.class,
                    Status.class,
                    "Start to copy the difference between a bucket of another store and the one here, which is created if necessary. Also needs cyx:ImportObject on its objects.");
    public static final Endpoint<CheckRequest, JobApi.Job> CHECK =
            Endpoint.post(
                    "checkMigration",
                    "/migrations/check",
                    "admin:StartMigration",
                    CheckRequest.class,
                    JobApi.Job.class,
                    "Start a dry run or a verification. The result has the totals and the first findings.");
    public static final Endpoint<UpdateRequest, Status> UPDATE =
            Endpoint.post(
                    "updateMigration",
                    "/migrations/update",
                    "admin:UpdateMigration",
                    UpdateRequest.class,
                    Status.class,
                    "Pause, resume, cancel or throttle a migration.");
    public static final Endpoint<ShowRequest, Status> DETACH =
            Endpoint.post(
                    "detachMigration",
                    "/migrations/detach",
                    "admin:UpdateMigration",
                    ShowRequest.class,
                    Status.class,
                    "Stop reading through to the source. The migration must have finished without problems.");
    public static final Endpoint<ShowRequest, Status> GET =
            Endpoint.get(
                    "getMigration",
                    "/migrations/show",
                    "admin:ListMigrations",
                    ShowRequest.class,
                    Status.class,
                    "Return a bucket's latest migration.");
    public static final Endpoint<PageRequest, StatusPage> LIST =
            Endpoint.get(
                    "listMigrations",
                    "/migrations",
                    "admin:ListMigrations",
                    PageRequest.class,
                    StatusPage.class,
                    "List a page of the buckets' latest migrations.");

    private MigrationApi() {}

    /** Throws {@link AdminException} if a rate limit is too low. */
    public static void checkRate(long rate) {
        if (rate != 0 && rate < RATE_MIN) {
            throw AdminException.invalid(
                    "the rate must be at least 256KiB per second, or 0 for no limit");
        }
    }
}
