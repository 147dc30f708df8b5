package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.RawConnection.RawResponse;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Loads a gateway with idle, slow and excess connections and measures the effect on other clients.
 */
final class CrowdedGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CrowdedGateway.class);
    private static final int IDLE = 1_000;
    private static final int SLOW = 200;

    /** More requests than a gateway accepts concurrently. */
    private static final int FLOOD = 500;

    /** Override with -Dcrowd=N. */
    private static final int ROUNDS = Integer.getInteger("crowd", 60);

    /** Enough of a large upload to make the gateway allocate a chunk buffer. */
    private static final String BODY_PREFIX = "x".repeat(200_000);

    private static final int LARGE_BYTES = 12 << 20;

    /** Allowance for noise on a busy machine. */
    private static final long NOISE_MARGIN_MS = 20;

    private final TestCluster cluster;
    private final S3AsyncClient s3;
    private final String bucket;
    private final GatewayMetricsProbe metrics;
    private final RawSigner signer;
    private final List<RawConnection> connections = new ArrayList<>();

    CrowdedGateway(
            TestCluster cluster, GatewayMetricsProbe metrics, S3AsyncClient s3, String bucket) {
        this.cluster = cluster;
        this.metrics = metrics;
        this.s3 = s3;
        this.bucket = bucket;
        this.signer = new RawSigner(cluster.credentials().resolveCredentials(), "s3");
        s3.createBucket(b -> b.bucket(bucket)).join();
        s3.putObject(
                        b -> b.bucket(bucket).key("large"),
                        AsyncRequestBody.fromBytes(new byte[LARGE_BYTES]))
                .join();
    }

    /** Checks that idle and slow clients do not slow down other clients. */
    void idleAndSlow() throws IOException {
        long[] baseline = latenciesNs();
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
                default ->
                        slow.send(
                                signer.headerBlock(
                                        "GET",
                                        "/" + bucket + "/large")); // The response is never read.
            }
            if (i % 4 != 3) {
                trickling.add(slow);
            }
        }
        long[] crowded = latenciesNs(trickling);
        LOG.info(
                "median and p99 of a write and a read: {} and {} ms alone, {} and {} ms in a crowd",
                ms(baseline, 50),
                ms(baseline, 99),
                ms(crowded, 50),
                ms(crowded, 99));
        assertThat(ms(crowded, 50)).as("median").isLessThan(2 * ms(baseline, 50) + NOISE_MARGIN_MS);
        // Use p95: with so few rounds, higher percentiles measure machine noise.
        assertThat(ms(crowded, 95))
                .as("p95")
                .isLessThan(4 * ms(baseline, 95) + 10 * NOISE_MARGIN_MS);
        close();
        metrics.awaitIdle();
    }

    /** Checks that requests beyond the memory limit are rejected and leak nothing. */
    void flood() throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            open().send(head("flood" + i, LARGE_BYTES) + BODY_PREFIX);
        }
        int rejected = 0;
        for (RawConnection one : connections) {
            RawResponse response = pollResponse(one);
            if (response != null) {
                assertThat(response.status()).isEqualTo(503);
                assertThat(response.body()).contains("<Code>SlowDown</Code>");
                assertThat(response.headers()).containsIgnoringCase("\r\nretry-after: 1\r\n");
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
        close();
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

    /**
     * Returns sorted write-plus-read latencies. The slow clients periodically send one byte each.
     */
    private long[] latenciesNs(List<RawConnection> trickling) {
        long[] all = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            if (i % 10 == 0) {
                trickling.forEach(CrowdedGateway::trickle);
            }
            long startNs = System.nanoTime();
            roundTrip();
            all[i] = System.nanoTime() - startNs;
        }
        Arrays.sort(all);
        return all;
    }

    private void roundTrip() {
        s3.putObject(b -> b.bucket(bucket).key("k"), AsyncRequestBody.fromBytes(new byte[50_000]))
                .join();
        s3.getObject(b -> b.bucket(bucket).key("k"), AsyncResponseTransformer.toBytes()).join();
    }

    private static void trickle(RawConnection slow) {
        try {
            slow.send("x");
        } catch (IOException e) {
            // The gateway timed out this connection.
        }
    }

    private long[] latenciesNs() {
        return latenciesNs(List.of());
    }

    private static long ms(long[] sortedNs, int percentile) {
        return sortedNs[sortedNs.length * percentile / 100] / 1_000_000;
    }

    /** Resets all connections. */
    @Override
    public void close() throws IOException {
        for (RawConnection connection : connections) {
            connection.reset();
        }
        connections.clear();
    }
}
