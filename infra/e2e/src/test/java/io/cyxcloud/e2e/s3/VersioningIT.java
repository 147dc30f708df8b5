package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** Tests object versions and delete markers through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class VersioningIT {
    private final S3AsyncClient s3;
    private final String bucket;

    VersioningIT(TestBucketClient objects) {
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void versionsAreKeptListedAndRemoved() {

        assertThat(put("k", 10)).isNull();
        setVersioning(BucketVersioningStatus.ENABLED);
        String small = put("k", 11);
        String large = put("k", 200_000);
        assertThat(List.of(small, large)).doesNotContain("null").doesNotHaveDuplicates();
        assertThat(get("k", small)).hasSize(11);
        assertThat(get("k", "null")).hasSize(10);
        assertThat(get("k", null)).isEqualTo(TestBucketClient.content("k", 200_000));
        assertThat(listed()).containsExactly(large, small, "null");

        DeleteObjectResponse deleted = s3.deleteObject(b -> b.bucket(bucket).key("k")).join();
        assertThat(deleted.deleteMarker()).isTrue();
        assertRejected(404, () -> get("k", null));
        assertRejected(405, () -> get("k", deleted.versionId()));
        assertThat(s3.listObjectsV2(b -> b.bucket(bucket)).join().contents()).isEmpty();
        assertThat(listed()).containsExactly(deleted.versionId(), large, small, "null");
        assertThat(delete("k", deleted.versionId()).deleteMarker()).isTrue();
        assertThat(get("k", null)).hasSize(200_000);

        String copy =
                s3.copyObject(b ->
                                b.sourceBucket(bucket)
                                        .sourceKey("k")
                                        .sourceVersionId(small)
                                        .destinationBucket(bucket)
                                        .destinationKey("copy"))
                        .join()
                        .versionId();
        assertThat(get("copy", copy)).isEqualTo(get("k", small));
        assertThat(delete("k", large).versionId()).isEqualTo(large);
        assertThat(get("k", null)).hasSize(11);

        setVersioning(BucketVersioningStatus.SUSPENDED);
        assertThat(put("k", 12)).isNull();
        assertThat(get("k", "null")).hasSize(12);
        assertThat(listed()).containsExactly(copy, "null", small);
        assertRejected(409, () -> s3.deleteBucket(b -> b.bucket(bucket)).join());
        empty();
        s3.deleteBucket(b -> b.bucket(bucket)).join();
    }

    private void setVersioning(BucketVersioningStatus status) {
        s3.putBucketVersioning(b -> b.bucket(bucket).versioningConfiguration(v -> v.status(status)))
                .join();
        assertThat(s3.getBucketVersioning(b -> b.bucket(bucket)).join().status()).isEqualTo(status);
    }

    private String put(String key, int sizeBytes) {
        return s3.putObject(
                        b -> b.bucket(bucket).key(key),
                        AsyncRequestBody.fromBytes(TestBucketClient.content(key, sizeBytes)))
                .join()
                .versionId();
    }

    private byte[] get(String key, @Nullable String version) {
        return s3.getObject(
                        b -> b.bucket(bucket).key(key).versionId(version),
                        AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }

    private DeleteObjectResponse delete(String key, String version) {
        return s3.deleteObject(b -> b.bucket(bucket).key(key).versionId(version)).join();
    }

    /**
     * Returns the version ids by key, newest first, in pages of two. Delete markers come first in
     * each page.
     */
    private List<String> listed() {
        List<String> ids = new ArrayList<>();
        ListObjectVersionsResponse page = page(null, null);
        while (true) {
            page.deleteMarkers().forEach(marker -> ids.add(marker.versionId()));
            page.versions().forEach(version -> ids.add(version.versionId()));
            if (!page.isTruncated()) {
                return ids;
            }
            page = page(page.nextKeyMarker(), page.nextVersionIdMarker());
        }
    }

    private ListObjectVersionsResponse page(@Nullable String key, @Nullable String version) {
        return s3.listObjectVersions(
                        b -> b.bucket(bucket).keyMarker(key).versionIdMarker(version).maxKeys(2))
                .join();
    }

    private void empty() {
        List<ObjectIdentifier> all =
                s3.listObjectVersions(b -> b.bucket(bucket)).join().versions().stream()
                        .map(v ->
                                ObjectIdentifier.builder()
                                        .key(v.key())
                                        .versionId(v.versionId())
                                        .build())
                        .toList();
        assertThat(
                        s3.deleteObjects(b -> b.bucket(bucket).delete(d -> d.objects(all)))
                                .join()
                                .deleted())
                .hasSameSizeAs(all);
    }
}
