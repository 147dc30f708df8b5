package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.admin.events.EventApi;
import io.cyxcloud.admin.events.LogSearches;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.admin.status.DiskSpaceReader;
import io.cyxcloud.admin.status.core.DiskSpace;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.snapshot.RestorePlan;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.client.HistoryTrim;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.Restore;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements the endpoints for history and restores. */
public final class HistoryRoutes {
    private static final int REVISIONS_MAX = 100;

    private HistoryRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(HistoryApi.WINDOW, (caller, request) -> window(cluster, caller, request)),
                new Route<>(
                        HistoryApi.ACTIVITY,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> activity(cluster, caller, request)),
                Route.of(HistoryApi.TRIM, (caller, request) -> trim(cluster, caller, request)),
                Route.of(HistoryApi.SPACE, (_, _) -> space(cluster)),
                new Route<>(
                        HistoryApi.DIFF,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> diff(cluster, caller, request)),
                new Route<>(
                        HistoryApi.KEY,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> revisions(cluster, caller, request)),
                new Route<>(
                        HistoryApi.RESTORE,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> restore(cluster, caller, request)),
                new Route<>(
                        UndeleteApi.KEYS,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) -> new UndeleteRoutes(cluster, caller).keys(request)),
                Route.of(
                        UndeleteApi.BUCKETS,
                        (caller, request) -> new UndeleteRoutes(cluster, caller).buckets(request)),
                new Route<>(
                        UndeleteApi.UNDELETE,
                        request -> PolicyRequest.arn(request.bucket()),
                        (caller, request) ->
                                new UndeleteRoutes(cluster, caller).undelete(request)));
    }

    private static HistoryApi.Window window(AdminCluster cluster)
            throws IOException, InterruptedException {
        return new HistoryApi.Window(
                cluster.metadata().history().fromMs(), System.currentTimeMillis());
    }

    private static HistoryApi.Window window(
            AdminCluster cluster, Caller caller, HistoryApi.WindowRequest request)
            throws IOException, InterruptedException {
        HistoryApi.Window all = window(cluster);
        BucketRow bucket =
                Optional.ofNullable(request.bucket())
                        .flatMap(cluster.metadata()::bucket)
                        .orElse(null);
        String prefix = Objects.requireNonNullElse(request.prefix(), "");
        return bucket != null && S3Permissions.of(cluster, caller, bucket).mayListHistory(prefix)
                ? new HistoryApi.Window(Math.max(all.fromMs(), bucket.createdMs()), all.nowMs())
                : all;
    }

    private static HistoryApi.Window trim(
            AdminCluster cluster, Caller caller, HistoryApi.Trim request)
            throws IOException, InterruptedException {
        Duration keep = request.duration();
        HistoryTrim.append(cluster.metadata(), keep, caller.requester(request.by()));
        return window(cluster);
    }

    private static HistoryApi.Space space(AdminCluster cluster)
            throws IOException, InterruptedException {
        try (DiskSpaceReader reader = new DiskSpaceReader(cluster.context().kafka())) {
            DiskSpace space = reader.read();
            return new HistoryApi.Space(
                    space.liveBytes(),
                    space.usedBytes(),
                    space.fullCount(),
                    space.heartbeats().size());
        }
    }

    private static HistoryApi.Activity activity(
            AdminCluster cluster, Caller caller, HistoryApi.ActivityRequest request)
            throws IOException, InterruptedException {
        String prefix = Objects.requireNonNullElse(request.prefix(), "");
        BucketRow bucket = authorize(cluster, caller, request.bucket(), prefix).bucket();
        checkRange(request.fromMs(), request.toMs());
        // The archive is older than the history window, which is all that the caller may list.
        long fromMs =
                Math.min(
                        request.toMs(),
                        Math.max(
                                request.fromMs(),
                                Math.max(bucket.createdMs(), window(cluster).fromMs())));
        boolean seesAll = caller.isAllowed(EventApi.SEARCH.action(), "*");
        Bursts bursts =
                new Bursts(
                        bucket.bucket(),
                        prefix,
                        principal -> seesAll || principal.equals(caller.credential().arn()));
        long startMs =
                LogSearches.of(cluster).readLatestObjectEvents(fromMs, request.toMs(), bursts::add);
        return new HistoryApi.Activity(
                bursts.newestFirst(), startMs > fromMs ? Long.valueOf(startMs) : null);
    }

    /** Returns the caller's permissions, or throws if the history of a prefix cannot be listed. */
    public static S3Permissions authorize(
            AdminCluster cluster, Caller caller, String bucket, String prefix)
            throws IOException, InterruptedException {
        S3Permissions permissions = S3Permissions.of(cluster, caller, bucket);
        if (!permissions.mayListHistory(prefix)) {
            throw caller.denial(
                    "s3:ListBucket, s3:ListBucketVersions and cyx:ListBucketAsOf",
                    PolicyRequest.arn(bucket));
        }
        Migration.requireDetached(cluster.metadata(), bucket);
        return permissions;
    }

    private static void checkRange(long fromMs, long toMs) {
        if (fromMs <= 0 || fromMs > toMs || toMs > System.currentTimeMillis()) {
            throw AdminException.invalid("expected past times in Unix ms, the earlier one first");
        }
    }

    private static HistoryApi.Diff diff(
            AdminCluster cluster, Caller caller, HistoryApi.DiffRequest request)
            throws IOException, InterruptedException {
        String prefix = Objects.requireNonNullElse(request.prefix(), "");
        BucketRow bucket = authorize(cluster, caller, request.bucket(), prefix).bucket();
        Metadata metadata = cluster.metadata().pinnedTo(bucket);
        Point from = Points.resolve(metadata, caller, bucket, request.from());
        Point to =
                request.to() == null
                        ? Point.NOW
                        : Points.resolve(metadata, caller, bucket, request.to());
        // A snapshot forgets when a replaced object was last changed, so that key would always
        // differ.
        if (request.to() != null && (from.snapshot() == null) != (to.snapshot() == null)) {
            throw AdminException.invalid("expected two times or two snapshots");
        }
        String after = Objects.requireNonNullElse(request.after(), "");
        ListingDiff diff =
                ListingDiff.of(
                        from.list(metadata, bucket.bucket(), prefix, after),
                        to.list(metadata, bucket.bucket(), prefix, after),
                        Integer.MAX_VALUE);
        return new HistoryApi.Diff(
                diff.changes().stream().map(HistoryRoutes::change).toList(), diff.next());
    }

    private static HistoryApi.Change change(KeyChange one) {
        return new HistoryApi.Change(one.key(), state(one.before()), state(one.after()));
    }

    private static HistoryApi.@Nullable State state(@Nullable ListedObject one) {
        return one == null ? null : new HistoryApi.State(one.sizeBytes(), one.etag());
    }

    /** The log gives the times of a key's events, and metadata the state after each. */
    private static HistoryApi.Revisions revisions(
            AdminCluster cluster, Caller caller, HistoryApi.KeyRequest request)
            throws IOException, InterruptedException {
        BucketRow bucket = authorize(cluster, caller, request.bucket(), request.key()).bucket();
        checkRange(request.fromMs(), request.toMs());
        Metadata metadata = cluster.metadata().pinnedTo(bucket);
        var _ =
                metadata.findAsOf(
                        bucket.bucket(),
                        request.key(),
                        request.fromMs()); // Rejects expired times before the scan.
        NavigableSet<Long> times = new TreeSet<>(Set.of(request.fromMs()));
        var _ =
                LogSearches.of(cluster)
                        .readKeys(
                                List.of(Topics.OBJECT_EVENTS),
                                request.fromMs(),
                                Set.of(
                                        Bytes.copyOf(
                                                RecordKeys.ofObject(
                                                        bucket.bucket(), request.key()))),
                                entry -> {
                                    if (times.add(
                                                    Math.clamp(
                                                            entry.timestampMs(),
                                                            request.fromMs(),
                                                            request.toMs()))
                                            && times.size() > REVISIONS_MAX + 1) {
                                        times.pollFirst();
                                    }
                                });
        Long next = times.first() > request.fromMs() ? times.first() : null;
        List<HistoryApi.Revision> found = new ArrayList<>();
        Long previous = null;
        for (long atMs : times) {
            ObjectRow row = metadata.findAsOf(bucket.bucket(), request.key(), atMs).row();
            Long sinceMs = row == null ? null : row.sinceMs();
            // The first time of a continued page is the last one of the next.
            if (!Objects.equals(sinceMs, previous) && (next == null || atMs != next)) {
                found.addFirst(
                        new HistoryApi.Revision(
                                atMs,
                                row == null
                                        ? null
                                        : new HistoryApi.State(
                                                row.version().sizeBytes(), row.version().etag())));
            }
            previous = sinceMs;
        }
        return new HistoryApi.Revisions(found, next);
    }

    private static JobApi.Job restore(
            AdminCluster cluster, Caller caller, HistoryApi.RestoreRequest request)
            throws IOException, InterruptedException {
        if (request.key() != null && request.prefix() != null) {
            throw AdminException.invalid("give a key or a prefix, not both");
        }
        String prefix =
                Objects.requireNonNullElse(
                        request.key(), Objects.requireNonNullElse(request.prefix(), ""));
        S3Permissions permissions = authorize(cluster, caller, request.bucket(), prefix);

        ObjectNames.checkKey(prefix);
        Metadata metadata = cluster.metadata();
        BucketRow bucket = permissions.bucket();
        Point to = Points.resolve(metadata, caller, bucket, request.to());
        var plan =
                new RestorePlan(
                        to,
                        prefix,
                        request.key(),
                        caller.requestOrigin(request.bucket()),
                        metadata.history().endsMs(),
                        request.printSteps(),
                        null);
        String subject =
                "%s/%s to %s"
                        .formatted(
                                bucket.name(),
                                prefix,
                                to.snapshot() == null
                                        ? Instant.ofEpochMilli(to.timeMs())
                                        : request.to());
        var access = UndeleteAccess.of(cluster, caller, permissions);
        return request.dryRun()
                ? preview(cluster, access, access::refreshed, plan, "a restore of " + subject)
                : start(cluster, caller, bucket, plan, "Restore " + subject, request.rate());
    }

    static JobApi.Job preview(
            AdminCluster cluster,
            UndeleteAccess first,
            Supplier<UndeleteAccess> current,
            RestorePlan plan,
            String subject)
            throws IOException, InterruptedException {
        BucketRow bucket = first.permissions().bucket();
        Restore restore = plan.open(cluster.metadata(), bucket, RestoreJob.quotas(cluster, bucket));
        return Jobs.of(cluster)
                .start(
                        first.caller(),
                        HistoryApi.RESTORE,
                        "Preview " + subject,
                        RestoreJob.preview(restore, plan, current));
    }

    static JobApi.Job start(
            AdminCluster cluster,
            Caller caller,
            BucketRow bucket,
            RestorePlan plan,
            String description,
            int rate)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        // Rejects an expired time.
        var _ = plan.open(metadata, bucket, RestoreJob.quotas(cluster, bucket));
        JobRoutes.admitRestore(metadata, caller, bucket);
        JobRow job = JobRoutes.create(caller, JobKind.RESTORE, bucket, description, plan, false);
        return JobRoutes.start(cluster, StoredCaller.attach(cluster, job.withRate(rate), caller));
    }
}
