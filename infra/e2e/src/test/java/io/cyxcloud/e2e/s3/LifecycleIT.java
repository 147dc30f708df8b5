package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Transition;

/** Tests bucket lifecycle rules in a cluster whose lifecycle day lasts one second. */
@ExtendWith(SharedCluster.class)
class LifecycleIT {
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(60);

    private static final int MIB = 1 << 20;
    private static final String CUSTOMER_KEY = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
    private static final String CUSTOMER_KEY_MD5 = "cLyPS3KoaSFGi/joRB3OUQ==";

    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    LifecycleIT(TestBucketClient objects) {
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    /**
     * Checks that an object, its noncurrent version, its delete marker and an incomplete upload all
     * expire.
     */
    @Test
    void expiresVersionsMarkersAndUploads() {

        s3.putBucketVersioning(b ->
                        b.bucket(bucket)
                                .versioningConfiguration(
                                        v -> v.status(BucketVersioningStatus.ENABLED)))
                .join();
        LifecycleRule rule =
                LifecycleRule.builder()
                        .id("short lived")
                        .status(ExpirationStatus.ENABLED)
                        .filter(f -> f.prefix("gone/"))
                        .expiration(e -> e.days(1))
                        .noncurrentVersionExpiration(n -> n.noncurrentDays(1))
                        .abortIncompleteMultipartUpload(a -> a.daysAfterInitiation(1))
                        .build();
        s3.putBucketLifecycleConfiguration(
                        b -> b.bucket(bucket).lifecycleConfiguration(c -> c.rules(rule)))
                .join();
        assertThat(s3.getBucketLifecycleConfiguration(b -> b.bucket(bucket)).join().rules())
                .containsExactly(rule);
        assertThat(put("gone/a")).contains("rule-id=\"short lived\"");
        assertThat(put("kept/a")).isNull();
        assertThat(
                        s3.createMultipartUpload(b -> b.bucket(bucket).key("gone/b"))
                                .join()
                                .abortRuleId())
                .isEqualTo("short lived");
        await().atMost(EXPIRY_TIMEOUT)
                .untilAsserted(() -> {
                    var remaining = s3.listObjectVersions(b -> b.bucket(bucket)).join();
                    assertThat(remaining.versions())
                            .extracting(ObjectVersion::key)
                            .containsExactly("kept/a");
                    assertThat(remaining.deleteMarkers()).isEmpty();
                    assertThat(s3.listMultipartUploads(b -> b.bucket(bucket)).join().uploads())
                            .isEqualTo(List.of());
                });
        s3.deleteBucketLifecycle(b -> b.bucket(bucket)).join();
        assertThatThrownBy(() -> s3.getBucketLifecycleConfiguration(b -> b.bucket(bucket)).join())
                .hasMessageContaining("lifecycle configuration does not exist");
    }

    /** The cluster stores STANDARD_IA as STANDARD, and GLACIER as COMPACT. */
    @Test
    void transitionsRenameOrRewriteEveryKindOfObject(TestCluster cluster) throws Exception {
        Map<String, Integer> sizes = Map.of("inline", 100, "packed", 200_000, "streamed", 2 * MIB);
        sizes.forEach(objects::put);
        byte[] secret = TestBucketClient.content(2 * MIB);
        s3.putObject(
                        b ->
                                b.bucket(bucket)
                                        .key("secret")
                                        .sseCustomerAlgorithm("AES256")
                                        .sseCustomerKey(CUSTOMER_KEY)
                                        .sseCustomerKeyMD5(CUSTOMER_KEY_MD5),
                        AsyncRequestBody.fromBytes(secret))
                .join();
        byte[] parts = TestBucketClient.content(5 * MIB + 10);
        putInTwoParts("parts", parts);
        List<S3Object> before = listing();

        for (String name : List.of("STANDARD_IA", "GLACIER")) {
            LifecycleRule rule =
                    LifecycleRule.builder()
                            .id("colder")
                            .status(ExpirationStatus.ENABLED)
                            .filter(f -> f.objectSizeGreaterThan(0L))
                            .transitions(Transition.builder().days(1).storageClass(name).build())
                            .build();
            s3.putBucketLifecycleConfiguration(
                            b -> b.bucket(bucket).lifecycleConfiguration(c -> c.rules(rule)))
                    .join();
            assertThat(s3.getBucketLifecycleConfiguration(b -> b.bucket(bucket)).join().rules())
                    .containsExactly(rule);
            await().atMost(EXPIRY_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(listing())
                                    .extracting(S3Object::storageClassAsString)
                                    .containsOnly(name));

            sizes.forEach((key, size) ->
                    assertThat(objects.get(key)).isEqualTo(TestBucketClient.content(key, size)));
            assertThat(objects.get("parts")).isEqualTo(parts);
            assertThat(
                            s3.getObject(
                                            b ->
                                                    b.bucket(bucket)
                                                            .key("secret")
                                                            .sseCustomerAlgorithm("AES256")
                                                            .sseCustomerKey(CUSTOMER_KEY)
                                                            .sseCustomerKeyMD5(CUSTOMER_KEY_MD5),
                                            AsyncResponseTransformer.toBytes())
                                    .join()
                                    .asByteArray())
                    .isEqualTo(secret);
        }
        assertThat(listing())
                .map(one -> one.toBuilder().storageClass("STANDARD").build())
                .isEqualTo(before);
        assertThat(
                        s3.headObject(b -> b.bucket(bucket).key("parts").partNumber(2))
                                .join()
                                .contentLength())
                .isEqualTo(10);
        assertThat(storedClasses(cluster)).hasSize(5).containsOnly("COMPACT");
        s3.deleteBucketLifecycle(b -> b.bucket(bucket)).join();
    }

    /** Returns the class of the first chunk of each object. */
    private List<String> storedClasses(TestCluster cluster) throws Exception {
        CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketId id = metadata.bucket(bucket).orElseThrow().bucket();
            return objects.keys().stream()
                    .map(key -> metadata.object(id, key).orElseThrow().version().body())
                    .map(body -> metadata.chunks(Objects.requireNonNull(body.firstStream()), 0, 1))
                    .map(chunks -> chunks.getFirst().storageClass())
                    .toList();
        }
    }

    private List<S3Object> listing() {
        return s3.listObjectsV2(b -> b.bucket(bucket)).join().contents();
    }

    private void putInTwoParts(String key, byte[] body) {
        String upload = s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).join().uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (byte[] part :
                List.of(
                        Arrays.copyOf(body, 5 * MIB),
                        Arrays.copyOfRange(body, 5 * MIB, body.length))) {
            int number = parts.size() + 1;
            String etag =
                    s3.uploadPart(
                                    b ->
                                            b.bucket(bucket)
                                                    .key(key)
                                                    .uploadId(upload)
                                                    .partNumber(number),
                                    AsyncRequestBody.fromBytes(part))
                            .join()
                            .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts)))
                .join();
    }

    private @Nullable String put(String key) {
        return s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString(key))
                .join()
                .expiration();
    }
}
