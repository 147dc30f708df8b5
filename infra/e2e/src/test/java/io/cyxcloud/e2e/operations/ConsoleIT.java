package io.cyxcloud.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.User;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Checks that a real cluster's console streams the events of a new object and shows it as fully
 * redundant.
 */
@ExtendWith(SharedCluster.class)
class ConsoleIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int ONE_CHUNK = 3 << 20;

    private final MachineCluster cluster;
    private final S3AsyncClient s3;
    private final String bucket;

    ConsoleIT(MachineCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void showsEventsObjectsAndHistory() throws IOException, InterruptedException {
        try (ConsoleClient console = new ConsoleClient(cluster)) {

            long beforeMs = System.currentTimeMillis();
            try (InputStream events = console.stream("events/stream?bucket=" + bucket)) {
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
                assertThat(lines.readLine()).startsWith(":"); // The subscription is active.
                s3.putObject(
                                b -> b.bucket(bucket).key("console/big"),
                                AsyncRequestBody.fromBytes(new byte[ONE_CHUNK]))
                        .join();
                // Events of slightly earlier writes may also arrive.
                assertThat(
                                lines.lines()
                                        .filter(line -> line.startsWith("data: "))
                                        .anyMatch(line -> line.contains("console/big")))
                        .isTrue();
            }
            awaitAllShardsAcknowledged(console);
            JsonNode usage = console.getJson("buckets/usage?names=" + bucket).at("/buckets/0");
            assertThat(usage.get("sizeBytes").asInt()).isEqualTo(ONE_CHUNK);
            assertThat(usage.get("owner").asText()).isEqualTo("root");
            assertShowsAllUsers(console);
            checkPointInTimeViews(console, beforeMs);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() ->
                            console.getJson("status").get("disks").size()
                                    == cluster.diskNames().size());
        }
    }

    private void assertShowsAllUsers(ConsoleClient console) {
        try (IamClient iam =
                IamClient.builder()
                        .endpointOverride(cluster.endpoint())
                        .region(Region.AWS_GLOBAL)
                        .credentialsProvider(cluster.credentials())
                        .build()) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(console.getJson("users").get("users"))
                                    .extracting(user -> user.get("name").asText())
                                    .containsExactlyInAnyOrderElementsOf(
                                            iam.listUsers().users().stream()
                                                    .map(User::userName)
                                                    .toList()));
        }
    }

    /** Checks the views from before the object was written and from before the cluster existed. */
    private void checkPointInTimeViews(ConsoleClient console, long beforeMs)
            throws IOException, InterruptedException {
        JsonNode window = console.getJson("history/window");
        assertThat(window.get("fromMs").asLong()).isLessThan(beforeMs);
        String range = "?bucket=%s&from=%d&to=%s".formatted(bucket, beforeMs, window.get("nowMs"));
        assertThat(console.getJson("history/diff" + range).get("changes"))
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.get("key").asText()).isEqualTo("console/big");
                    assertThat(change.hasNonNull("before")).isFalse();
                });
        // A write is acknowledged before the transaction with its event commits.
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        console.getJson(
                                                        "history/activity?bucket=%s&fromMs=%d&toMs=%d"
                                                                .formatted(
                                                                        bucket,
                                                                        beforeMs,
                                                                        System.currentTimeMillis()))
                                                .findValuesAsText("firstKey"))
                                .containsExactly("console/big"));
        assertThat(console.getJson("status?asOf=" + beforeMs).get("disks"))
                .hasSize(cluster.diskNames().size());
        assertThat(console.getJson("status?asOf=1").get("disks")).isEmpty();
    }

    private void awaitAllShardsAcknowledged(ConsoleClient console) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    JsonNode object =
                            console.getJson("objects/layout?bucket=" + bucket + "&key=console/big");
                    assertThat(object.get("version").get("sizeBytes").asInt()).isEqualTo(ONE_CHUNK);
                    assertThat(object.get("body").get("chunks")).isNotEmpty();
                    for (JsonNode chunk : object.get("body").get("chunks")) {
                        Set<String> disks = new HashSet<>();
                        chunk.get("shards")
                                .forEach(shard -> {
                                    if (shard.get("acknowledged").asBoolean()) {
                                        disks.add(shard.get("disk").asText());
                                    }
                                });
                        assertThat(disks).hasSize(14);
                        assertThat(chunk.get("available").asInt()).isEqualTo(14);
                    }
                });
    }
}
