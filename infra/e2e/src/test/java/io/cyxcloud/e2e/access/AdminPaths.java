package io.cyxcloud.e2e.access;

import static io.cyxcloud.e2e.access.Guard.LOCK;
import static io.cyxcloud.e2e.access.Guard.QUOTA;
import static io.cyxcloud.e2e.access.Guard.TAG_DENY;
import static io.cyxcloud.e2e.access.GuardedBucket.SNAPSHOT;
import static io.cyxcloud.e2e.access.GuardedPath.directory;
import static io.cyxcloud.e2e.access.GuardedPath.path;
import static io.cyxcloud.e2e.access.GuardedPath.require2xx;
import static io.cyxcloud.e2e.access.S3Paths.DENIES;
import static io.cyxcloud.e2e.access.S3Paths.POLICIES;
import static io.cyxcloud.e2e.access.S3Paths.READS;
import static io.cyxcloud.e2e.access.S3Paths.WRITES;
import static io.cyxcloud.e2e.access.S3Paths.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.history.UndeleteApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.migration.MigrationApi;
import io.cyxcloud.admin.object.ObjectApi;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.admin.share.ShareApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.e2e.access.GuardedPath.Attempt;
import io.cyxcloud.e2e.access.GuardedPath.Start;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.policy.core.Action;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/** The paths through the admin API and the console. */
final class AdminPaths {
    private AdminPaths() {}

    static List<GuardedPath> all() {
        Action get = Action.GET_OBJECT;
        Action list = Action.LIST_BUCKET;
        Set<Guard> reports = with(DENIES, TAG_DENY);
        return List.of(
                path(
                        "console-download",
                        get,
                        READS,
                        (b, k) -> console(b, "/s3?_bucket=%s&_key=%s", k)),
                path(
                        "console-preview",
                        get,
                        READS,
                        (b, k) -> console(b, "/s3?_bucket=%s&_key=%s&_preview=1", k)),
                path(
                        "console-zip",
                        get,
                        READS,
                        (b, k) -> console(b, "/s3/zip?bucket=%s&prefix=%s", directory(k))),
                path("createShareLink", get, READS, AdminPaths::share),
                path(
                        "getObjectLayout",
                        get,
                        reports,
                        call(BucketApi.LAYOUT, (_, k) -> Map.of("key", k))),
                path(
                        "getObjectReport",
                        get,
                        reports,
                        call(ObjectApi.SHOW, (_, k) -> Map.of("key", k))),
                path(
                        "listObjectEvents",
                        get,
                        reports,
                        start(
                                ObjectApi.EVENTS,
                                (_, k) -> Map.of("key", k, "sinceMs", System.currentTimeMillis()))),
                path(
                        "getHistoryDiff",
                        list,
                        POLICIES,
                        call(HistoryApi.DIFF, (_, k) -> Map.of("prefix", k, "from", SNAPSHOT))),
                path(
                        "getKeyHistory",
                        list,
                        POLICIES,
                        call(
                                HistoryApi.KEY,
                                (b, k) ->
                                        Map.of(
                                                "key",
                                                k,
                                                "fromMs",
                                                b.snapshotTime(),
                                                "toMs",
                                                b.snapshotTime()))),
                path(
                        "getHistoryActivity",
                        list,
                        POLICIES,
                        call(
                                HistoryApi.ACTIVITY,
                                (b, k) ->
                                        Map.of(
                                                "prefix",
                                                k,
                                                "fromMs",
                                                b.snapshotTime(),
                                                "toMs",
                                                b.snapshotTime()))),
                path(
                                "restoreHistory-read",
                                get,
                                with(READS, QUOTA),
                                (b, k) -> restore(b, k, SNAPSHOT, false))
                        .from(Start.DELETED),
                path(
                                "restoreHistory-write",
                                Action.PUT_OBJECT,
                                WRITES,
                                (b, k) -> restore(b, k, b.snapshotTime(), false))
                        .from(Start.DELETED),
                path(
                                "restoreHistory-dryRun",
                                Action.PUT_OBJECT,
                                WRITES,
                                (b, k) -> restore(b, k, SNAPSHOT, true))
                        .from(Start.DELETED),
                path(
                                "restoreHistory-delete",
                                Action.DELETE_OBJECT,
                                POLICIES,
                                (b, k) -> restore(b, k, SNAPSHOT, false))
                        .from(Start.ADDED),
                path(
                        "listDeletedKeys",
                        list,
                        POLICIES,
                        call(UndeleteApi.KEYS, (_, k) -> Map.of("prefix", k))),
                path("undelete-read", get, with(READS, QUOTA), AdminPaths::undelete)
                        .from(Start.DELETED),
                path("undelete-write", Action.PUT_OBJECT, WRITES, AdminPaths::undelete)
                        .from(Start.DELETED),
                path(
                        "forkBucket",
                        get,
                        with(READS, QUOTA),
                        call(SnapshotApi.FORK, (b, _) -> Map.of("fork", b.name + "-a"))),
                path(
                        "forkBucket-snapshot",
                        get,
                        with(READS, QUOTA),
                        call(
                                SnapshotApi.FORK,
                                (b, _) -> Map.of("fork", b.name + "-b", "snapshot", SNAPSHOT))),
                path("addReplicationTarget", get, READS, AdminPaths::replaceReplicationTarget),
                path(
                        "startMigration",
                        get,
                        reports,
                        start(MigrationApi.START, AdminPaths::verification)),
                path(
                        "checkMigration",
                        get,
                        reports,
                        start(MigrationApi.CHECK, AdminPaths::verification)),
                path(
                        "purgeObject",
                        Action.DELETE_OBJECT_VERSION,
                        with(DENIES, LOCK),
                        call(PurgeApi.OBJECT, (_, k) -> Map.of("key", k))));
    }

