package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.object.AttributeValue;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the headers with which a write keeps its time and ETag from another store. */
@ExtendWith(SharedCluster.class)
class ImportIT {
    private static final String TIME = "2019-03-04T05:06:07Z";

    private final TestCluster cluster;
    private final TestBucketClient objects;
    private final RootCredentials root;

    ImportIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.root = cluster.root();
    }

    @Test
    void keepsTimesAndEtagsAndAppliesEachVersionOnce() throws IOException {
        String bucket = objects.name();
        objects.client()
                .putBucketVersioning(
                        b -> b.bucket(bucket).versioningConfiguration(v -> v.status("Enabled")))
                .join();
        try (RawS3Client s3 = client(root.accessKey(), root.secret())) {
            S3Request first =
                    imported("PUT", bucket, "none")
                            .withHeaders(Map.of(ImportHeaders.ETAG, "opaque-3"));
            String id = s3.call(first, new byte[10]).first("x-amz-version-id");
            assertThatThrownBy(() -> s3.call(first)).hasMessageContaining("412");
            assertThat(s3.read(S3Request.of("GET", bucket, "k").with("partNumber", "1")))
                    .hasSize(10);
            assertThatThrownBy(() -> s3.call(imported("DELETE", bucket, id + " other")))
                    .hasMessageContaining("412");
            S3Request marker = imported("DELETE", bucket, id + " opaque-3");
            var _ = s3.call(marker);
            assertThatThrownBy(() -> s3.call(marker)).hasMessageContaining("412");
            assertThatThrownBy(() -> s3.call(first))
                    .as("a deleted key")
                    .hasMessageContaining("412");
            for (Map<String, String> invalid :
                    List.of(
                            Map.of(ImportHeaders.TIME, "2999-01-01T00:00:00Z"),
                            Map.of(ImportHeaders.ETAG, "a b"),
                            Map.of(ImportHeaders.AFTER, "?"),
                            Map.of("if-none-match", "*"))) {
                assertThatThrownBy(() -> s3.call(first.withHeaders(invalid)))
                        .as("%s", invalid)
                        .hasMessageContaining("400");
            }
            assertThatThrownBy(() ->
                            s3.call(first.withHeaders(Map.of("x-amz-copy-source", bucket + "/k"))))
                    .hasMessageContaining("x-cyx-import");
        }
        var listed = objects.client().listObjectVersions(b -> b.bucket(bucket)).join();
        assertThat(listed.versions().stream().map(one -> one.eTag() + one.lastModified()))
                .containsExactly("\"opaque-3\"" + TIME);
        assertThat(listed.deleteMarkers().stream().map(one -> one.lastModified().toString()))
                .containsExactly(TIME);
    }

    @Test
    void evenTheOwnerOfABucketNeedsTheAction() throws Exception {
        String name = objects.name() + "-own";
        RequestSigner signer =
                new RequestSigner(
                        root.accessKey(),
                        root.secret(),
                        null,
                        "us-east-1",
                        HttpAdminClient.SERVICE);
        try (AdminClient admin = HttpAdminClient.connect(cluster.endpoint(), () -> signer);
                RawS3Client s3 = client(name, "a-chosen-secret")) {
            var _ = admin.call(UserApi.CREATE, new UserApi.NewUser(name, null, true));
            allow(admin, name, "*");
            var _ =
                    admin.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(name, name, "a-chosen-secret", null, null, null));
            awaitSuccess(s3, S3Request.of("PUT", name, ""));
            String policy =
                    "{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"cyx:ImportObject\",\"Resource\":\"arn:aws:s3:::%s/*\"}}"
                            .formatted(name);
            var _ =
                    s3.call(
                            S3Request.of("PUT", name, "").with("policy", ""),
                            policy.getBytes(StandardCharsets.UTF_8));
            for (S3Request request :
                    List.of(
                            imported("PUT", name, "none"),
                            imported("DELETE", name, "none"),
                            imported("POST", name, "none")
                                    .with("uploadId", UUID.randomUUID().toString()))) {
                assertThatThrownBy(() -> s3.call(request)).hasMessageContaining("AccessDenied");
            }
            allow(admin, name, "cyx:ImportObject");
            awaitSuccess(s3, imported("PUT", name, "none"));

            S3Request value =
                    S3Request.of("GET", name, "k")
                            .with("attributes", "")
                            .withHeaders(Map.of("x-amz-object-attributes", AttributeValue.NAME));
            assertThat(s3.readXml(value).childText(AttributeValue.NAME)).isNotEmpty();
            for (String part : List.of("Tagging", "Acl", "Retention", "LegalHold")) {
                var _ =
                        s3.call(
                                S3Request.of("PUT", name, "").with("policy", ""),
                                policy.replace("Allow", "Deny")
                                        .replace("cyx:ImportObject", "s3:GetObject" + part)
                                        .getBytes(StandardCharsets.UTF_8));
                assertThatThrownBy(() -> s3.read(value))
                        .as("the attribute value without %s", part)
                        .hasMessageContaining("AccessDenied");
            }
        }
    }

    @Test
    void verificationFindsOtherBytesBehindTheSameEtag() throws IOException {
        String other = objects.name() + "-other";
        try (RawS3Client s3 = client(root.accessKey(), root.secret())) {
            var _ = s3.call(S3Request.of("PUT", other, ""));
            byte[] content = new byte[200_000];
            for (String bucket : List.of(objects.name(), other)) {
                content[content.length - 1]++;
                var _ =
                        s3.call(
                                imported("PUT", bucket, "none")
                                        .withHeaders(Map.of(ImportHeaders.ETAG, "same")),
                                content);
            }
            RunLedger ledger = new RunLedger(other, MigrationProgress.START, _ -> {}, _ -> {});
            new BucketMigration(
                            s3, objects.name(), s3, other, RunMode.VERIFY_CONTENT, false, ledger)
                    .run();
            assertThat(ledger.progress().totals().problems()).isOne();
            assertThat(ledger.progress().findings().getLast().text()).startsWith("the content of");
        }
    }

    @Test
    void copiesThePublicAccessBlock() throws IOException {
        String other = objects.name() + "-other";
        objects.client()
                .putPublicAccessBlock(b ->
                        b.bucket(objects.name())
                                .publicAccessBlockConfiguration(c -> c.restrictPublicBuckets(true)))
                .join();
        try (RawS3Client s3 = client(root.accessKey(), root.secret())) {
            var _ = s3.call(S3Request.of("PUT", other, ""));
            new BucketMigration(
                            s3,
                            objects.name(),
                            s3,
                            other,
                            RunMode.COPY,
                            false,
                            new RunLedger(other, MigrationProgress.START, _ -> {}, _ -> {}))
                    .run();
        }
        assertThat(
                        objects.client()
                                .getPublicAccessBlock(b -> b.bucket(other))
                                .join()
                                .publicAccessBlockConfiguration()
                                .restrictPublicBuckets())
                .isTrue();
    }

    private static void allow(AdminClient admin, String user, String action) throws Exception {
        var _ =
                admin.call(
                        PolicyApi.of(EntityKind.USER).put(),
                        new PolicyApi.Inline(
                                user,
                                "p",
                                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"%s\",\"Resource\":\"*\"}}"
                                        .formatted(action)));
    }

    private static void awaitSuccess(RawS3Client s3, S3Request request) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> s3.call(request));
    }

    private static S3Request imported(String method, String bucket, String after) {
        return S3Request.of(method, bucket, "k")
                .withHeaders(Map.of(ImportHeaders.TIME, TIME, ImportHeaders.AFTER, after));
    }

    private RawS3Client client(String key, String secret) {
        return RawS3Client.of(
                cluster.endpoint(), new RequestSigner(key, secret, null, "us-east-1", "s3"), null);
    }
}
