package io.cyxcloud.e2e.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.e2e.access.GuardedPath.Start;
import io.cyxcloud.e2e.operations.AdminSession;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/**
 * A bucket of root with a key for each path on an object, and a user of the same name, under one
 * guard. Without the guard, the user may do everything but replace the bucket's policy.
 */
final class GuardedBucket implements AutoCloseable {
    static final String SECRET = "a-chosen-secret";
    static final String SNAPSHOT = "s";

    final MachineCluster cluster;
    final AdminSession root;
    final String name;
    final RawS3Client s3;
    final AdminClient admin;

    /** By key: the first version, and the upload if there is one. */
    final Map<String, String> versionIds = new ConcurrentHashMap<>();

    final Map<String, String> uploadIds = new ConcurrentHashMap<>();

    private final Guard guard;
    private final List<GuardedPath> paths;
    private long snapshotMs;

    GuardedBucket(
            MachineCluster cluster,
            AdminSession root,
            String name,
            Guard guard,
            List<GuardedPath> paths)
            throws InterruptedException {
        this.cluster = cluster;
        this.root = root;
        this.name = name;
        this.guard = guard;
        this.paths = paths;
        this.s3 = RawS3Client.of(cluster.endpoint(), signer("s3"), null);
        this.admin =
                HttpAdminClient.connect(cluster.endpoint(), () -> signer(HttpAdminClient.SERVICE));
    }

    private RequestSigner signer(String service) {
        return new RequestSigner(name, SECRET, null, "us-east-1", service);
    }

    /** Creates the bucket, its keys and its user, and returns once the guard is in effect. */
    void create() throws Exception {
        for (String bucket : List.of(name, replica())) {
            root.s3()
                    .call(
                            S3Request.of("PUT", bucket, "")
                                    .withHeaders(
                                            Map.of("x-amz-bucket-object-lock-enabled", "true")));
        }
        createUser();
        configure(
                "website",
                "<WebsiteConfiguration><IndexDocument><Suffix>i</Suffix></IndexDocument></WebsiteConfiguration>");
        write(paths.stream().filter(path -> path.start() != Start.ADDED));
        root.admin().call(SnapshotApi.CREATE, new SnapshotApi.SnapshotRequest(name, SNAPSHOT, 0));
        snapshotMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > snapshotMs);
        write(paths.stream().filter(path -> path.start() == Start.ADDED));
        for (GuardedPath path : paths) {
            if (path.start() == Start.DELETED) {
                root.s3().call(request("DELETE", path.key()));
            }
        }
        root.admin().call(ReplicationApi.ADD, replicationTarget());
        configure("policy", bucketPolicy());
        eventually(() -> s3.call(request("HEAD", "")));
        if (guard == Guard.QUOTA) {
            root.admin().call(BucketApi.SET_QUOTA, new BucketApi.QuotaRequest(name, 1L, null));
            eventually(() ->
                    assertThatThrownBy(() -> s3.call(request("PUT", "probe")))
                            .hasMessageContaining("QuotaExceeded"));
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(TestServer.WAIT_MAX).ignoreExceptions().untilAsserted(assertion);
    }

    private void write(Stream<GuardedPath> some) {
        var _ =
                some.filter(path -> path.action().onObject())
                        .gather(Gatherers.mapConcurrent(16, this::write))
                        .toList();
    }

    private GuardedPath write(GuardedPath path) {
        String key = path.key();
        byte[] body = "x".getBytes(UTF_8);
        Map<String, String> headers =
                Map.of(
                        "x-amz-tagging",
                        "kind=secret",
                        "x-amz-storage-class",
                        path.start() == Start.ARCHIVED ? "GLACIER" : "STANDARD");
        RawS3Client client = root.s3();
        try {
            versionIds.put(
                    key,
                    client.call(request("PUT", key).withHeaders(headers), body)
                            .first("x-amz-version-id"));
            if (path.action().name().contains("ANNOTATION")) {
                client.call(annotation("PUT", key), body);
            }
            if (guard == Guard.LOCK) {
                client.call(
                        request("PUT", key).with("legal-hold", ""),
                        "<LegalHold><Status>ON</Status></LegalHold>".getBytes(UTF_8));
            }
            if (path.start() == Start.UPLOAD) {
                uploadIds.put(
                        key,
                        client.readXml(
                                        request("POST", key)
                                                .with("uploads", "")
                                                .withHeaders(headers))
                                .childText("UploadId"));
                client.call(upload("PUT", key).with("partNumber", "1"), body);
            }
            return path;
        } catch (IOException e) {
            throw new AssertionError("cannot write " + key, e);
        }
    }