    /** Returns a call whose request has the bucket and some more fields. */
    private static <Q extends Record> Attempt call(
            Endpoint<Q, ?> endpoint, BiFunction<GuardedBucket, String, Map<String, ?>> fields) {
        return (bucket, key) ->
                bucket.admin.call(endpoint, request(endpoint, bucket, fields.apply(bucket, key)));
    }

    /** Like {@link #call}, for a job that only has to be admitted. */
    private static <Q extends Record> Attempt start(
            Endpoint<Q, JobApi.Job> endpoint,
            BiFunction<GuardedBucket, String, Map<String, ?>> fields) {
        return (bucket, key) -> {
            Q request = request(endpoint, bucket, fields.apply(bucket, key));
            var job = new JobApi.JobId(bucket.admin.call(endpoint, request).id());
            bucket.admin.call(JobApi.CANCEL, job);
        };
    }

    private static <Q extends Record> Q request(
            Endpoint<Q, ?> endpoint, GuardedBucket bucket, Map<String, ?> fields) {
        Map<String, Object> all = new HashMap<>(fields);
        all.put("bucket", bucket.name);
        return Json.MAPPER.convertValue(all, endpoint.request());
    }

    private static Map<String, ?> verification(GuardedBucket bucket, String unusedKey) {
        return Map.of("source", bucket.root.store(), "mode", RunMode.VERIFY_METADATA);
    }

    private static void restore(GuardedBucket bucket, String key, String to, boolean dryRun)
            throws IOException, InterruptedException {
        HistoryApi.RestoreResult result =
                AdminJobs.run(
                        bucket.admin,
                        HistoryApi.RESTORE,
                        request(
                                HistoryApi.RESTORE,
                                bucket,
                                Map.of("key", key, "to", to, "dryRun", dryRun)),
                        HistoryApi.RestoreResult.class,
                        _ -> {});
        requireChanged(result, key);
    }

    private static void undelete(GuardedBucket bucket, String key)
            throws IOException, InterruptedException {
        var request = request(UndeleteApi.UNDELETE, bucket, Map.of("key", key));
        JobApi.Job job = bucket.admin.call(UndeleteApi.UNDELETE, request).job();
        requireChanged(
                AdminJobs.result(
                        AdminJobs.requireFinished(AdminJobs.follow(bucket.admin, job, _ -> {})),
                        HistoryApi.RestoreResult.class),
                key);
    }

    private static void requireChanged(HistoryApi.RestoreResult result, String key)
            throws IOException {
        assertThat(result.changed() + result.skipped()).as(key).isOne();
        if (result.skipped() > 0) {
            throw new IOException(result.firstSkipped().getFirst().detail());
        }
    }

    /** Leaves the bucket without a target. */
    private static void replaceReplicationTarget(GuardedBucket bucket, String unusedKey)
            throws IOException, InterruptedException {
        var name = new ReplicationApi.TargetName(bucket.name);
        bucket.root.admin().call(ReplicationApi.REMOVE, name);
        bucket.admin.call(ReplicationApi.ADD, bucket.replicationTarget());
        bucket.root.admin().call(ReplicationApi.REMOVE, name);
    }

    private static void share(GuardedBucket bucket, String key)
            throws IOException, InterruptedException {
        String url =
                bucket.admin
                        .call(
                                ShareApi.CREATE,
                                new ShareApi.ShareRequest(bucket.name, key, null, 600))
                        .url();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    http.send(
                            HttpRequest.newBuilder(URI.create(url))
                                    .version(HttpClient.Version.HTTP_1_1)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            require2xx(response.statusCode(), response.body());
        }
    }

    /** One at a time, because the console limits the zip downloads in progress. */
    private static synchronized void console(GuardedBucket bucket, String target, String key)
            throws IOException, InterruptedException {
        var keys = new RootCredentials(bucket.name, GuardedBucket.SECRET);
        try (ConsoleClient console = new ConsoleClient(bucket.cluster.console(), keys)) {
            HttpResponse<byte[]> response =
                    console.send("GET", target.formatted(bucket.name, key), new byte[0]);
            require2xx(response.statusCode(), new String(response.body(), UTF_8));
        }
    }
}
