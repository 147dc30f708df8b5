package io.cyxcloud.server.admin.history;

import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.Caller;
import io.cyxcloud.server.admin.api.Route;
import io.cyxcloud.server.admin.bucket.S3Permissions;
import io.cyxcloud.server.admin.job.JobApi;
import io.cyxcloud.server.admin.job.Jobs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Implements the endpoints for history and restores. */
public final class HistoryRoutes {
    private static final int REVISIONS_MAX = 100;

    private HistoryRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        HistoryApi.WINDOW,
                        (_, _) ->
                                new HistoryApi.Window(
                                        cluster.metadata().history().fromMs(),
                                        System.currentTimeMillis())),
                Route.of(HistoryApi.DIFF, (caller, request) -> diff(cluster, caller, request)),
                Route.of(HistoryApi.KEY, (caller, request) -> revisions(cluster, caller, request)),
                Route.of(
                        HistoryApi.RESTORE,
                        (caller, request) -> restore(cluster, caller, request)));
    }

    private static S3Permissions authorize(
            AdminCluster cluster, Caller caller, String bucket, String prefix)
            throws IOException, InterruptedException {
        S3Permissions permissions = S3Permissions.of(cluster, caller, bucket);
        if (!permissions.mayListHistory(prefix)) {
            throw caller.denial(
                    "s3:ListBucket, s3:ListBucketVersions and cyx:ListBucketAsOf",
                    PolicyRequest.arn(bucket));
        }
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
        checkRange(request.fromMs(), request.toMs());
        Metadata metadata = cluster.metadata().pinnedTo(bucket);
        ListQuery query =
                new ListQuery(
                        bucket.bucket(),
                        prefix,
                        "",
                        Objects.requireNonNullElse(request.after(), ""),
                        ListQuery.KEYS_MAX);
        return HistoryDiff.of(
                metadata.listAsOf(query, request.fromMs()),
                metadata.listAsOf(query, request.toMs()),
                request.fromMs());
    }

    /** The log gives the times of a key's commands, and metadata the state after each. */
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
        EventFeed feed =
                new EventFeed(
                        cluster.context().history(),
                        Map.of(
                                Topics.OBJECT_COMMANDS,
                                request.fromMs(),
                                Topics.OBJECT_EVENTS,
                                request.fromMs()),
                        Set.of(Bytes.copyOf(RecordKeys.ofObject(bucket.bucket(), request.key()))));
        try {
            feed.drain(entry -> {
                if (times.add(Math.clamp(entry.timestampMs(), request.fromMs(), request.toMs()))
                        && times.size() > REVISIONS_MAX + 1) {
                    times.pollFirst();
                }
            });
        } finally {
            feed.closeIdle();
        }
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
        checkRange(request.toMs(), request.toMs());
        PointInTimeRestore restore =
                new PointInTimeRestore(
                        cluster.metadata(),
                        permissions.bucket(),
                        prefix,
                        request.toMs(),
                        UUID::randomUUID);
        return Jobs.of(cluster)
                .start(
                        caller,
                        HistoryApi.RESTORE,
                        "%s %s/%s"
                                .formatted(
                                        request.dryRun() ? "Preview a restore of" : "Restore",
                                        request.bucket(),
                                        prefix),
                        progress -> new RestoreJob(permissions, request).run(restore, progress));
    }
}
