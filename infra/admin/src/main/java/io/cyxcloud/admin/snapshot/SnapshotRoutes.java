package io.cyxcloud.admin.snapshot;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.BucketRoutes;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.history.HistoryRoutes;
import io.cyxcloud.admin.history.Points;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.snapshot.RestorePlan;
import io.cyxcloud.jobs.snapshot.SnapshotSchedule;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Implements the endpoints for snapshots and forks. */
public final class SnapshotRoutes {
    private static final Duration LOCK_MAX = Duration.ofDays(36_525);

    private final AdminCluster cluster;

    private SnapshotRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        SnapshotRoutes routes = new SnapshotRoutes(cluster);
        return List.of(
                route(SnapshotApi.CREATE, routes::create),
                route(SnapshotApi.LOCK, routes::lock),
                route(SnapshotApi.SCHEDULE, routes::schedule),
                route(SnapshotApi.FORK, routes::fork),
                route(SnapshotApi.DELETE, (_, request) -> routes.delete(request)),
                route(SnapshotApi.LIST, (_, request) -> routes.list(request)));
    }

    private static <Q extends Record & SnapshotApi.ForBucket, R> Route<Q, R> route(
            Endpoint<Q, R> endpoint, Route.Handler<Q, R> handler) {
        return new Route<>(endpoint, request -> PolicyRequest.arn(request.bucket()), handler);
    }

    private SnapshotApi.Created create(Caller caller, SnapshotApi.SnapshotRequest request)
            throws IOException, InterruptedException {
        SnapshotAlias.checkName(request.name());
        if (request.name().startsWith(SnapshotSchedule.PREFIX)) {
            throw AdminException.invalid("names that start with auto- are for scheduled snapshots");
        }
        if (Points.isUnixMs(request.name())) {
            throw AdminException.invalid(
                    "a name of 13 digits would be taken for a time; add a letter");
        }
        if (request.lockedUntilMs() != 0) {
            checkLock(caller, request);
        }
        BucketId bucket = detached(request.bucket()).bucket();
        var _ = clones().snapshot(bucket, request.name(), request.lockedUntilMs());
        collector().releaseAttempts(bucket, request.name());
        return new SnapshotApi.Created(
                new SnapshotAlias(request.bucket(), request.name()).toString());
    }

    private None lock(Caller caller, SnapshotApi.SnapshotRequest request)
            throws IOException, InterruptedException {
        checkLock(caller, request);
        Clone snapshot = snapshot(request.bucket(), request.name());
        clones().lock(snapshot.source(), snapshot.id(), request.lockedUntilMs());
        return None.VALUE;
    }

    private static void checkLock(Caller caller, SnapshotApi.SnapshotRequest request) {
        caller.require(SnapshotApi.LOCK.action(), PolicyRequest.arn(request.bucket()));
        long nowMs = System.currentTimeMillis();
        if (request.lockedUntilMs() <= nowMs
                || request.lockedUntilMs() > nowMs + LOCK_MAX.toMillis()) {
            throw AdminException.invalid("a lock must end in the future, within 100 years");
        }
    }

    private None delete(SnapshotApi.SnapshotName request) throws IOException, InterruptedException {
        Clone snapshot = snapshot(request.bucket(), request.name());
        if (RestorePlan.needs(cluster.metadata(), request.bucket(), snapshot.id())) {
            throw AdminException.conflict("the snapshot is being restored; cancel that first");
        }
        clones().drop(snapshot.source(), snapshot.id());
        collector().release(snapshot);
        return None.VALUE;
    }

    private SnapshotApi.Snapshots list(SnapshotApi.SnapshotsRequest request)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        BucketId bucket = BucketRoutes.require(metadata, request.bucket()).bucket();
        List<Clone> found = clones().of(bucket);
        Map<BucketId, StoredSize> sizes = clones().sizes(bucket);
        Map<BucketId, Long> exclusive = request.quick() ? null : clones().exclusiveBytes(bucket);
        List<SnapshotApi.Entry> entries = new ArrayList<>();
        for (Clone one : found) {
            boolean fork = !one.id().isSnapshot();
            StoredSize size = sizes.getOrDefault(one.id(), StoredSize.NONE);
            if (!fork || clones().hasBucket(one)) {
                entries.add(
                        new SnapshotApi.Entry(
                                one.name(),
                                fork,
                                fork
                                        ? one.name()
                                        : new SnapshotAlias(request.bucket(), one.name())
                                                .toString(),
                                one.createdMs(),
                                one.lockedUntilMs(),
                                size.objectCount(),
                                size.sizeBytes(),
                                exclusive == null ? null : exclusive.getOrDefault(one.id(), 0L)));
            }
        }
        return new SnapshotApi.Snapshots(
                entries,
                metadata.job(JobKind.SCHEDULE.id(request.bucket()))
                        .map(SnapshotSchedule::of)
                        .orElse(null));
    }

    private SnapshotApi.Scheduled schedule(Caller caller, SnapshotApi.ScheduleRequest request)
            throws IOException, InterruptedException {
        String arn = PolicyRequest.arn(request.bucket());
        caller.require(SnapshotApi.DELETE.action(), arn);
        SnapshotSchedule schedule = request.schedule();
        if (schedule == null) {
            BucketRow bucket = BucketRoutes.require(cluster.metadata(), request.bucket());
            String id = JobKind.SCHEDULE.id(bucket.name());
            return new SnapshotApi.Scheduled(
                    JobRoutes.remove(cluster.metadata(), cluster.jobSignal(), id)
                            .map(JobApi.Job::warning)
                            .orElse(null));
        }
        if (schedule.lockMinutes() > 0) {
            caller.require(SnapshotApi.LOCK.action(), arn);
        }
        JobRow job =
                JobRoutes.create(
                        caller,
                        JobKind.SCHEDULE,
                        detached(request.bucket()),
                        "Take snapshots of " + request.bucket(),
                        schedule,
                        false);
        var _ = JobRoutes.start(cluster, job);
        return new SnapshotApi.Scheduled(null);
    }

    private SnapshotApi.Created fork(Caller caller, SnapshotApi.ForkRequest request)
            throws IOException, InterruptedException {
        ObjectNames.checkBucket(request.fork());
        caller.require(SnapshotApi.FORK.action(), PolicyRequest.arn(request.fork()));
        requireMayCopy(caller, request);
        UserCredentials users =
                cluster.shared(
                        UserCredentials.class,
                        () -> {
                            throw AdminException.conflict(
                                    "only a console creates forks; use --endpoint");
                        });
        new ForkCreation(
                        cluster.metadata(),
                        users,
                        caller,
                        cluster.config().gateway().bucketsPerUserMax())
                .run(
                        detached(request.bucket()),
                        request.snapshot() == null
                                ? null
                                : snapshot(request.bucket(), request.snapshot()).id(),
                        request.fork());
        return new SnapshotApi.Created(request.fork());
    }

    /**
     * An Allow for the new name can exceed those for the source. Therefore only a caller who could
     * create that bucket and copy every object to it may fork.
     */
    private void requireMayCopy(Caller caller, SnapshotApi.ForkRequest request)
            throws IOException, InterruptedException {
        S3Permissions source = HistoryRoutes.authorize(cluster, caller, request.bucket(), "");
        source.require(
                RequiredPermission.onEveryKey(
                        "",
                        Action.GET_OBJECT,
                        Action.GET_OBJECT_TAGGING,
                        Action.GET_OBJECT_ANNOTATION));
        if (request.snapshot() != null) {
            source.require(
                    RequiredPermission.onEveryKey(
                            "", Action.GET_OBJECT_VERSION, Action.GET_OBJECT_AS_OF));
        }
        if (source.hasAcls()) { // In the fork, all objects belong to the bucket's owner.
            source.require(
                    List.of(
                            new RequiredPermission(
                                    Action.PUT_BUCKET_OWNERSHIP_CONTROLS, null, null, false)));
        }
        BucketRow row = source.bucket();
        S3Permissions fork =
                S3Permissions.inNewBucket(
                        cluster, caller, request.fork(), row.owner(), row.location());
        fork.require(RequiredPermission.onEveryKey("", Action.PUT_OBJECT));
        fork.requireCreateBucket();
    }

    private Clones clones() throws IOException, InterruptedException {
        return new Clones(cluster.metadata());
    }

    private CloneCollector collector() throws IOException, InterruptedException {
        return new CloneCollector(clones(), clones()::hasBucket);
    }

    private BucketRow detached(String bucket) throws IOException, InterruptedException {
        Migration.requireDetached(cluster.metadata(), bucket);
        return BucketRoutes.require(cluster.metadata(), bucket);
    }

    private Clone snapshot(String bucket, String name) throws IOException, InterruptedException {
        return clones().findSnapshot(
                        BucketRoutes.require(cluster.metadata(), bucket).bucket(), name)
                .orElseThrow(() ->
                        AdminException.notFound("%s has no snapshot %s".formatted(bucket, name)));
    }
}
