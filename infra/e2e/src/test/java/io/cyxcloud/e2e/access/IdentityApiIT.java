package io.cyxcloud.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.bucket.BucketApi;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.migration.MigrationApi;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Manages identities over HTTP, as root and as restricted users. */
@ExtendWith(SharedCluster.class)
class IdentityApiIT {
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(30);
    private static final String SECRET = "a/chosen+secret";
    private static final PolicyApi.Holder USERS = PolicyApi.of(EntityKind.USER);

    private final MachineCluster cluster;

    IdentityApiIT(MachineCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void chosenKeyAndBuiltInPolicyWorkInS3(S3AsyncClient s3) throws Exception {
        s3.createBucket(b -> b.bucket("api-photos")).join();
        try (AdminClient root = root();
                AdminClient _ = user(root, "api-reader", "read-only:api-photos");
                S3AsyncClient reader =
                        S3AsyncClient.builder()
                                .httpClientBuilder(TestCluster.httpClient())
                                .endpointOverride(cluster.endpoint())
                                .region(Region.US_EAST_1)
                                .forcePathStyle(true)
                                .credentialsProvider(
                                        StaticCredentialsProvider.create(
                                                AwsBasicCredentials.create("api-reader", SECRET)))
                                .build()) {
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> reader.listObjectsV2(b -> b.bucket("api-photos")).join() != null);
            assertThatThrownBy(
                            () -> reader.deleteObject(b -> b.bucket("api-photos").key("k")).join())
                    .hasMessageContaining("403");
            assertThat(check(root, "s3:GetObject").allowed()).isTrue();
            assertThat(check(root, "s3:DeleteObject").allowed()).isFalse();
            s3.putBucketPolicy(b ->
                            b.bucket("api-photos")
                                    .policy(
                                            "{\"Statement\":{\"Effect\":\"Deny\",\"Principal\":\"*\",\"Action\":\"s3:GetObject\",\"Resource\":\"arn:aws:s3:::api-photos/*\"}}"))
                    .join();
            assertThat(check(root, "s3:GetObject"))
                    .isEqualTo(new PolicyApi.AccessResult(false, "The bucket policy denies it."));

            assertStatus(
                    409,
                    () ->
                            root.call(
                                    UserApi.CREATE_KEY,
                                    new UserApi.NewKey(
                                            "api-reader",
                                            cluster.root().accessKey(),
                                            SECRET,
                                            null,
                                            null,
                                            null)));
            assertStatus(
                    400,
                    () ->
                            root.call(
                                    UserApi.CREATE_KEY,
                                    new UserApi.NewKey(
                                            "api-reader", "other", "short", null, null, null)));
            assertStatus(400, () -> root.call(PolicyApi.DELETE, new UserApi.Name("read-only")));
        }
    }

    @Test
    void denyOfAnIamActionHoldsOnTheAdminApi() throws Exception {
        try (AdminClient root = root();
                AdminClient admin = user(root, "api-team-admin", "administrator");
                AdminClient plain = user(root, "api-team-plain", "read-write")) {
            UserApi.UserPage first =
                    admin.call(UserApi.LIST, new UserApi.UserQuery("api-team", null, 1));
            assertThat(first.users())
                    .extracting(UserApi.User::name)
                    .containsExactly("api-team-admin");
            UserApi.UserPage second =
                    admin.call(UserApi.LIST, new UserApi.UserQuery("api-team", first.next(), 1));
            assertThat(second.users())
                    .extracting(UserApi.User::name)
                    .containsExactly("api-team-plain");
            assertThat(second.next()).isNull();

            assertStatus(
                    403,
                    () ->
                            plain.call(
                                    USERS.attach(),
                                    new PolicyApi.Binding("api-team-plain", "administrator")));
            assertStatus(
                    404,
                    () -> plain.call(UserApi.DELETE_OWN_KEY, new UserApi.KeyId("api-team-admin")));
            String own = plain.call(UserApi.CREATE_OWN_KEY, None.VALUE).accessKey();
            var _ = plain.call(UserApi.DELETE_OWN_KEY, new UserApi.KeyId(own));

            String deny =
                    "{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"iam:*AccessKey*\",\"Resource\":\"%s\"}}"
                            .formatted(second.users().getFirst().arn());
            for (String name : List.of("api-team-admin", "api-team-plain")) {
                var _ = root.call(USERS.put(), new PolicyApi.Inline(name, "deny", deny));
            }
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .untilAsserted(() ->
                            assertStatus(403, () -> plain.call(UserApi.LIST_OWN_KEYS, None.VALUE)));
            assertStatus(403, () -> plain.call(UserApi.CREATE_OWN_KEY, None.VALUE));
            assertStatus(
                    403, () -> admin.call(UserApi.DELETE_KEY, new UserApi.KeyId("api-team-plain")));
            assertThat(admin.call(UserApi.GET, new UserApi.Name("api-team-plain")).keys()).isNull();
            assertThat(admin.call(UserApi.LIST_OWN_KEYS, None.VALUE).keys()).hasSize(1);
        }
    }

