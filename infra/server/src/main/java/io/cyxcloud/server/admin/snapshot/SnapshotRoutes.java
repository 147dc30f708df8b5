package io.cyxcloud.server.admin.snapshot;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.core.ListingDiff;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Caller;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.api.Route;
import io.cyxcloud.server.admin.bucket.BucketRoutes;
import io.cyxcloud.server.admin.bucket.S3Permissions;
import io.cyxcloud.server.admin.history.HistoryApi;
import io.cyxcloud.server.admin.history.HistoryDiff;
import io.cyxcloud.server.admin.history.HistoryRoutes;
import io.cyxcloud.server.admin.history.RestoreJob;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.admin.job.Jobs;
import io.cyxcloud.server.background.SettingStore;
import io.cyxcloud.server.background.core.JobState;
import io.cyxcloud.server.migration.MigrationStore;
import io.cyxcloud.server.snapshot.SnapshotRestore;
import io.cyxcloud.server.snapshot.SnapshotSchedule;
import io.cyxcloud.server.snapshot.SnapshotWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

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
                route(SnapshotApi.DIFF, routes::diff),
                route(SnapshotApi.RESTORE, routes::restore),
                route(SnapshotApi.PREVIEW, routes::preview),
                route(SnapshotApi.UPDATE, (_, request) -> routes.update(request)),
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
        if (request.lockedUntilMs() != 0) {
            checkLock(caller, request);
        }
        BucketId bucket = detached(request.bucket()).bucket();
        BucketId id = clones().snapshot(bucket, request.name());
        if (request.lockedUntilMs() != 0) {
            clones().lock(bucket, id, request.lockedUntilMs());
        }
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
        if (SnapshotRestore.needs(cluster.metadata(), request.bucket(), snapshot.id())) {
            throw AdminException.conflict("the snapshot is being restored; cancel that first");
        }
        clones().drop(snapshot.source(), snapshot.id());
        return wake();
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
            if (!fork || SnapshotWorker.hasBucket(metadata, one)) {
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
                SnapshotSchedule.store(metadata).read(request.bucket()).orElse(null),
                SnapshotRestore.store(metadata)
                        .read(request.bucket())
                        .map(SnapshotApi.Rollback::of)
                        .orElse(null));
    }

    private None schedule(Caller caller, SnapshotApi.ScheduleRequest request)
            throws IOException, InterruptedException {
        String arn = PolicyRequest.arn(request.bucket());
        caller.require(SnapshotApi.DELETE.action(), arn);
        SnapshotSchedule schedule = request.schedule();
        if (schedule == null) {
            SettingStore.write(
                    cluster.metadata(),
                    BucketRoutes.require(cluster.metadata(), request.bucket()),
                    BucketSetting.SNAPSHOT_SCHEDULE,
                    null);
            return None.VALUE;
        }
        if (schedule.lockMinutes() > 0) {
            caller.require(SnapshotApi.LOCK.action(), arn);
        }
        var _ =
                SnapshotSchedule.store(cluster.metadata())
                        .update(detached(request.bucket()).name(), _ -> Optional.of(schedule));
        return wake();
    }

    private HistoryApi.Diff diff(Caller caller, SnapshotApi.CompareRequest request)
            throws IOException, InterruptedException {
        String prefix = Objects.toString(request.prefix(), "");
        BucketRow bucket =
                HistoryRoutes.authorize(cluster, caller, request.bucket(), prefix).bucket();
        Metadata metadata = cluster.metadata().pinnedTo(bucket);
        Function<BucketId, ObjectPage> page =
                id ->
                        metadata.list(
                                new ListQuery(
                                        id,
                                        prefix,
                                        "",
                                        Objects.toString(request.after(), ""),
                                        ListQuery.KEYS_MAX));
        return HistoryDiff.of(
                page.apply(snapshot(bucket.name(), request.name()).id()),
                page.apply(
                        request.to() == null
                                ? bucket.bucket()
                                : snapshot(bucket.name(), request.to()).id()),
                ListingDiff::new);
    }

    private JobApi.Job preview(Caller caller, SnapshotApi.PreviewRequest request)
            throws IOException, InterruptedException {
        String prefix = Objects.toString(request.prefix(), "");
        S3Permissions permissions = authorizeRestore(caller, request.bucket(), prefix);
        Clone snapshot = snapshot(request.bucket(), request.name());
        var restore =
                new PointInTimeRestore(
                        cluster.metadata(),
                        permissions.bucket(),
                        prefix,
                        snapshot.id(),
                        UUID::randomUUID);
        var options =
                new HistoryApi.RestoreRequest(
                        request.bucket(),
                        prefix,
                        null,
                        snapshot.createdMs(),
                        true,
                        request.printSteps());
        return Jobs.of(cluster)
                .start(
                        caller,
                        SnapshotApi.PREVIEW,
                        "Preview a restore of %s/%s from %s"
                                .formatted(request.bucket(), prefix, request.name()),
                        progress ->
                                new RestoreJob(permissions, options)
                                        .runUnguarded(restore, progress));
    }

    private SnapshotApi.Rollback restore(Caller caller, SnapshotApi.RollbackRequest request)
            throws IOException, InterruptedException {
        String prefix = Objects.toString(request.prefix(), "");
        ObjectNames.checkKey(prefix);
        var _ = authorizeRestore(caller, request.bucket(), prefix);
        var plan =
                new SnapshotRestore.Plan(
                        request.name(),
                        snapshot(request.bucket(), request.name()).id().value(),
                        prefix,
                        caller.requestOrigin(request.bucket()),
                        cluster.metadata().logMs());
        return changeRestore(
                request.bucket(),
                found -> {
                    if (found.filter(one -> !one.state().hasEnded()).isPresent()) {
                        throw AdminException.conflict(
                                "%s is already being restored; resume or cancel that first"
                                        .formatted(request.bucket()));
                    }
                    return Optional.of(
                            new SnapshotRestore(
                                    plan,
                                    JobState.RUNNING,
                                    request.rate(),
                                    "",
                                    0,
                                    SnapshotRestore.Reached.START));
                });
    }

    /** A restore outlives its caller's session, so it is authorized once, for the whole prefix. */
    private S3Permissions authorizeRestore(Caller caller, String bucket, String prefix)
            throws IOException, InterruptedException {
        S3Permissions permissions = HistoryRoutes.authorize(cluster, caller, bucket, prefix);
        if (!permissions.allows(Action.PUT_OBJECT, prefix + "*")
                || !permissions.allows(Action.DELETE_OBJECT, prefix + "*")) {
            throw caller.denial(
                    "s3:PutObject and s3:DeleteObject",
                    BucketRoutes.objectArn(bucket, prefix + "*"));
        }
        return permissions;
    }

    private SnapshotApi.Rollback update(SnapshotApi.RollbackUpdate request)
            throws IOException, InterruptedException {
        return changeRestore(
                request.bucket(),
                found ->
                        found.filter(one -> !one.state().hasEnded())
                                .map(one ->
                                        one.withControls(
                                                Objects.requireNonNullElse(
                                                        request.state(), one.state()),
                                                Objects.requireNonNullElse(
                                                        request.rate(), one.rate()))));
    }

    private SnapshotApi.Rollback changeRestore(
            String bucket, UnaryOperator<Optional<SnapshotRestore>> change)
            throws IOException, InterruptedException {
        SnapshotRestore changed =
                SnapshotRestore.store(cluster.metadata())
                        .update(bucket, change)
                        .orElseThrow(
                                () -> AdminException.notFound(bucket + " is not being restored"));
        var _ = wake();
        return SnapshotApi.Rollback.of(changed);
    }

    private SnapshotApi.Created fork(Caller caller, SnapshotApi.ForkRequest request)
            throws IOException, InterruptedException {
        ObjectNames.checkBucket(request.fork());
        caller.require(SnapshotApi.FORK.action(), PolicyRequest.arn(request.fork()));
        if (!HistoryRoutes.authorize(cluster, caller, request.bucket(), "")
                .allows(Action.GET_OBJECT, "*")) {
            throw caller.denial("s3:GetObject", BucketRoutes.objectArn(request.bucket(), "*"));
        }
        if (caller.isDenied("s3:CreateBucket", PolicyRequest.arn(request.fork()))) {
            throw caller.denial("s3:CreateBucket", PolicyRequest.arn(request.fork()));
        }
        UserCredentials users =
                cluster.shared(
                        UserCredentials.class,
                        () -> {
                            throw AdminException.conflict(
                                    "only a console creates forks; use --endpoint");
                        });
        new ForkCreation(cluster.metadata(), users, cluster.config().gateway().bucketsPerUserMax())
                .run(
                        detached(request.bucket()),
                        request.snapshot() == null
                                ? null
                                : snapshot(request.bucket(), request.snapshot()).id(),
                        request.fork());
        return new SnapshotApi.Created(request.fork());
    }

    private Clones clones() throws IOException, InterruptedException {
        return new Clones(cluster.metadata());
    }

    private BucketRow detached(String bucket) throws IOException, InterruptedException {
        MigrationStore.requireDetached(cluster.metadata(), bucket);
        return BucketRoutes.require(cluster.metadata(), bucket);
    }

    private Clone snapshot(String bucket, String name) throws IOException, InterruptedException {
        return clones().findSnapshot(
                        BucketRoutes.require(cluster.metadata(), bucket).bucket(), name)
                .orElseThrow(() ->
                        AdminException.notFound("%s has no snapshot %s".formatted(bucket, name)));
    }

    private None wake() throws IOException, InterruptedException {
        if (cluster.isServing()) {
            cluster.shared(SnapshotWorker.class, () -> new SnapshotWorker(cluster.metadata()))
                    .wake();
        }
        return None.VALUE;
    }
}