    private void createUser() throws IOException, InterruptedException {
        List<String> statements = new ArrayList<>();
        List<String> excepted = new ArrayList<>(List.of("s3:PutBucketPolicy"));
        for (Action action : actions()) {
            if (guard == Guard.IDENTITY_DENY) {
                statements.add(
                        "{'Effect':'Deny','Action':'%s',%s}"
                                .formatted(action.policyName(), onItsKeys(action)));
            } else if (guard == Guard.NO_ALLOW) {
                excepted.add(action.policyName());
                statements.add(
                        "{'Effect':'Allow','Action':'%s',%s}"
                                .formatted(action.policyName(), onOtherKeys(action)));
            }
        }
        statements.add("{'Effect':'Allow','Action':['admin:*','cyx:*'],'Resource':'*'}");
        statements.add(
                "{'Effect':'Allow','NotAction':%s,'Resource':'*'}"
                        .formatted(
                                excepted.stream().collect(Collectors.joining("','", "['", "']"))));
        AdminClient client = root.admin();
        client.call(
                UserApi.CREATE,
                Json.MAPPER.convertValue(Map.of("name", name), UserApi.NewUser.class));
        client.call(
                PolicyApi.CREATE, new PolicyApi.NewPolicy(name, null, document(statements), null));
        client.call(PolicyApi.of(EntityKind.USER).attach(), new PolicyApi.Binding(name, name));
        client.call(
                UserApi.CREATE_KEY,
                Json.MAPPER.convertValue(
                        Map.of("name", name, "accessKey", name, "secret", SECRET),
                        UserApi.NewKey.class));
    }

    private String bucketPolicy() {
        List<String> statements = new ArrayList<>();
        statements.add(
                "{'Effect':'Allow','Principal':'*','Action':'s3:GetObject','Resource':'%s/*/website/%s'}"
                        .formatted(arn(), guard == Guard.NO_ALLOW ? "other" : "k"));
        String deny = "{'Effect':'Deny','Principal':'*','Action':'%s',%s}";
        for (Action action : actions()) {
            if (guard == Guard.BUCKET_DENY) {
                statements.add(deny.formatted(action.policyName(), onItsKeys(action)));
            } else if (guard == Guard.TAG_DENY && action.onObject()) {
                statements.add(
                        deny.formatted(
                                action.policyName(),
                                onItsKeys(action)
                                        + ",'Condition':{'StringEquals':{'s3:ExistingObjectTag/kind':'secret'}}"));
            }
        }
        return document(statements);
    }

    private List<Action> actions() {
        return paths.stream().map(GuardedPath::action).distinct().toList();
    }

    private String onItsKeys(Action action) {
        return action.onObject()
                ? "'Resource':'%s/%s/*/k'".formatted(arn(), action.name())
                : "'Resource':'%s','Condition':{'StringLike':{'s3:prefix':'%s/*'}}"
                        .formatted(arn(), action.name());
    }

    private String onOtherKeys(Action action) {
        return action.onObject()
                ? onItsKeys(action).replace("'Resource'", "'NotResource'")
                : onItsKeys(action).replace("StringLike", "StringNotLike");
    }

    private static String document(List<String> statements) {
        return ("{'Statement':[" + String.join(",", statements) + "]}").replace('\'', '"');
    }

    String arn() {
        return "arn:aws:s3:::" + name;
    }

    String replica() {
        return name + "-replica";
    }

    /** Returns a time at which the bucket had the content of its snapshot. */
    String snapshotTime() {
        return Long.toString(snapshotMs);
    }

    ReplicationApi.AddTarget replicationTarget() {
        return new ReplicationApi.AddTarget(name, root.store(), replica(), true);
    }

    S3Request request(String method, String key) {
        return S3Request.of(method, name, key);
    }

    S3Request upload(String method, String key) {
        return request(method, key).with("uploadId", uploadIds.get(key));
    }

    S3Request annotation(String method, String key) {
        return request(method, key).with("annotation", "").with("annotationName", "n");
    }

    /** Replaces a setting as root. */
    void configure(String subresource, String document) throws IOException {
        root.s3().call(request("PUT", "").with(subresource, ""), document.getBytes(UTF_8));
    }

    List<ListedKeyVersion> versions() throws IOException {
        return new RemoteBucket(root.s3(), name, true, false).page("", Map.of(), 1_000).versions();
    }

    @Override
    public void close() {
        s3.close();
        admin.close();
    }
}
