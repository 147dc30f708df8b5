package io.cyxcloud.e2e.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.e2e.operations.AdminSession;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Takes every {@link GuardedPath} under every {@link Guard}. A guard must refuse the paths that
 * name it, for its own reason and without changing their versions, and no others.
 */
@ExtendWith(SharedCluster.class)
class GuardsIT {
    private static final List<GuardedPath> PATHS =
            Stream.concat(S3Paths.all().stream(), AdminPaths.all().stream()).toList();

    /**
     * The S3 operations, and the admin endpoints for a bucket, that expose or change no version.
     */
    private static final String WITHOUT_VERSIONS =
            """
            LIST_BUCKETS CREATE_BUCKET HEAD_BUCKET DELETE_BUCKET GET_BUCKET_LOCATION GET_BUCKET_ACL
            PUT_BUCKET_ACL BUCKET_VERSIONING BUCKET_TAGGING RESOURCE_TAGS OBJECT_LOCK_CONFIGURATION
            BUCKET_CORS BUCKET_ENCRYPTION BUCKET_DEFAULT_STORAGE_CLASS PUBLIC_ACCESS_BLOCK
            OWNERSHIP_CONTROLS BUCKET_POLICY GET_BUCKET_POLICY_STATUS BUCKET_WEBSITE
            GET_BUCKET_SETTING PUT_BUCKET_SETTING setBucketQuota validatePolicy listPolicyTemplates
            checkAccess createSnapshot lockSnapshot listSnapshots scheduleSnapshots
            removeReplicationTarget getHistoryWindow
            """;

    /**
     * The endpoints that their admin action alone guards. They read the log of the whole cluster,
     * continue work whose start has a row, or end a snapshot, which has a lock of its own.
     */
    private static final String FOR_OPERATORS =
            "searchEvents followEvents traceRequests resyncReplication detachMigration deleteSnapshot";

    /** Their responses do not end. ListenIT covers the policies, which are their only guards. */
    private static final String LISTENERS = " LISTEN_BUCKET_NOTIFICATION LISTEN_NOTIFICATION";

    @Test
    void everyOperationAndEveryEndpointForABucketHasARow() {
        List<String> known = new ArrayList<>();
        PATHS.forEach(path -> known.add(path.name().replaceFirst("-.*", "")));
        known.addAll(List.of((WITHOUT_VERSIONS + FOR_OPERATORS + LISTENERS).split("\\s+", -1)));
        Stream<String> endpoints =
                AdminService.of(AdminCluster.local(new ConfigLoader().load())).endpoints().stream()
                        .filter(endpoint ->
                                Stream.of(endpoint.request().getRecordComponents())
                                        .anyMatch(field -> field.getName().equals("bucket")))
                        .map(Endpoint::id);

        assertThat(Stream.concat(Stream.of(Operation.values()).map(Operation::name), endpoints))
                .isSubsetOf(known);
    }

    @Test
    void eachGuardStopsExactlyItsPaths(MachineCluster cluster, TestBucketClient objects)
            throws Exception {
        Commands.output("keys", "create", cluster.option(), S3Paths.KMS_KEY);
        List<String> wrong = new ArrayList<>();
        try (AdminSession root = AdminSession.open(cluster);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<String>>> columns = new ArrayList<>();
            for (Guard guard : Guard.values()) {
                String name =
                        objects.name()
                                + "-"
                                + guard.name().toLowerCase(Locale.ROOT).replace('_', '-');
                columns.add(
                        threads.submit(() -> {
                            try (var bucket =
                                    new GuardedBucket(cluster, root, name, guard, PATHS)) {
                                return wrongCells(bucket, guard);
                            }
                        }));
            }
            for (Future<List<String>> column : columns) {
                wrong.addAll(column.get());
            }
        }
        assertThat(wrong).withFailMessage(() -> String.join("\n", wrong)).isEmpty();
    }

    private static List<String> wrongCells(GuardedBucket bucket, Guard guard) throws Exception {
        bucket.create();
        List<ListedKeyVersion> before = bucket.versions();
        List<String> wrong = new ArrayList<>();
        for (GuardedPath path : PATHS) {
            String refusal = "";
            try {
                path.attempt().run(bucket, path.key());
            } catch (Exception e) {
                refusal = e.toString();
            }
            boolean isRight =
                    path.stoppedBy().contains(guard)
                            ? Pattern.compile(guard.refusal).matcher(refusal).find()
                            : refusal.isEmpty();
            if (!isRight) {
                wrong.add(
                        "%s under %s: %s"
                                .formatted(
                                        path.name(),
                                        guard,
                                        refusal.isEmpty() ? "passed" : refusal));
            }
        }
        List<ListedKeyVersion> after = bucket.versions();
        PATHS.stream()
                .filter(path -> path.stoppedBy().contains(guard))
                .filter(path -> !of(path, before).equals(of(path, after)))
                .forEach(path -> wrong.add(path.name() + " under " + guard + ": versions changed"));
        return wrong;
    }