    @Test
    void aMemberHasOnlyWhatWasGrantedAndADenyBindsRoot(S3AsyncClient s3) throws Exception {
        String bucket = "api-limited";
        s3.createBucket(b -> b.bucket(bucket)).join();
        try (AdminClient root = root();
                AdminClient _ = user(root, "api-member", "read-write:" + bucket);
                RawS3Client member = store("api-member", SECRET).open()) {
            awaitSuccess(member, S3Request.of("PUT", bucket, "k"));
            for (S3Request request :
                    List.of(
                            S3Request.of("PUT", "api-another", ""),
                            S3Request.of("PUT", bucket, "").with("policy", ""))) {
                assertThatThrownBy(() -> member.call(request)).hasMessageContaining("AccessDenied");
            }
            var quota = new UserApi.QuotaChange("api-member", new UserApi.UserQuota(1, 0, 0));
            assertStatus(400, () -> root.call(UserApi.SET_QUOTA, quota));

            String deny =
                    "{\"Statement\":{\"Effect\":\"Deny\",\"Principal\":\"*\",\"Action\":\"s3:DeleteObject\",\"Resource\":\"arn:aws:s3:::api-limited/*\"}}";
            s3.putBucketPolicy(b -> b.bucket(bucket).policy(deny)).join();
            assertThatThrownBy(() -> s3.deleteObject(b -> b.bucket(bucket).key("k")).join())
                    .hasMessageContaining("403");
            var purge = new PurgeApi.Request(bucket, "k", null, null, false, false);
            assertStatus(403, () -> root.call(PurgeApi.OBJECT, purge));
            s3.deleteBucketPolicy(b -> b.bucket(bucket)).join();
            s3.deleteObject(b -> b.bucket(bucket).key("k")).join();
        }
    }

