package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Tests the AWS SDK's CRT client, which splits large objects into parts and ranges. */
@ExtendWith(SharedCluster.class)
class CrtClientIT {
    @Test
    void roundTripsPartsAndSmallObjects(TestCluster cluster, TestBucketClient objects) {
        try (S3AsyncClient crt =
                S3AsyncClient.crtBuilder()
                        .endpointOverride(cluster.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(cluster.credentials())
                        .forcePathStyle(true)
                        .minimumPartSizeInBytes(8L << 20)
                        .maxConcurrency(8)
                        .build()) {
            for (int size : new int[] {0, 1, 100_000, 8 << 20, 30_000_001}) {
                byte[] content = TestBucketClient.content("crt" + size, size);
                crt.putObject(
                                b -> b.bucket(objects.name()).key("crt/" + size),
                                AsyncRequestBody.fromBytes(content))
                        .join();
                assertThat(
                                crt.getObject(
                                                b -> b.bucket(objects.name()).key("crt/" + size),
                                                AsyncResponseTransformer.toBytes())
                                        .join()
                                        .asByteArrayUnsafe())
                        .as("%d bytes", size)
                        .isEqualTo(content);
            }
        }
    }
}
