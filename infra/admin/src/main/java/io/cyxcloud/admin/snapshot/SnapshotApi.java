package io.cyxcloud.admin.snapshot;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.history.Points;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.jobs.snapshot.SnapshotSchedule;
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

    public record Snapshots(List<Entry> entries, @Nullable SnapshotSchedule schedule) {}

    /** Without a schedule, the existing one is removed, and its snapshots stay. */
    public record ScheduleRequest(String bucket, @Nullable SnapshotSchedule schedule)
            implements ForBucket {}

    /** The warning is that of the removed schedule's job; see {@link JobApi.Job}. */
    public record Scheduled(@Nullable String warning) {}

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
                            "Protect a snapshot from deletion and purge until a time. This cannot be undone.")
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
                            Points.LIST_SNAPSHOTS,
                            SnapshotsRequest.class,
                            Snapshots.class,
                            "List a bucket's snapshots and forks, with its schedule.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<ScheduleRequest, Scheduled> SCHEDULE =
            Endpoint.post(
                            "scheduleSnapshots",
                            "/snapshots/schedule",
                            "admin:CreateSnapshot",
                            ScheduleRequest.class,
                            Scheduled.class,
                            "Set or remove a bucket's schedule. Also needs admin:DeleteSnapshot, and admin:LockSnapshot for a lock.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<ForkRequest, Created> FORK =
            Endpoint.post(
                            "forkBucket",
                            "/buckets/fork",
                            "admin:ForkBucket",
                            ForkRequest.class,
                            Created.class,
                            "Create a writable bucket that shares another's objects. Needs the action on both names, and permission to list the source, read all of its keys and write all of the fork's.")
                    .with(Endpoint.Access.RESOURCE);

    private SnapshotApi() {}
}
