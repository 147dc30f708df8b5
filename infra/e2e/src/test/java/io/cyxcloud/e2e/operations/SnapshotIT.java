package io.cyxcloud.e2e.operations;

import static io.cyxcloud.e2e.operations.AdminSession.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.jobs.snapshot.SnapshotSchedule;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests snapshots and forks through the admin API and S3. */
@ExtendWith(SharedCluster.class)
class SnapshotIT {
    private static final Map<String, String> CONTENT =
            Map.of(
                    "inline",
                    "i",
                    "packed",
                    "p".repeat(100_000),
                    "stream",
                    "s".repeat(1_500_000),
                    "parts",
                    "m");

    private final AdminSession root;
    private final String bucket;
    private final TestCluster cluster;

    SnapshotIT(TestCluster cluster, TestBucketClient objects) throws InterruptedException {
        this.cluster = cluster;
        this.root = AdminSession.open(cluster);
        this.bucket = objects.name();
    }

    @AfterEach
    void close() {
        root.close();
    }

    @Test
    void aSnapshotIsReadThroughItsAliasAndRestored() throws Exception {
        fill();
        String alias = snapshot("s");
        assertThatThrownBy(() -> snapshot("s")).hasMessageContaining("already exists");
        assertThatThrownBy(() -> snapshot("a--b")).hasMessageContaining("single hyphens");
        empty(bucket);
        assertThatThrownBy(() -> root.delete(bucket, "")).hasMessageContaining("has snapshots");
        root.put(bucket, "inline", "changed");
        root.s3()
                .call(
                        S3Request.of("PUT", bucket, "copy")
                                .withHeaders(Map.of("x-amz-copy-source", alias + "/stream")));
        assertThat(root.get(bucket, "copy")).isEqualTo(CONTENT.get("stream"));

        assertContent(alias);
        assertThatThrownBy(() -> root.put(alias, "k", "")).hasMessageContaining("AccessDenied");
        assertThatThrownBy(() -> root.delete(alias, "")).hasMessageContaining("AccessDenied");
        assertThatThrownBy(() -> root.set(alias, "", "tagging", Tagging.document(Map.of())))
                .hasMessageContaining("AccessDenied");
        assertThatThrownBy(() -> root.put(bucket + "--at--new", "", ""))
                .hasMessageContaining("InvalidBucketName");
        assertThat(list())
                .extracting(SnapshotApi.Entry::objects, SnapshotApi.Entry::exclusiveBytes)
                .containsExactly(tuple(4L, 1_600_002L));
        assertThat(command("diff", "--from=s").lines())
                .containsExactly(
                        "added   copy",
                        "changed inline",
                        "deleted packed",
                        "deleted parts",
                        "deleted stream");
        assertThat(diff("s", "s")).isEmpty();
        assertThatThrownBy(() -> diff("s", "2020-01-01T00:00:00Z"))
                .hasMessageContaining("two times or two snapshots");
        assertThatThrownBy(() -> diff("2020", "s")).hasMessageContaining("neither a snapshot");
        assertThatThrownBy(() -> snapshot("1700000000000"))
                .hasMessageContaining("taken for a time");

        assertThat(command("restore", "--to=s", "--dry-run")).contains("5 changes planned");
        assertThat(command("restore", "--to=s")).contains("5 changes made");
        assertThat(restore(root.admin()).summary()).endsWith(" 0 changed, 0 skipped");
        root.admin().call(SnapshotApi.DELETE, new SnapshotApi.SnapshotName(bucket, "s"));
        assertThatThrownBy(() -> root.get(alias, "inline")).hasMessageContaining("NoSuchBucket");
        assertContent(bucket);
    }

    @Test
    void aForkOutlivesItsSource() throws Exception {
        fill();
        String first = fork(bucket);
        String second = fork(first);
        assertThatThrownBy(() -> fork(bucket)).hasMessageContaining("already exists");
        assertThatThrownBy(() -> root.delete(first, "")).hasMessageContaining("BucketNotEmpty");
        empty(first);
        root.delete(first, "");
        assertContent(bucket);
        assertThat(
                        root.admin()
                                .call(
                                        PurgeApi.OBJECT,
                                        Json.MAPPER.convertValue(
                                                Map.of("bucket", bucket, "key", "inline"),
                                                PurgeApi.Request.class))
                                .relatives())
                .containsExactly(second);
        empty(bucket);
        root.delete(bucket, "");
        assertContent(second);
    }

