package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.cyxcloud.events.json.Json;

import org.awaitility.Awaitility;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that a real cluster's console streams the events of a new object and shows it as fully
 * redundant.
 */
final class ConsoleScenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int TWO_CHUNKS = 3 << 20;

    private final TestCluster cluster;
    private final S3AsyncClient s3;
    private final String bucket;
    private String cookie = "";

    ConsoleScenario(TestCluster cluster, S3AsyncClient s3, String bucket) {
        this.cluster = cluster;
        this.s3 = s3;
        this.bucket = bucket;
    }

    void run() throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            signIn(client);
            long beforeMs = System.currentTimeMillis();
            try (InputStream events =
                    client.send(
                                    request("events?bucket=" + bucket).build(),
                                    BodyHandlers.ofInputStream())
                            .body()) {
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
                assertThat(lines.readLine()).startsWith(":"); // The subscription is active.
                s3.putObject(
                                b -> b.bucket(bucket).key("console/big"),
                                AsyncRequestBody.fromBytes(new byte[TWO_CHUNKS]))
                        .join();
                // Events of slightly earlier writes may also arrive.
                assertThat(
                                lines.lines()
                                        .filter(line -> line.startsWith("data: "))
                                        .anyMatch(line -> line.contains("console/big")))
                        .isTrue();
            }
            awaitAllShardsAcknowledged(client);
            JsonNode listed = getJson(client, "objects?bucket=" + bucket + "&prefix=console/");
            assertThat(listed.get("objects").get(0).get("key").asText()).isEqualTo("console/big");
            assertThat(getJson(client, "buckets").get("buckets").findValuesAsText("name"))
                    .contains(bucket);
            assertThat(getJson(client, "users").get("users")).isEmpty();
            checkPointInTimeViews(client, beforeMs);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() ->
                            getJson(client, "status").get("nodes").size()
                                    == cluster.nodeNames().size());
        }
    }

    /** Checks the views from before the object was written and from before the cluster existed. */
    private void checkPointInTimeViews(HttpClient client, long beforeMs)
            throws IOException, InterruptedException {
        String asOf = "asOf=" + beforeMs;
        JsonNode listed = getJson(client, "objects?bucket=" + bucket + "&prefix=console/&" + asOf);
        assertThat(listed.get("objects")).isEmpty();
        assertThat(getJson(client, "buckets?" + asOf).get("buckets").findValuesAsText("name"))
                .contains(bucket);
        assertThat(getJson(client, "status?" + asOf).get("nodes"))
                .hasSize(cluster.nodeNames().size());
        JsonNode object = getJson(client, "object?bucket=" + bucket + "&key=console/big&" + asOf);
        assertThat(object.get("version").isNull()).isTrue();
        assertThat(getJson(client, "history").get("fromMs").asLong()).isLessThan(beforeMs);
        assertThat(getJson(client, "buckets?asOf=1").get("buckets")).isEmpty();
        assertThat(getJson(client, "status?asOf=1").get("nodes")).isEmpty();
    }

    private void awaitAllShardsAcknowledged(HttpClient client) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    JsonNode object =
                            getJson(client, "object?bucket=" + bucket + "&key=console/big");
                    assertThat(object.get("version").get("sizeBytes").asInt())
                            .isEqualTo(TWO_CHUNKS);
                    assertThat(object.get("body").get("chunks")).isNotEmpty();
                    for (JsonNode chunk : object.get("body").get("chunks")) {
                        Set<String> nodes = new HashSet<>();
                        chunk.get("shards")
                                .forEach(shard -> {
                                    if (shard.get("acknowledged").asBoolean()) {
                                        nodes.add(shard.get("node").asText());
                                    }
                                });
                        assertThat(nodes).hasSize(14);
                        assertThat(chunk.get("available").asInt()).isEqualTo(14);
                    }
                });
    }

    void signIn(HttpClient client) throws IOException, InterruptedException {
        String pair =
                Json.MAPPER
                        .createObjectNode()
                        .put("accessKey", cluster.roles().credentials().accessKey())
                        .put("secret", cluster.roles().credentials().secret())
                        .toString();
        String set =
                client.send(
                                request("session")
                                        .header("Content-Type", "application/json")
                                        .POST(BodyPublishers.ofString(pair))
                                        .build(),
                                BodyHandlers.discarding())
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow();
        cookie = set.substring(0, set.indexOf(';'));
    }

    JsonNode getJson(HttpClient client, String path) throws IOException, InterruptedException {
        var response = client.send(request(path).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(path + ": " + response.body()).isEqualTo(200);
        return Json.MAPPER.readTree(response.body());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create(
                                "http://127.0.0.1:%d/api/%s"
                                        .formatted(cluster.roles().ports().console(), path)))
                .timeout(TIMEOUT)
                .header("Cookie", cookie);
    }
}
