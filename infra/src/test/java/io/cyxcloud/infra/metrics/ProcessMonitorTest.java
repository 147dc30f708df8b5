package io.cyxcloud.infra.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.config.CyxConfig;
import io.micrometer.core.instrument.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessMonitorTest {
    @TempDir Path folder;
    private final HttpClient client = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init")
    private ProcessMonitor monitor;

    @SuppressWarnings("NullAway.Init")
    private String address;

    @BeforeEach
    void start() throws IOException {
        Path target = folder.resolve("metrics/node.json");
        monitor = ProcessMonitor.serve(new CyxConfig.Metrics("127.0.0.1", 0, target), "node", 0);
        JsonNode told = new ObjectMapper().readTree(target.toFile()).get(0);
        assertThat(told.get("labels").get("role").asText()).isEqualTo("node");
        address = told.get("targets").get(0).asText();
    }

    @AfterEach
    void stop() {
        monitor.close();
        assertThat(folder.resolve("metrics")).isEmptyDirectory();
        client.close();
    }

    @Test
    void readinessIsWhatTheRolesSay() throws Exception {
        AtomicReference<Optional<String>> complaint = new AtomicReference<>(Optional.empty());
        assertThat(ask("readyz").body()).isEqualTo("process: has not started\n");
        monitor.vitals().expect("n1");
        assertThat(ask("readyz").body()).isEqualTo("n1: has not started\n");
        AutoCloseable watched = monitor.vitals().watch("n1", complaint::get);
        assertThat(ask("readyz").statusCode()).isEqualTo(200);
        complaint.set(Optional.of("disk lost"));
        assertThat(ask("readyz").statusCode()).isEqualTo(503);
        assertThat(ask("readyz").body()).isEqualTo("n1: disk lost\n");
        watched.close();
        assertThat(ask("readyz").body()).isEqualTo("n1: has stopped\n");
        assertThat(ask("healthz").statusCode()).isEqualTo(200);
        monitor.vitals().fail("another n1 runs");
        assertThat(ask("healthz").statusCode()).isEqualTo(503);
    }

    @Test
    void aRoleThatHangsIsNotReadyAndHoldsNobodyUp() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        var _ =
                monitor.vitals()
                        .watch(
                                "gateway",
                                () -> {
                                    try {
                                        hanging.await();
                                    } catch (InterruptedException e) {
                                        Thread.currentThread().interrupt();
                                    }
                                    return Optional.empty();
                                });
        assertThat(ask("readyz").body()).contains("gateway: did not respond");
        assertThat(ask("healthz").statusCode()).isEqualTo(200);
        hanging.countDown();
        assertThat(ask("readyz").statusCode()).isEqualTo(200);
    }

    @Test
    void metersOfARoleGoWithIt() throws Exception {
        MeterGroup group = monitor.meters().group();
        group.counter("cyxcloud.test.things", "Things", Tags.of("kind", "x")).increment(3);
        assertThat(ask("metrics").body())
                .contains("cyxcloud_test_things_total{kind=\"x\"} 3.0")
                .contains("# HELP jvm_memory_used_bytes")
                .contains("cyxcloud_kafka_producer_records_rate");
        group.close();
        assertThat(ask("metrics").body()).doesNotContain("cyxcloud_test_things");
    }

    @Test
    void aConfiguredPortMustBeFreeAndTheUsualOneNeedNot() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() ->
                            ProcessMonitor.serve(
                                    new CyxConfig.Metrics("127.0.0.1", port, Path.of("")),
                                    "node",
                                    0))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContaining("metrics.port");
            ProcessMonitor.serve(new CyxConfig.Metrics("127.0.0.1", 0, Path.of("")), "node", port)
                    .close();
        }
    }

    @Test
    void nothingElseIsAnswered() throws Exception {
        assertThat(ask("").statusCode()).isEqualTo(404);
        assertThat(ask("metrics/x").statusCode()).isEqualTo(404);
    }

    private HttpResponse<String> ask(String path) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/" + path)).build(),
                BodyHandlers.ofString());
    }
}
