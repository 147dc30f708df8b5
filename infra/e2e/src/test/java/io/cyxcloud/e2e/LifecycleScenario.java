package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

import java.time.Duration;
import java.util.List;

/** Tests bucket lifecycle rules in a cluster whose lifecycle day lasts one second. */
record LifecycleScenario(S3AsyncClient s3, String bucket) {
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(60);

    /**
     * Checks that an object, its noncurrent version, its delete marker and an incomplete upload all
     * expire.
     */
    void run() {
        s3.createBucket(b -> b.bucket(bucket)).join();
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

    private @Nullable String put(String key) {
        return s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString(key))
                .join()
                .expiration();
    }
}