    @Test
    void aCutNeverHasAWriteWithoutTheOnesBeforeIt() throws Exception {
        AtomicInteger written = new AtomicInteger();
        AtomicBoolean done = new AtomicBoolean();
        try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
            var writer =
                    thread.submit(() -> {
                        while (!done.get() && written.get() < 1_000) {
                            root.put(bucket, "" + (1_000 + written.get()), "");
                            written.incrementAndGet();
                        }
                        return true;
                    });
            try {
                for (int i = 0; i < 10; i++) {
                    int before = written.get();
                    List<String> keys =
                            root.versions(snapshot("s" + i)).stream()
                                    .map(ListedKeyVersion::key)
                                    .toList();
                    assertThat(keys)
                            .isEqualTo(
                                    IntStream.range(0, Math.max(before, keys.size()))
                                            .mapToObj(n -> "" + (1_000 + n))
                                            .toList());
                }
            } finally {
                done.set(true);
            }
            writer.get();
        }
    }

    @Test
    void anAliasFollowsTheBucketsCurrentPolicy() throws Exception {
        root.put(bucket, "open", "");
        root.put(bucket, "secret", "");
        String alias = snapshot("s");
        root.admin().call(UserApi.CREATE, new UserApi.NewUser(bucket, null, false));
        root.admin()
                .call(
                        UserApi.CREATE_KEY,
                        new UserApi.NewKey(bucket, bucket, "a-chosen-secret", null, null, null));
        String policy =
                "{'Statement':[{'Effect':'Allow','Principal':'*','Action':[ACTIONS],'Resource':'ARN/*'},{'Effect':'Deny','Principal':'*','Action':'s3:GetObject','Resource':'ARN/secret'}]}"
                        .replace("ARN", "arn:aws:s3:::" + bucket)
                        .replace('\'', '"');
        try (RawS3Client user =
                new RemoteStore(
                                root.store().endpoint(),
                                "us-east-1",
                                bucket,
                                "a-chosen-secret",
                                null,
                                null)
                        .open()) {
            root.set(bucket, "", "policy", policy.replace("ACTIONS", "\"s3:*\""));
            eventually(() -> user.read(S3Request.of("GET", bucket, "open")));
            assertThatThrownBy(() -> user.read(S3Request.of("GET", alias, "open")))
                    .hasMessageContaining("cyx:GetObjectAsOf");
            assertThatThrownBy(() ->
                            user.call(
                                    S3Request.of("PUT", bucket, "copy")
                                            .withHeaders(
                                                    Map.of("x-amz-copy-source", alias + "/open"))))
                    .hasMessageContaining("AccessDenied");
            root.set(
                    bucket,
                    "",
                    "policy",
                    policy.replace("ACTIONS", "\"s3:*\",\"cyx:GetObjectAsOf\""));
            eventually(() -> user.read(S3Request.of("GET", alias, "open")));
            assertThatThrownBy(() -> user.read(S3Request.of("GET", alias, "secret")))
                    .hasMessageContaining("AccessDenied");
        }
    }

    @Test
    void aScheduleKeepsTheNewestAndLocksThem() throws Exception {
        snapshot("manual");
        CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketRow row = metadata.bucket(bucket).orElseThrow();
            for (int minute = 1; minute < 240; minute += 30) {
                new SnapshotSchedule(60, 2, 0).apply(new Clones(metadata), row, minute * 60_000L);
            }
        }
        assertThat(list())
                .extracting(SnapshotApi.Entry::name)
                .containsExactly("manual", "auto-19700101-0200", "auto-19700101-0300");

        root.admin()
                .call(
                        SnapshotApi.SCHEDULE,
                        new SnapshotApi.ScheduleRequest(
                                bucket, new SnapshotSchedule(50_000_000, 1, 600)));
        eventually(() ->
                assertThat(list())
                        .extracting(SnapshotApi.Entry::name)
                        .containsExactly("manual", "auto-19700101-0000"));
        assertThatThrownBy(() ->
                        root.admin()
                                .call(
                                        SnapshotApi.DELETE,
                                        new SnapshotApi.SnapshotName(bucket, "auto-19700101-0000")))
                .hasMessageContaining("locked until");
    }

    @Test
    void aRestoreIsAuthorizedKeyByKey() throws Exception {
        root.put(bucket, "open", "");
        root.put(bucket, "secret", "");
        snapshot("s");
        root.delete(bucket, "open");
        root.delete(bucket, "secret");
        String policy =
                "{'Statement':[{'Effect':'Deny','Principal':'*','Action':'s3:PutObject','Resource':'arn:aws:s3:::BUCKET/secret'}]}";
        root.set(bucket, "", "policy", policy.replace("BUCKET", bucket).replace('\'', '"'));
        root.admin().call(UserApi.CREATE, new UserApi.NewUser(bucket, null, false));
        root.admin()
                .call(
                        PolicyApi.of(EntityKind.USER).attach(),
                        new PolicyApi.Binding(bucket, "administrator:" + bucket));
        root.admin()
                .call(
                        UserApi.CREATE_KEY,
                        new UserApi.NewKey(bucket, bucket, "a-chosen-secret", null, null, null));
        var signer =
                new RequestSigner(
                        bucket, "a-chosen-secret", null, "us-east-1", HttpAdminClient.SERVICE);

        try (AdminClient user = HttpAdminClient.connect(cluster.endpoint(), () -> signer)) {
            eventually(() ->
                    assertThat(restore(user).firstSkipped())
                            .extracting(RestoreStep::key)
                            .containsExactly("secret"));

            String history =
                    "{'Statement':[{'Effect':'Allow','Principal':'*','Action':'cyx:ListBucketAsOf','Resource':'arn:aws:s3:::BUCKET'}]}";
            root.set(bucket, "", "policy", history.replace("BUCKET", bucket).replace('\'', '"'));
            var policies = PolicyApi.of(EntityKind.USER);
            root.admin()
                    .call(policies.attach(), new PolicyApi.Binding(bucket, "read-write:" + bucket));
            root.admin()
                    .call(
                            policies.detach(),
                            new PolicyApi.Binding(bucket, "administrator:" + bucket));
            // Until the detachment applies, a real restore would be allowed.
            eventually(() ->
                    assertThatThrownBy(() -> restore(user, true))
                            .hasMessageContaining("admin:ListSnapshots"));
            assertThatThrownBy(() -> restore(user)).hasMessageContaining("admin:ListSnapshots");
        }
        assertThat(root.versions(bucket)).extracting(ListedKeyVersion::key).containsExactly("open");
    }

    private String command(String name, String... options) {
        return Commands.output(
                Stream.concat(
                                Stream.of(
                                        "bucket",
                                        name,
                                        bucket,
                                        "--data",
                                        cluster.directory().toString()),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private List<HistoryApi.Change> diff(String from, String to) throws Exception {
        return root.admin()
                .call(HistoryApi.DIFF, new HistoryApi.DiffRequest(bucket, null, from, to, null))
                .changes();
    }

    private HistoryApi.RestoreResult restore(AdminClient client) throws Exception {
        return restore(client, false);
    }

    private HistoryApi.RestoreResult restore(AdminClient client, boolean dryRun) throws Exception {
        return AdminJobs.run(
                client,
                HistoryApi.RESTORE,
                new HistoryApi.RestoreRequest(bucket, null, null, "s", 0, dryRun, false),
                HistoryApi.RestoreResult.class,
                _ -> {});
    }

    private void fill() throws IOException {
        for (var one : CONTENT.entrySet()) {
            if (one.getKey().equals("parts")) {
                root.putInParts(bucket, one.getKey(), one.getValue());
            } else {
                root.put(bucket, one.getKey(), one.getValue());
            }
        }
    }

    private void empty(String name) throws IOException {
        for (String key : CONTENT.keySet()) {
            root.delete(name, key);
        }
    }

    private void assertContent(String name) throws IOException {
        assertThat(root.versions(name))
                .extracting(ListedKeyVersion::key)
                .containsExactlyInAnyOrderElementsOf(CONTENT.keySet());
        for (String key : CONTENT.keySet()) {
            assertThat(root.get(name, key).equals(CONTENT.get(key))).as(key).isTrue();
        }
    }

    private String snapshot(String name) throws Exception {
        return root.admin()
                .call(SnapshotApi.CREATE, new SnapshotApi.SnapshotRequest(bucket, name, 0))
                .alias();
    }

    private String fork(String source) throws Exception {
        return root.admin()
                .call(SnapshotApi.FORK, new SnapshotApi.ForkRequest(source, null, source + "-f"))
                .alias();
    }

    private List<SnapshotApi.Entry> list() throws Exception {
        return root.admin()
                .call(SnapshotApi.LIST, new SnapshotApi.SnapshotsRequest(bucket, false))
                .entries();
    }
}
