package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** Tests bucket lifecycle rules in a cluster whose lifecycle day lasts one second. */
@ExtendWith(SharedCluster.class)
class LifecycleIT {
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(60);

    private final S3AsyncClient s3;
    private final String bucket;

    LifecycleIT(TestBucketClient objects) {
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

    private @Nullable String put(String key) {
        return s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString(key))
                .join()
                .expiration();
    }
}
