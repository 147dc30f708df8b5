package io.cyxcloud.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.GatewayMetricsProbe;
import io.cyxcloud.e2e.support.RawConnection;
import io.cyxcloud.e2e.support.RawConnection.RawResponse;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Loads a gateway with idle, slow and excess connections. */
@ExtendWith(SharedCluster.class)
class OverloadIT {
    private static final int IDLE = 1_000;
    private static final int SLOW = 200;

    /** More requests than a gateway accepts concurrently. */
    private static final int FLOOD = 500;

    /** More requests than a gateway handles at once, but fewer than it queues. */
    private static final int BURST = 300;

    private static final int ROUNDS = 60;

    /** Enough of a large upload to make the gateway allocate a stripe. */
    private static final String BODY_PREFIX = "x".repeat(200_000);

    private static final int LARGE_BYTES = 12 << 20;

    private final List<RawConnection> connections = new ArrayList<>();
    private final MachineCluster cluster;
    private final TestBucketClient objects;
    private final String bucket;
    private final GatewayMetricsProbe metrics;
    private final RawSigner signer;

    OverloadIT(MachineCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.bucket = objects.name();
        this.metrics = new GatewayMetricsProbe(cluster);
        this.signer = new RawSigner(cluster.credentials().resolveCredentials(), "s3");
    }

    @Test
    void servesOthersDespiteIdleAndSlowClients() throws IOException {
        objects.put("large", LARGE_BYTES);
        for (int i = 0; i < IDLE; i++) {
            RawConnection idle = open();
            idle.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(idle.readResponse(false, 30_000))
                    .extracting(RawResponse::status)
                    .isEqualTo(403);
        }
        List<RawConnection> trickling = new ArrayList<>();
        for (int i = 0; i < SLOW; i++) {
            RawConnection slow = open();
            switch (i % 4) {
                case 0 -> slow.send("GET / HTTP/1.1\r\nX: ");
                case 1 -> slow.send(head("small" + i, 10_000));
                case 2 -> slow.send(head("large" + i, LARGE_BYTES) + BODY_PREFIX);
                // The response is never read.
                default -> slow.send(signer.headerBlock("GET", "/" + bucket + "/large"));
            }
            if (i % 4 != 3) {
                trickling.add(slow);
            }
        }
        roundTrip();
        assertThat(metrics.connectionCount())
                .as("the gateway responded without first closing the idle connections")
                .isGreaterThanOrEqualTo(IDLE);
        for (int round = 0; round < ROUNDS; round++) {
            if (round % 10 == 0) {
                trickling.forEach(OverloadIT::trickle);
            }
            roundTrip();
        }
        resetConnections();
        metrics.awaitIdle();
    }

    @Test
    void queuesABurstInsteadOfRejectingIt() throws IOException {
        objects.put("burst", 64 << 10);
        String request = signer.headerBlock("GET", "/" + bucket + "/burst");
        for (int i = 0; i < BURST; i++) {
            open();
        }
        for (RawConnection connection : connections) {
            connection.send(request);
        }
        for (RawConnection connection : connections) {
            assertThat(connection.readResponse(false, 30_000))
                    .extracting(RawResponse::status)
                    .isEqualTo(200);
        }
    }

    /** Checks that requests beyond the memory limit are rejected and leak nothing. */
    @Test
    void rejectsFloodAndReleasesMemory() throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            open().send(head("flood" + i, LARGE_BYTES) + BODY_PREFIX);
        }
        List<RawResponse> rejections =
                await().pollInSameThread()
                        .atMost(Duration.ofMinutes(1))
                        .until(
                                () ->
                                        connections.stream()
                                                .map(OverloadIT::pollResponse)
                                                .filter(Objects::nonNull)
                                                .toList(),
                                found -> !found.isEmpty());
        for (RawResponse response : rejections) {
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.body()).contains("<Code>SlowDown</Code>");
            assertThat(response.headers()).containsIgnoringCase("\r\nretry-after: 1\r\n");
        }
        resetConnections();
        metrics.awaitIdle();
        roundTrip();
    }

    /** Returns null if no response has arrived or the connection is closed. */
    private static @Nullable RawResponse pollResponse(RawConnection connection) {
        try {
            return connection.readResponse(false, 1);
        } catch (IOException e) {
            return null;
        }
    }

    private RawConnection open() throws IOException {
        RawConnection connection = new RawConnection(cluster.endpoint());
        connections.add(connection);
        return connection;
    }

    private String head(String key, int length) {
        return signer.headerBlock("PUT", "/" + bucket + "/" + key, "content-length: " + length);
    }

    private void roundTrip() {
        objects.put("k", 50_000);
        assertThat(objects.get("k")).isEqualTo(TestBucketClient.content("k", 50_000));
    }

    private static void trickle(RawConnection slow) {
        try {
            slow.send("x");
        } catch (IOException e) {
            // The gateway timed out this connection.
        }
    }

    @AfterEach
    void resetConnections() throws IOException {
        for (RawConnection connection : connections) {
            connection.reset();
        }
        connections.clear();
    }
}