    @Test
    void neitherACopyNorAWildcardReachesATenantsBucket(S3AsyncClient s3) throws Exception {
        String name = "api-tenant";
        try (AdminClient root = root();
                AdminClient outsider = user(root, "api-outsider", "read-write");
                RawS3Client outsiders = store("api-outsider", SECRET).open();
                RawS3Client tenant = store(name, SECRET).open()) {
            String quotas =
                    "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":[\"admin:SetBucketQuota\",\"iam:CreateUser\"],\"Resource\":\"*\"}}";
            var _ = root.call(USERS.put(), new PolicyApi.Inline("api-outsider", "p", quotas));
            var _ = root.call(UserApi.CREATE, new UserApi.NewUser(name, null, true));
            var _ =
                    root.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(name, name, SECRET, null, null, null));
            awaitSuccess(tenant, S3Request.of("PUT", name, ""));

            assertThatThrownBy(() -> outsiders.call(S3Request.of("PUT", name, "k")))
                    .hasMessageContaining("AccessDenied");
            var another = new UserApi.NewUser("api-own", null, true);
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> outsider.call(UserApi.CREATE, another))
                                    .hasMessageContaining("admin:CreateTenant"));
            var quota = new BucketApi.QuotaRequest(name, 1L, 1L);
            assertStatus(403, () -> outsider.call(BucketApi.SET_QUOTA, quota));
            RemoteStore source = store(cluster.root().accessKey(), cluster.root().secret());
            for (boolean readThrough : List.of(false, true)) {
                var start =
                        new MigrationApi.StartRequest(source, name, false, 0, readThrough, null);
                assertThatThrownBy(() -> root.call(MigrationApi.START, start))
                        .hasMessageContaining("belongs to another account");
            }
            s3.createBucket(b -> b.bucket("api-source")).join();
            s3.putBucketVersioning(b ->
                            b.bucket("api-source")
                                    .versioningConfiguration(v -> v.status("Enabled")))
                    .join();
            var target = new ReplicationApi.AddTarget("api-source", source, name, false);
            assertThatThrownBy(() -> root.call(ReplicationApi.ADD, target))
                    .hasMessageContaining("belongs to another account");
        }
    }

    private RemoteStore store(String accessKey, String secret) {
        return new RemoteStore(
                cluster.endpoint().toString(), "us-east-1", accessKey, secret, null, null);
    }

    private static void awaitSuccess(RawS3Client client, S3Request request) {
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.call(request) != null);
    }

    @Test
    void aKeyWithLimitsCannotEscapeThem() throws Exception {
        String policy =
                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"iam:*\",\"Resource\":\"*\"}}";
        long expiresMs = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        UserApi.Name name = new UserApi.Name("api-restricted");
        try (AdminClient root = root()) {
            var _ = root.call(UserApi.CREATE, new UserApi.NewUser(name.name(), null, false));
            var _ = root.call(USERS.attach(), new PolicyApi.Binding(name.name(), "administrator"));
            var _ =
                    root.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(
                                    name.name(), name.name(), SECRET, policy, expiresMs, null));
        }
        try (AdminClient limited = connect(name.name(), SECRET)) {
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> limited.call(UserApi.LIST_KEYS, name) != null);
            assertThat(limited.call(UserApi.LIST_KEYS, name).keys())
                    .singleElement()
                    .matches(key -> key.restricted() && key.expiresMs() == expiresMs);
            assertThat(limited.call(UserApi.GET_KEY_POLICY, new UserApi.KeyId(name.name())))
                    .isEqualTo(new UserApi.KeyPolicy(policy));
            assertStatus(403, () -> limited.call(UserApi.CREATE_OWN_KEY, None.VALUE));
            UserApi.NewKey another = new UserApi.NewKey(name.name(), null, null, null, null, null);
            assertStatus(403, () -> limited.call(UserApi.CREATE_KEY, another));
        }
    }

    private static PolicyApi.AccessResult check(AdminClient root, String action) throws Exception {
        return root.call(
                PolicyApi.CHECK,
                new PolicyApi.AccessQuery("api-reader", action, "api-photos", "k"));
    }

    /** Creates a user whose access key is its name, and waits until the console accepts it. */
    private AdminClient user(AdminClient root, String name, String policy) throws Exception {
        var _ = root.call(UserApi.CREATE, new UserApi.NewUser(name, null, false));
        var _ = root.call(USERS.attach(), new PolicyApi.Binding(name, policy));
        var _ =
                root.call(
                        UserApi.CREATE_KEY,
                        new UserApi.NewKey(name, name, SECRET, null, null, null));
        AdminClient client = connect(name, SECRET);
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.call(UserApi.LIST_OWN_KEYS, None.VALUE) != null);
        return client;
    }

    private AdminClient root() throws InterruptedException {
        return connect(cluster.root().accessKey(), cluster.root().secret());
    }

    private AdminClient connect(String accessKey, String secret) throws InterruptedException {
        return HttpAdminClient.connect(
                cluster.console(),
                () ->
                        new RequestSigner(
                                accessKey, secret, null, "us-east-1", HttpAdminClient.SERVICE));
    }

    private static void assertStatus(int status, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.status()).isEqualTo(status));
    }
}
