package io.cyxcloud.server.admin.snapshot;

import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.history.HistoryApi;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.snapshot.SnapshotRestore;
import io.cyxcloud.server.snapshot.SnapshotSchedule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints for snapshots and forks. Times are Unix ms. */
public final class SnapshotApi {
    /** A request that is authorized on its bucket. */
    public interface ForBucket {
        String bucket();
    }

    /** A lock cannot be shortened or removed. 0 is no lock. */
    public record SnapshotRequest(String bucket, String name, long lockedUntilMs)
            implements ForBucket {}

    public record SnapshotName(String bucket, String name) implements ForBucket {}

    /** The bucket name under which S3 clients find a snapshot or a fork. */
    public record Created(String alias) {}

    /**
     * With {@code quick}, the exclusive space is not computed. That takes a scan of the changed
     * keys.
     */
    public record SnapshotsRequest(String bucket, boolean quick) implements ForBucket {}

    /**
     * A snapshot or fork. The exclusive bytes are those of the source's former objects that only it
     * has.
     */
    public record Entry(
            String name,
            boolean fork,
            String alias,
            long createdMs,
            long lockedUntilMs,
            long objects,
            long sizeBytes,
            @Nullable Long exclusiveBytes) {}

    public record Snapshots(
            List<Entry> entries, @Nullable SnapshotSchedule schedule, @Nullable Rollback restore) {}

    /** Without a schedule, the existing one is removed, and its snapshots stay. */
    public record ScheduleRequest(String bucket, @Nullable SnapshotSchedule schedule)
            implements ForBucket {}

    /** Compares a snapshot with another one, or with the bucket if {@code to} is absent. */
    public record CompareRequest(
            String bucket,
            String name,
            @Nullable String to,
            @Nullable String prefix,
            @Nullable String after)
            implements ForBucket {}

    /** With {@code printSteps}, the job's output has every change as a line of JSON. */
    public record PreviewRequest(
            String bucket, String name, @Nullable String prefix, boolean printSteps)
            implements ForBucket {}

    /** The rate is in changed keys per second, and 0 is no limit. */
    public record RollbackRequest(String bucket, String name, @Nullable String prefix, int rate)
            implements ForBucket {
        public RollbackRequest {
            checkRate(rate);
        }
    }

    /** An absent field keeps its value. The state is RUNNING, PAUSED or CANCELLED. */
    public record RollbackUpdate(String bucket, @Nullable JobState state, @Nullable Integer rate)
            implements ForBucket {
        public RollbackUpdate {
            checkRate(rate == null ? 0 : rate);
            if (state == JobState.FINISHED || state == JobState.FAILED) {
                throw new IllegalArgumentException("state: expected RUNNING, PAUSED or CANCELLED");
            }
        }
    }

    /** A bucket's latest restore, with counts of keys and the first problems. */
    public record Rollback(
            String name,
            JobState state,
            int rate,
            long scanned,
            long changed,
            long skipped,
            List<String> problems) {
        static Rollback of(SnapshotRestore job) {
            SnapshotRestore.Reached at = job.reached();
            return new Rollback(
                    job.plan().snapshot(),
                    job.state(),
                    job.rate(),
                    at.scanned(),
                    at.changed(),
                    at.skipped(),
                    at.problems());
        }
    }

    /** Forks a snapshot, or the bucket as it is now. */
    public record ForkRequest(String bucket, @Nullable String snapshot, String fork)
            implements ForBucket {}

    public static final Endpoint<SnapshotRequest, Created> CREATE =
            Endpoint.post(
                            "createSnapshot",
                            "/snapshots/create",
                            "admin:CreateSnapshot",
                            SnapshotRequest.class,
                            Created.class,
                            "Take a snapshot of a bucket. A lock also needs admin:LockSnapshot.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<SnapshotRequest, None> LOCK =
            Endpoint.post(
                            "lockSnapshot",
                            "/snapshots/lock",
                            "admin:LockSnapshot",
                            SnapshotRequest.class,
                            None.class,
                            "Protect a snapshot from deletion and erasure until a time. This cannot be undone.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<SnapshotName, None> DELETE =
            Endpoint.post(
                            "deleteSnapshot",
                            "/snapshots/delete",
                            "admin:DeleteSnapshot",
                            SnapshotName.class,
                            None.class,
                            "Delete a snapshot. Its forks are not affected.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<SnapshotsRequest, Snapshots> LIST =
            Endpoint.get(
                            "listSnapshots",
                            "/snapshots",
                            "admin:ListSnapshots",
                            SnapshotsRequest.class,
                            Snapshots.class,
                            "List a bucket's snapshots and forks, with its schedule and its latest restore.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<ScheduleRequest, None> SCHEDULE =
            Endpoint.post(
                            "scheduleSnapshots",
                            "/snapshots/schedule",
                            "admin:CreateSnapshot",
                            ScheduleRequest.class,
                            None.class,
                            "Set or remove a bucket's schedule. Also needs admin:DeleteSnapshot, and admin:LockSnapshot for a lock.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<CompareRequest, HistoryApi.Diff> DIFF =
            Endpoint.get(
                            "compareSnapshots",
                            "/snapshots/diff",
                            "admin:ListSnapshots",
                            CompareRequest.class,
                            HistoryApi.Diff.class,
                            "Return a page of the keys that differ. Also needs the permissions of an as-of listing.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<PreviewRequest, JobApi.Job> PREVIEW =
            Endpoint.post(
                            "previewSnapshotRestore",
                            "/snapshots/preview",
                            "admin:RestoreSnapshot",
                            PreviewRequest.class,
                            JobApi.Job.class,
                            "Start to list the changes that a restore would make.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<RollbackRequest, Rollback> RESTORE =
            Endpoint.post(
                            "restoreSnapshot",
                            "/snapshots/restore",
                            "admin:RestoreSnapshot",
                            RollbackRequest.class,
                            Rollback.class,
                            "Start a restore. Also needs permission to list, write and delete the prefix. Restrictions on single keys do not apply.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<RollbackUpdate, Rollback> UPDATE =
            Endpoint.post(
                            "updateSnapshotRestore",
                            "/snapshots/restore/update",
                            "admin:RestoreSnapshot",
                            RollbackUpdate.class,
                            Rollback.class,
                            "Pause, resume, cancel or throttle a restore.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<ForkRequest, Created> FORK =
            Endpoint.post(
                            "forkBucket",
                            "/buckets/fork",
                            "admin:ForkBucket",
                            ForkRequest.class,
                            Created.class,
                            "Create a writable bucket that shares another's objects. Needs the action on both names, and permission to list and read the source. Restrictions on single keys do not apply to the fork.")
                    .with(Endpoint.Access.RESOURCE);

    private SnapshotApi() {}

    private static void checkRate(int rate) {
        if (rate < 0) {
            throw AdminException.invalid("the rate must not be negative");
        }
    }
}
