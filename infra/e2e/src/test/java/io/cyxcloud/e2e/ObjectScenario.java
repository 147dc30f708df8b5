package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.cyxcloud.events.json.Json;

import org.awaitility.Awaitility;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Tests {@code cyxcloud object show} and {@code cyxcloud object history}. */
final class ObjectScenario {
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

    private final String data;
    private final S3AsyncClient s3;
    private final String bucket;

    ObjectScenario(Path data, S3AsyncClient s3, String bucket) {
        this.data = data.toString();
        this.s3 = s3;
        this.bucket = bucket;
    }

    void run() throws IOException {
        String key = "looked/at";
        put(key, 100);
        assertThat(show(key)).contains("100 bytes", "in the log");
        put(key, 3_000_000);
        Awaitility.await("all 14 nodes have acknowledged")
                .atMost(STORE_TIMEOUT)
                .until(() -> show(key).contains(" 14 of 14 shards") && !show(key).contains("?"));
        assertThat(show(key)).containsPattern(" 0:dc[1-4]-n[1-4] .* 13:dc[1-4]-n[1-4]\n");
        JsonNode json = Json.MAPPER.readTree(show(key, "--json"));
        assertThat(json.required("chunks").path(0).required("shards")).hasSize(14);
        assertThat(show(key, "--version", newestVersion(history(key)))).isEqualTo(show(key));
        s3.deleteObject(b -> b.bucket(bucket).key(key)).join();
        assertThat(Commands.output(1, "object", "show", bucket, key, "--data", data))
                .contains("there is no looked/at");
        assertThat(Commands.output(1, "object", "history", bucket, "never", "--data", data))
                .contains("no events for never");
        assertThat(history(key).lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("written: 100 bytes"),
                        line -> assertThat(line).contains("written: 3,000,000 bytes"),
                        line -> assertThat(line).contains("permanently deleted"));
        assertThat(history(key, "--shards"))
                .contains("ChunkPlaced", "ShardStored", "ChunkComplete");
    }

    private String show(String key, String... options) {
        return runCommand("show", key, options);
    }

    private String history(String key, String... options) {
        return runCommand("history", key, options);
    }

    private String runCommand(String subcommand, String key, String... options) {
        return Commands.output(
                Stream.concat(
                                Stream.of("object", subcommand, bucket, key, "--data", data),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String newestVersion(String history) {
        return history.substring(history.lastIndexOf("version ") + "version ".length()).strip();
    }

    private void put(String key, int size) {
        s3.putObject(
                        b -> b.bucket(bucket).key(key),
                        AsyncRequestBody.fromBytes(TestBucketClient.content(key, size)))
                .join();
    }
}
