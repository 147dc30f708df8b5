package io.cyxcloud.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Tests {@code cyxcloud object} and {@code cyxcloud object history}. */
@ExtendWith(SharedCluster.class)
class ObjectHistoryIT {
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

    private final String data;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    ObjectHistoryIT(TestCluster cluster, TestBucketClient objects) {
        this.data = cluster.directory().toString();
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void showsObjectLocationAndHistory() throws IOException {
        String key = "looked/at";
        objects.put(key, 100);
        assertThat(show(key)).contains("100 bytes", "in the log");
        objects.put(key, 3_000_000);
        Awaitility.await("all 14 disks have acknowledged")
                .atMost(STORE_TIMEOUT)
                .until(() -> show(key).contains(" 14 of 14 shards") && !show(key).contains("?"));
        assertThat(show(key)).containsPattern(" 0:m1-d\\d+ .* 13:m1-d\\d+\n");
        JsonNode json = Json.MAPPER.readTree(show(key, "--json"));
        assertThat(json.required("chunks").path(0).required("shards")).hasSize(14);
        assertThat(show(key, "--version", newestVersion(history(key)))).isEqualTo(show(key));
        s3.deleteObject(b -> b.bucket(bucket).key(key)).join();
        assertThat(Commands.output(1, "object", bucket, key, "--data", data))
                .contains("there is no looked/at");
        assertThat(Commands.output(1, "object", "history", bucket, "never", "--data", data))
                .contains("no events for never");
        assertThat(history(key).lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("written: 100 bytes"),
                        line -> assertThat(line).contains("written: 3,000,000 bytes"),
                        line -> assertThat(line).contains("permanently deleted"));
        Awaitility.await("the chunk events")
                .atMost(STORE_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(history(key, "--shards"))
                                .contains("ChunkPlaced", "ShardStored", "ChunkComplete"));
    }

    /** The response to a write precedes the commit of its event. */
    @Test
    void historyIncludesEveryAcknowledgedWrite() {
        for (int count = 1; count <= 5; count++) {
            objects.put("rewritten", count);
            assertThat(history("rewritten").lines()).hasSize(count);
        }
    }

    private String show(String key, String... options) {
        return runCommand(Stream.of("object"), key, options);
    }

    private String history(String key, String... options) {
        return runCommand(Stream.of("object", "history"), key, options);
    }

    private String runCommand(Stream<String> command, String key, String... options) {
        return Commands.output(
                Stream.concat(
                                Stream.concat(command, Stream.of(bucket, key, "--data", data)),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String newestVersion(String history) {
        return history.substring(history.lastIndexOf("version ") + "version ".length()).strip();
    }
}
