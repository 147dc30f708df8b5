package io.cyxcloud.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Network;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Needs Docker and the image named by {@code CYX_IMAGE}. */
class CyxCloudContainerIT {
    @Test
    void acceptsUploadsOnceStarted() {
        String image = System.getenv().getOrDefault("CYX_IMAGE", "cyxcloud");
        String content = "content".repeat(300_000);
        // The temporary engine of .ci/containers has no default network.
        try (Network network = Network.newNetwork();
                var store = new CyxCloudContainer(image).withBucket("one").withBucket("two")) {
            store.withNetwork(network).start();
            try (S3Client s3 =
                    S3Client.builder()
                            .endpointOverride(store.endpoint())
                            .region(Region.US_EAST_1)
                            .forcePathStyle(true)
                            .credentialsProvider(() ->
                                    AwsBasicCredentials.create(
                                            store.accessKey(), store.secretKey()))
                            .build()) {
                s3.putObject(put -> put.bucket("two").key("a"), RequestBody.fromString(content));

                assertThat(s3.getObjectAsBytes(get -> get.bucket("two").key("a")).asUtf8String())
                        .isEqualTo(content);
                assertThat(s3.listBuckets().buckets()).hasSize(2);
            }
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        try (InputStream page = store.console().toURL().openStream()) {
                            assertThat(page).asString(StandardCharsets.UTF_8).contains("<html");
                        }
                    });
        }
    }
}
