package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the metrics of a development cluster's gateway. */
final class GatewayMetricsProbe {
    private static final String FREE = "cyxcloud_s3_memory_free_bytes";

    /** Upper bound on the connections that other tests' SDK clients keep open. */
    private static final int BACKGROUND_CONNECTIONS_MAX = 150;

    private final String address;
    private final double freeBytes;

    /** Records the baseline. The gateway must be idle. */
    GatewayMetricsProbe(Path directory) throws IOException {
        this.address = "http://" + MetricsScenario.address(directory) + "/metrics";
        this.freeBytes = value(FREE);
    }

    /** Returns the number of InternalError responses so far, whether or not a client saw them. */
    double internalErrorCount() throws IOException {
        return value("cyxcloud_s3_errors_total{code=\"InternalError\"}");
    }

    /** Waits until no request is in flight and all connections and chunk buffers are released. */
    void awaitIdle() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    assertThat(value("cyxcloud_s3_in_flight")).as("in flight").isZero();
                    assertThat(value(FREE)).as("free memory").isEqualTo(freeBytes);
                    assertThat(value("cyxcloud_s3_connections"))
                            .as("connections")
                            .isLessThan(BACKGROUND_CONNECTIONS_MAX);
                });
    }

    private double value(String series) throws IOException {
        try (InputStream in = URI.create(address).toURL().openStream()) {
            return MetricsScenario.value(new String(in.readAllBytes(), UTF_8), series);
        }
    }
}
