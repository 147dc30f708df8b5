package io.cyxcloud.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProcessMonitorTest {
    @TempDir Path directory;
    private final HttpClient client = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init")
    private ProcessMonitor monitor;

    @SuppressWarnings("NullAway.Init")
    private String address;

    @BeforeEach
    void start() throws IOException {
        Path target = directory.resolve("metrics/disk.json");
        monitor = ProcessMonitor.serve(new CyxConfig.Metrics("127.0.0.1", 0, target), "disk", 0);
        JsonNode targetGroup = Json.MAPPER.readTree(target.toFile()).get(0);
        assertThat(targetGroup.get("labels").get("role").asText()).isEqualTo("disk");
        address = targetGroup.get("targets").get(0).asText();
    }

    @AfterEach
    void stop() {
        monitor.close();
        assertThat(directory.resolve("metrics")).isEmptyDirectory();
        client.close();
    }

    @Test
    void readinessFollowsRoleChecks() throws Exception {
        AtomicReference<Optional<String>> problem = new AtomicReference<>(Optional.empty());
        assertThat(get("readyz").body()).isEqualTo("process: has not started\n");
        monitor.healthChecks().expect("n1");
        assertThat(get("readyz").body()).isEqualTo("n1: has not started\n");
        AutoCloseable watched = monitor.healthChecks().register("n1", problem::get);
        assertThat(get("readyz").statusCode()).isEqualTo(200);
        problem.set(Optional.of("disk lost"));
        assertThat(get("readyz").statusCode()).isEqualTo(503);
        assertThat(get("readyz").body()).isEqualTo("n1: disk lost\n");
        watched.close();
        assertThat(get("readyz").body()).isEqualTo("n1: has stopped\n");
        assertThat(get("healthz").statusCode()).isEqualTo(200);
        monitor.healthChecks().fail("another n1 runs");
        assertThat(get("healthz").statusCode()).isEqualTo(503);
    }

    @Test
    void hungRoleIsNotReadyAndDoesNotBlockLiveness() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        var _ =
                monitor.healthChecks()
                        .register(
                                "gateway",
                                () -> {
                                    try {
                                        hanging.await();
                                    } catch (InterruptedException e) {
                                        Thread.currentThread().interrupt();
                                    }
                                    return Optional.empty();
                                });
        assertThat(get("readyz").body()).contains("gateway: did not respond");
        assertThat(get("healthz").statusCode()).isEqualTo(200);
        hanging.countDown();
        assertThat(get("readyz").statusCode()).isEqualTo(200);
    }

    @Test
    void closingGroupRemovesItsMeters() throws Exception {
        MeterGroup group = monitor.meters().group();
        group.counter(Metric.S3_ERRORS, "x").increment(3);
        assertThat(get("metrics").body())
                .contains("cyxcloud_s3_errors_total{code=\"x\"} 3.0")
                .contains("# HELP jvm_memory_used_bytes")
                .contains("cyxcloud_kafka_producer_records_rate");
        group.close();
        assertThat(get("metrics").body()).doesNotContain("cyxcloud_s3_errors");
    }

    @ParameterizedTest
    @EnumSource
    void scrapeShowsDocumentedNameAndLabels(Metric metric) {
        Object[] values = metric.labels().toArray();
        MeterGroup group = monitor.meters().group();
        switch (metric.type()) {
            case COUNTER -> group.functionCounter(metric, () -> 1, values);
            case GAUGE -> group.gauge(metric, () -> 1, values);
            case HISTOGRAM -> group.timer(metric, values).record(Duration.ZERO);
        }
        String series =
                metric.prometheusName() + (metric.type() == Metric.Type.HISTOGRAM ? "_count" : "");
        Exposition scrape = Exposition.parse(monitor.meters().scrape());
        assertThat(scrape.has(series)).as(series).isTrue();
        assertThat(scrape.labels(series)).containsExactlyInAnyOrderElementsOf(metric.labels());
    }

    @Test
    void onlyConfiguredPortMustBeFree() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() ->
                            ProcessMonitor.serve(
                                    new CyxConfig.Metrics("127.0.0.1", port, Path.of("")),
                                    "disk",
                                    0))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContaining("metrics.port");
            ProcessMonitor.serve(new CyxConfig.Metrics("127.0.0.1", 0, Path.of("")), "disk", port)
                    .close();
        }
    }

    @Test
    void unknownPathsReturn404() throws Exception {
        assertThat(get("").statusCode()).isEqualTo(404);
        assertThat(get("metrics/x").statusCode()).isEqualTo(404);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/" + path)).build(),
                BodyHandlers.ofString());
    }
}
