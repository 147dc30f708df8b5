package io.cyxcloud.e2e.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.MachineCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Reads the metrics of a test server's gateway. */
public final class GatewayMetricsProbe {
    private static final String FREE = "cyxcloud_s3_memory_free_bytes";

    /** Upper bound on the connections that other tests' SDK clients keep open. */
    private static final int BACKGROUND_CONNECTIONS_MAX = 150;

    private final String address;
    private final double freeBytes;

    public GatewayMetricsProbe(MachineCluster cluster) {
        this.address = "http://" + cluster.metricsAddress() + "/metrics";
        // A sample would miss the memory that late shard writes and background work still hold.
        this.freeBytes =
                (double)
                        ResourceBudget.ofProcess()
                                .bytesInFlightMax(
                                        cluster.configuration(PeerRole.OPERATOR).load().ingest());
    }

    /** Returns the number of InternalError responses so far, whether or not a client saw them. */
    public double internalErrorCount() throws IOException {
        return value("cyxcloud_s3_errors_total{code=\"InternalError\"}");
    }

    public double connectionCount() throws IOException {
        return value("cyxcloud_s3_connections");
    }

    /** Waits until no request is in flight and all connections and chunk buffers are released. */
    public void awaitIdle() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    assertThat(value("cyxcloud_s3_in_flight")).as("in flight").isZero();
                    assertThat(value(FREE)).as("free memory").isEqualTo(freeBytes);
                    assertThat(connectionCount())
                            .as("connections")
                            .isLessThan(BACKGROUND_CONNECTIONS_MAX);
                });
    }

    private double value(String series) throws IOException {
        try (InputStream in = URI.create(address).toURL().openStream()) {
            return value(new String(in.readAllBytes(), UTF_8), series);
        }
    }

    /** Returns the value of a series, or 0 if it is absent. */
    public static double value(String metrics, String series) {
        Matcher found =
                Pattern.compile("^" + Pattern.quote(series) + " (\\S+)$", Pattern.MULTILINE)
                        .matcher(metrics);
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }
}
