package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.InventoryConfiguration;
import software.amazon.awssdk.services.s3.model.InventoryFormat;
import software.amazon.awssdk.services.s3.model.InventoryFrequency;
import software.amazon.awssdk.services.s3.model.InventoryIncludedObjectVersions;
import software.amazon.awssdk.services.s3.model.InventoryOptionalField;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Configures S3 Inventory for a bucket and reads the first report. */
@ExtendWith(SharedCluster.class)
class InventoryIT {
    private static final String STOCK = "stock";
    private static final String LISTS = "lists";
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(60);

    private final S3AsyncClient s3;

    InventoryIT(S3AsyncClient s3) {
        this.s3 = s3;
    }

    @Test
    void deliversInventoryReport() throws IOException {
        s3.createBucket(b -> b.bucket(STOCK)).join();
        s3.createBucket(b -> b.bucket(LISTS)).join();
        s3.putObject(b -> b.bucket(STOCK).key("one"), AsyncRequestBody.fromString("1")).join();
        InventoryConfiguration configuration =
                InventoryConfiguration.builder()
                        .id("daily")
                        .isEnabled(true)
                        .includedObjectVersions(InventoryIncludedObjectVersions.CURRENT)
                        .optionalFields(InventoryOptionalField.SIZE)
                        .schedule(s -> s.frequency(InventoryFrequency.DAILY))
                        .destination(d ->
                                d.s3BucketDestination(t ->
                                        t.bucket("arn:aws:s3:::" + LISTS)
                                                .format(InventoryFormat.CSV)))
                        .build();
        s3.putBucketInventoryConfiguration(
                        b -> b.bucket(STOCK).id("daily").inventoryConfiguration(configuration))
                .join();
        assertThat(
                        s3.getBucketInventoryConfiguration(b -> b.bucket(STOCK).id("daily"))
                                .join()
                                .inventoryConfiguration())
                .isEqualTo(configuration);
        assertThat(
                        s3.listBucketInventoryConfigurations(b -> b.bucket(STOCK))
                                .join()
                                .inventoryConfigurationList())
                .containsExactly(configuration);
        Awaitility.await("the manifest and its checksum")
                .atMost(REPORT_TIMEOUT)
                .until(() -> keys().stream().anyMatch(key -> key.endsWith("manifest.checksum")));
        String data = keys().stream().filter(key -> key.endsWith(".gz")).findAny().orElseThrow();
        try (GZIPInputStream lines = new GZIPInputStream(new ByteArrayInputStream(get(data)))) {
            assertThat(new String(lines.readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("\"stock\",\"one\",\"1\"\n");
        }
        s3.deleteBucketInventoryConfiguration(b -> b.bucket(STOCK).id("daily")).join();
        assertThat(
                        s3.listBucketInventoryConfigurations(b -> b.bucket(STOCK))
                                .join()
                                .inventoryConfigurationList())
                .isEmpty();
    }

    private List<String> keys() {
        return s3.listObjectsV2(b -> b.bucket(LISTS)).join().contents().stream()
                .map(S3Object::key)
                .toList();
    }

    private byte[] get(String key) {
        return s3.getObject(b -> b.bucket(LISTS).key(key), AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }
}
