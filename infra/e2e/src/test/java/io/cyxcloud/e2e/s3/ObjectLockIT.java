package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;

/** Tests retention periods and legal holds through the AWS SDK. */
@ExtendWith(SharedCluster.class)
class ObjectLockIT {
    private static final String BUCKET = "locked";

    private final S3AsyncClient s3;

    ObjectLockIT(S3AsyncClient s3) {
        this.s3 = s3;
    }

    @Test
    void objectLockProtectsVersions() {
        s3.createBucket(b -> b.bucket(BUCKET).objectLockEnabledForBucket(true)).join();
        Instant until = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.MILLIS);
        String governed =
                s3.putObject(
                                b ->
                                        b.bucket(BUCKET)
                                                .key("k")
                                                .objectLockMode(ObjectLockMode.GOVERNANCE)
                                                .objectLockRetainUntilDate(until),
                                AsyncRequestBody.fromString("x"))
                        .join()
                        .versionId();
        assertThat(head("k").objectLockRetainUntilDate()).isEqualTo(until);
        assertRejected(403, () -> delete("k", governed));
        s3.putObjectLegalHold(b ->
                        b.bucket(BUCKET)
                                .key("k")
                                .versionId(governed)
                                .legalHold(h -> h.status(ObjectLockLegalHoldStatus.ON)))
                .join();
        assertRejected(403, () -> deleteBypassing("k", governed));
        s3.putObjectLegalHold(b ->
                        b.bucket(BUCKET)
                                .key("k")
                                .legalHold(h -> h.status(ObjectLockLegalHoldStatus.OFF)))
                .join();
        assertRejected(
                403,
                () ->
                        s3.putObjectRetention(b ->
                                        b.bucket(BUCKET)
                                                .key("k")
                                                .retention(r ->
                                                        r.mode(ObjectLockRetentionMode.GOVERNANCE)
                                                                .retainUntilDate(
                                                                        until.minusSeconds(60))))
                                .join());
        deleteBypassing("k", governed);
        s3.putObjectLockConfiguration(b ->
                        b.bucket(BUCKET)
                                .objectLockConfiguration(c ->
                                        c.objectLockEnabled("Enabled")
                                                .rule(r ->
                                                        r.defaultRetention(
                                                                DefaultRetention.builder()
                                                                        .mode("COMPLIANCE")
                                                                        .days(1)
                                                                        .build()))))
                .join();
        String retained = put("kept", 1);
        assertThat(head("kept").objectLockMode()).isEqualTo(ObjectLockMode.COMPLIANCE);
        assertRejected(403, () -> deleteBypassing("kept", retained));
        assertRejected(
                409,
                () ->
                        s3.putBucketVersioning(b ->
                                        b.bucket(BUCKET)
                                                .versioningConfiguration(v ->
                                                        v.status(BucketVersioningStatus.SUSPENDED)))
                                .join());
    }

    private String put(String key, int sizeBytes) {
        return s3.putObject(
                        b -> b.bucket(BUCKET).key(key),
                        AsyncRequestBody.fromBytes(TestBucketClient.content(key, sizeBytes)))
                .join()
                .versionId();
    }

    private HeadObjectResponse head(String key) {
        return s3.headObject(b -> b.bucket(BUCKET).key(key)).join();
    }

    private DeleteObjectResponse delete(String key, String version) {
        return s3.deleteObject(b -> b.bucket(BUCKET).key(key).versionId(version)).join();
    }

    private void deleteBypassing(String key, String version) {
        s3.deleteObject(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .versionId(version)
                                .bypassGovernanceRetention(true))
                .join();
    }
}
