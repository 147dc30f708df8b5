package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.metrics.DeployedQuery;
import io.cyxcloud.server.metrics.Exposition;

import org.awaitility.Awaitility;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that requests are counted, that the process reports ready, and that every metric used by
 * dashboards and alerts is exported.
 */
final class MetricsScenario {
    private static final int SIZE = 100_000;

    private final KafkaAccess kafka;
    private final S3AsyncClient s3;
    private final String bucket;
    private final String address;

    MetricsScenario(Path directory, KafkaAccess kafka, S3AsyncClient s3, String bucket)
            throws IOException {
        this.kafka = kafka;
        this.s3 = s3;
        this.bucket = bucket;
        this.address = address(directory);
    }

    /** Returns the metrics address of the development cluster in a directory. */
    static String address(Path directory) throws IOException {
        return Json.MAPPER
                .readTree(directory.resolve("metrics/dev.json").toFile())
                .get(0)
                .get("targets")
                .get(0)
                .asText();
    }

    void run() throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(get(client, "readyz").body()).isEqualTo("ready\n");
            assertThat(get(client, "healthz").statusCode()).isEqualTo(200);
            String before = get(client, "metrics").body();
            String requestId =
                    s3.putObject(
                                    b -> b.bucket(bucket).key("counted"),
                                    AsyncRequestBody.fromBytes(new byte[SIZE]))
                            .join()
                            .responseMetadata()
                            .requestId();
            s3.getObject(b -> b.bucket(bucket).key("counted"), AsyncResponseTransformer.toBytes())
                    .join();
            Awaitility.await()
                    .untilAsserted(() -> {
                        String after = get(client, "metrics").body();
                        for (String operation : new String[] {"put_object", "get_object"}) {
                            String count =
                                    "cyxcloud_s3_requests_seconds_count{operation=\"%s\",outcome=\"done\"}"
                                            .formatted(operation);
                            assertThat(value(after, count)).isGreaterThan(value(before, count));
                        }
                        for (String bytes : new String[] {"received", "sent"}) {
                            String total = "cyxcloud_s3_%s_bytes_total".formatted(bytes);
                            assertThat(value(after, total) - value(before, total))
                                    .isGreaterThanOrEqualTo(SIZE);
                        }
                        assertThat(value(after, "cyxcloud_cluster_nodes{health=\"healthy\"}"))
                                .isEqualTo(14);
                        assertThat(
                                        value(
                                                after,
                                                "cyxcloud_metadata_applied_offset{partition=\"0\",table=\"buckets\"}"))
                                .isNotNegative();
                        Exposition exposition = Exposition.parse(after);
                        assertThat(DeployedQuery.all())
                                .flatExtracting(query -> query.unknownNames(exposition))
                                .isEmpty();
                    });
            awaitRecord(requestId);
        }
    }

    /** Waits for the access log record with the request id that the client received. */
    private void awaitRecord(String requestId) {
        List<AccessRecord> found = new ArrayList<>();
        EventTail<AccessRecord> tail =
                new EventTail<>(kafka, Topics.ACCESS_LOG, EventTail.From.BEGINNING);
        try {
            Awaitility.await()
                    .untilAsserted(() -> {
                        tail.drain((_, _, request) -> {
                            if (request.requestId().equals(requestId)) {
                                found.add(request);
                            }
                        });
                        assertThat(found).hasSize(1);
                    });
        } finally {
            tail.closeIdle();
        }
        AccessRecord put = found.getFirst();
        assertThat(put.operation()).isEqualTo("put_object");
        assertThat(put.bucket()).isEqualTo(bucket);
        assertThat(put.key()).isEqualTo("counted");
        assertThat(put.status()).isEqualTo(200);
        assertThat(put.requester()).isEqualTo("cyxcloud-root");
        assertThat(put.bytesIn()).isGreaterThanOrEqualTo(SIZE);
    }

    /** Returns the value of a series, or 0 if it is absent. */
    static double value(String metrics, String series) {
        Matcher found =
                Pattern.compile("^" + Pattern.quote(series) + " (\\S+)$", Pattern.MULTILINE)
                        .matcher(metrics);
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }

    private HttpResponse<String> get(HttpClient client, String path)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/" + path)).build(),
                BodyHandlers.ofString());
    }
}
