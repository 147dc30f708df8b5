package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.testkit.cluster.SharedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketLogsPermission;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.TargetGrant;
import software.amazon.awssdk.services.s3.model.Type;

/** Tests server access logging to a bucket. */
@ExtendWith(SharedCluster.class)
class AccessLogIT {
    private final S3AsyncClient s3;

    AccessLogIT(S3AsyncClient s3) {
        this.s3 = s3;
    }

    @Test
    void deliversServerAccessLogs() {
        s3.createBucket(b -> b.bucket("logged")).join();
        s3.createBucket(b ->
                        b.bucket("logged-requests").objectOwnership(ObjectOwnership.OBJECT_WRITER))
                .join();
        String auditor = "a".repeat(64);
        TargetGrant grant =
                TargetGrant.builder()
                        .grantee(g -> g.type(Type.CANONICAL_USER).id(auditor))
                        .permission(BucketLogsPermission.READ)
                        .build();
        s3.putBucketLogging(b ->
                        b.bucket("logged")
                                .bucketLoggingStatus(s ->
                                        s.loggingEnabled(l ->
                                                l.targetBucket("logged-requests")
                                                        .targetPrefix("l/")
                                                        .targetGrants(grant))))
                .join();
        s3.putObject(b -> b.bucket("logged").key("seen"), AsyncRequestBody.fromString("x")).join();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    StringBuilder lines = new StringBuilder();
                    for (S3Object log :
                            s3.listObjectsV2(b -> b.bucket("logged-requests")).join().contents()) {
                        assertThat(log.key()).startsWith("l/");
                        assertThat(
                                        s3.getObjectAcl(b ->
                                                        b.bucket("logged-requests").key(log.key()))
                                                .join()
                                                .grants())
                                .extracting(given -> given.grantee().id())
                                .hasSize(2)
                                .contains(auditor);
                        lines.append(
                                s3.getObject(
                                                b -> b.bucket("logged-requests").key(log.key()),
                                                AsyncResponseTransformer.toBytes())
                                        .join()
                                        .asUtf8String());
                    }
                    assertThat(lines.toString()).contains(" REST.PUT.OBJECT seen ");
                });
    }
}
