package io.cyxcloud.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.gateway.RequestFuzzer.FuzzedRequest;
import io.cyxcloud.e2e.support.GatewayMetricsProbe;
import io.cyxcloud.e2e.support.RawConnection;
import io.cyxcloud.e2e.support.RawConnection.RawResponse;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Fuzzes a gateway. For any input, the gateway must respond or close the connection, report no
 * internal error, and release all resources afterwards.
 */
@ExtendWith(SharedCluster.class)
class FuzzIT {
    private static final String BUCKET = "fuzz";
    private static final int CLIENTS = 16;
    private static final int UPLOADS = 200;
    private static final int FINDINGS_MAX = 20;

    /** Time limit for responding to a complete request or closing a half-closed connection. */
    private static final int RESPONSE_TIMEOUT_MS = 30_000;

    /** How long to wait for a response to a request that may be incomplete. */
    private static final int MALFORMED_TIMEOUT_MS = 100;

    /**
     * Allowed growth of heap and of direct memory, to cover the in-process cluster's other
     * activity.
     */
    private static final long GROWTH_BYTES_MAX = 48L << 20;

    private final Queue<String> findings = new ConcurrentLinkedQueue<>();
    private final MachineCluster cluster;
    private final S3AsyncClient s3;
    private final GatewayMetricsProbe metrics;

    FuzzIT(MachineCluster cluster, S3AsyncClient s3) {
        this.cluster = cluster;
        this.s3 = s3;
        this.metrics = new GatewayMetricsProbe(cluster);
    }

    /**
     * Sends seeded random requests, after a warm-up that fills long-lived caches and pools. Use
     * -Dfuzz=100000 for more requests and -Dseed=N to set the first seed.
     */
    @Test
    void survivesFuzzedRequests() throws Exception {
        int count = Repetitions.of("fuzz", 1_500, 10_000);
        long seed = Long.getLong("seed", 1);
        s3.createBucket(b -> b.bucket(BUCKET)).join();
        s3.putObject(b -> b.bucket(BUCKET).key("small"), AsyncRequestBody.fromString("small"))
                .join();
        s3.putObject(
                        b -> b.bucket(BUCKET).key("large"),
                        AsyncRequestBody.fromBytes(new byte[300_000]))
                .join();
        RequestFuzzer fuzzer = new RequestFuzzer(credentials(), BUCKET, uploads());
        double faultsBefore = metrics.internalErrorCount();
        int warmUp = Math.max(count / 4, 500);
        sendAll(fuzzer, seed, warmUp);
        long heapBefore = usedHeap();
        long directBefore = PlatformDependent.usedDirectMemory();
        sendAll(fuzzer, seed + warmUp, count);
        assertThat(findings).isEmpty();
        assertThat(metrics.internalErrorCount())
                .as("internal errors of the gateway")
                .isEqualTo(faultsBefore);
        assertThat(usedHeap() - heapBefore).as("heap growth").isLessThan(GROWTH_BYTES_MAX);
        assertThat(PlatformDependent.usedDirectMemory() - directBefore)
                .as("direct memory growth")
                .isLessThan(GROWTH_BYTES_MAX);
    }

    private AwsCredentials credentials() {
        return cluster.credentials().resolveCredentials();
    }

    private List<String> uploads() {
        return IntStream.range(0, UPLOADS)
                .mapToObj(_ -> s3.createMultipartUpload(b -> b.bucket(BUCKET).key("a")))
                .toList()
                .stream()
                .map(upload -> upload.join().uploadId())
                .toList();
    }

    private void sendAll(RequestFuzzer fuzzer, long firstSeed, int count) throws Exception {
        AtomicLong next = new AtomicLong(firstSeed);
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all =
                    IntStream.range(0, CLIENTS)
                            .<Future<?>>mapToObj(_ ->
                                    clients.submit(() -> {
                                        send(fuzzer, next, firstSeed + count);
                                        return null;
                                    }))
                            .toList();
            for (Future<?> one : all) {
                one.get();
            }
        }
        metrics.awaitIdle();
    }

    /** Runs one client until all requests are sent or the findings limit is reached. */
    private void send(RequestFuzzer fuzzer, AtomicLong next, long end) throws IOException {
        RawConnection connection = null;
        for (long seed = next.getAndIncrement();
                seed < end && findings.size() < FINDINGS_MAX;
                seed = next.getAndIncrement()) {
            FuzzedRequest request = fuzzer.generate(seed);
            connection = connection == null ? new RawConnection(cluster.endpoint()) : connection;
            try {
                if (!sendRequest(connection, request, new Random(seed))) {
                    connection.close();
                    connection = null;
                }
            } catch (IOException | AssertionError e) {
                findings.add("-Dseed=%d: %s, after%n%.2000s".formatted(seed, e, request.bytes()));
                connection.close();
                connection = null;
            }
        }
        if (connection != null) {
            connection.close();
        }
    }

    /** Returns whether the connection may be used again. */
    private static boolean sendRequest(
            RawConnection connection, FuzzedRequest request, Random random) throws IOException {
        int mode = random.nextInt(100);
        try {
            if (mode < 4) {
                connection.send(
                        request.bytes().substring(0, random.nextInt(request.bytes().length() + 1)));
                connection.reset();
                return false;
            }
            connection.send(request.bytes());
        } catch (IOException e) {
            return false; // The gateway rejected the request before it was fully sent.
        }
        if (mode < 10) {
            connection.shutdownOutput();
        }
        RawResponse response = readResponse(connection, request, mode >= 10);
        return response != null && request.complete() && mode >= 10 && !response.closes();
    }

    private static @Nullable RawResponse readResponse(
            RawConnection connection, FuzzedRequest request, boolean open) throws IOException {
        boolean bodiless = request.method().equals("HEAD");
        RawResponse response = null;
        try {
            response =
                    connection.readResponse(
                            bodiless,
                            request.complete() || !open
                                    ? RESPONSE_TIMEOUT_MS
                                    : MALFORMED_TIMEOUT_MS);
        } catch (SocketTimeoutException e) {
            if (request.complete() || !open) {
                throw e;
            }
            connection.shutdownOutput(); // The gateway is waiting for more input.
            connection.awaitClose(RESPONSE_TIMEOUT_MS);
        } catch (SocketException e) {
            // The gateway reset the connection because it did not read the whole request.
            return null;
        }
        if (response != null && response.status() >= 500 && response.status() != 501) {
            throw new AssertionError(response.headers() + response.body());
        }
        return response;
    }

    private static long usedHeap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