    private static List<ListedKeyVersion> of(GuardedPath path, List<ListedKeyVersion> all) {
        return all.stream().filter(version -> version.key().equals(path.key())).toList();
    }

    @Test
    void whoMayReplaceABucketPolicyMayLeaveItsDeniedDeletesToALifecycleRule(
            MachineCluster cluster, TestBucketClient objects) throws Exception {
        S3Request put = S3Request.of("PUT", objects.name(), "");
        try (AdminSession root = AdminSession.open(cluster)) {
            denyEveryone(root, objects.name(), "s3:DeleteObject");
            root.s3()
                    .call(
                            put.with("lifecycle", ""),
                            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>36500</Days></Expiration></Rule></LifecycleConfiguration>"
                                    .getBytes(UTF_8));
            assertThat(
                            root.s3()
                                    .readXml(
                                            S3Request.of("GET", objects.name(), "")
                                                    .with("lifecycle", ""))
                                    .all("Rule"))
                    .hasSize(1);
        }
    }

    @Test
    void aNewDenyBindsTheNextAdminRequest(MachineCluster cluster, TestBucketClient objects)
            throws Exception {
        objects.put("k", 1);
        var layout =
                Json.MAPPER.convertValue(
                        Map.of("bucket", objects.name(), "key", "k"), BucketApi.LAYOUT.request());
        try (AdminSession root = AdminSession.open(cluster)) {
            root.admin().call(BucketApi.LAYOUT, layout);
            denyEveryone(root, objects.name(), "s3:GetObject");

            assertThatThrownBy(() -> root.admin().call(BucketApi.LAYOUT, layout))
                    .hasMessageContaining("s3:GetObject");
        }
    }

    private static void denyEveryone(AdminSession root, String bucket, String action)
            throws IOException {
        root.s3()
                .call(
                        S3Request.of("PUT", bucket, "").with("policy", ""),
                        "{'Statement':{'Effect':'Deny','Principal':'*','Action':'%s','Resource':'arn:aws:s3:::%s/*'}}"
                                .formatted(action, bucket)
                                .replace('\'', '"')
                                .getBytes(UTF_8));
    }

    @Test
    void aUsersDenyInASourceBindsItsForks(MachineCluster cluster, TestBucketClient objects)
            throws Exception {
        GuardedPath path = GuardedPath.path("other", Action.GET_OBJECT, Set.of(), (_, _) -> {});
        String source = objects.name() + "-source";
        try (AdminSession root = AdminSession.open(cluster);
                var bucket =
                        new GuardedBucket(
                                cluster, root, source, Guard.IDENTITY_DENY, List.of(path))) {
            bucket.create();
            root.admin().call(ReplicationApi.REMOVE, new ReplicationApi.TargetName(source));
            root.s3().call(bucket.request("PUT", "open"), "x".getBytes(UTF_8));
            for (String fork : List.of(objects.name() + "-fork", objects.name() + "-nested")) {
                root.admin()
                        .call(SnapshotApi.FORK, new SnapshotApi.ForkRequest(source, null, fork));

                assertThat(bucket.s3.read(S3Request.of("GET", fork, "open"))).hasSize(1);
                assertThatThrownBy(() -> bucket.s3.read(S3Request.of("GET", fork, path.key())))
                        .hasMessageContaining("AccessDenied");
                var own = new SnapshotApi.ForkRequest(fork, null, fork + "2");
                assertThatThrownBy(() -> bucket.admin.call(SnapshotApi.FORK, own))
                        .hasMessageContaining("s3:GetObject");
                source = fork;
            }
        }
    }

    @Test
    void aForkKeepsTheDenyThatBindsOtherUsers(MachineCluster cluster, TestBucketClient objects)
            throws Exception {
        GuardedPath path = GuardedPath.path("other", Action.GET_OBJECT, Set.of(), (_, _) -> {});
        String name = objects.name() + "-source";
        String fork = objects.name() + "-fork";
        try (AdminSession root = AdminSession.open(cluster);
                var bucket = new GuardedBucket(cluster, root, name, Guard.NONE, List.of(path))) {
            bucket.create();
            root.admin().call(ReplicationApi.REMOVE, new ReplicationApi.TargetName(name));
            root.s3().call(bucket.request("PUT", "open"), "x".getBytes(UTF_8));
            bucket.configure(
                    "policy",
                    "{'Statement':{'Effect':'Deny','Principal':'*','Action':'s3:GetObject','Resource':'%s/%s','Condition':{'StringEquals':{'aws:username':'%s'}}}}"
                            .formatted(bucket.arn(), path.key(), name)
                            .replace('\'', '"'));
            root.admin().call(SnapshotApi.FORK, new SnapshotApi.ForkRequest(name, null, fork));

            assertThat(bucket.s3.read(S3Request.of("GET", fork, "open"))).hasSize(1);
            assertThat(root.s3().read(S3Request.of("GET", fork, path.key()))).hasSize(1);
            assertThatThrownBy(() -> bucket.s3.read(S3Request.of("GET", fork, path.key())))
                    .hasMessageContaining("AccessDenied");
        }
    }
}
