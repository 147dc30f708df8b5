package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.infra.e2e.RawConnection.Answer;
import io.cyxcloud.infra.e2e.RequestFuzzer.Drawn;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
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
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Fuzzes a gateway. For any input, the gateway must respond or close the connection, report no internal error, and release all resources afterwards.
 */
final class HostileClients {
    private static final String BUCKET = "fuzz";
    private static final int CLIENTS = 16;
    private static final int UPLOADS = 200;
    private static final int FINDINGS_MAX = 20;

    /**
 * Time limit for responding to a complete request or closing a half-closed connection.
 */
    private static final int ANSWER_MS_MAX = 30_000;

    /**
 * How long to wait for a response to a request that may be incomplete.
 */
    private static final int DOUBT_MS = 100;

    /**
 * Allowed growth of heap and of direct memory, to cover the in-process cluster's other activity.
 */
    private static final long GROWTH_BYTES_MAX = 48L << 20;

    private final TestCluster cluster;
    private final S3AsyncClient s3;
    private final GatewayVitals vitals;
    private final Queue<String> findings = new ConcurrentLinkedQueue<>();

    HostileClients(TestCluster cluster, GatewayVitals vitals, S3AsyncClient s3) {
        this.cluster = cluster;
        this.vitals = vitals;
        this.s3 = s3;
    }

    /**
 * Sends seeded random requests, after a warm-up that fills long-lived caches and pools.
 */
    void fuzz(int count, long seed) throws Exception {
        s3.createBucket(b -> b.bucket(BUCKET)).join();
        s3.putObject(b -> b.bucket(BUCKET).key("small"), AsyncRequestBody.fromString("small"))
                .join();
        s3.putObject(
                        b -> b.bucket(BUCKET).key("large"),
                        AsyncRequestBody.fromBytes(new byte[300_000]))
                .join();
        RequestFuzzer fuzzer = new RequestFuzzer(credentials(), BUCKET, uploads());
        double faultsBefore = vitals.faults();
        int warmUp = Math.max(count / 4, 500);
        sendAll(fuzzer, seed, warmUp);
        long heapBefore = usedHeap();
        long directBefore = PlatformDependent.usedDirectMemory();
        sendAll(fuzzer, seed + warmUp, count);
        assertThat(findings).isEmpty();
        assertThat(vitals.faults())
                .as("internal errors of the gateway")
                .isEqualTo(faultsBefore);
        assertThat(usedHeap() - heapBefore).as("heap growth").isLessThan(GROWTH_BYTES_MAX);
        assertThat(PlatformDependent.usedDirectMemory() - directBefore)
                .as("direct memory growth")
                .isLessThan(GROWTH_BYTES_MAX);
    }

    private software.amazon.awssdk.auth.credentials.AwsCredentials credentials() {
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
        vitals.awaitNobody();
    }

    /**
 * Runs one client until all requests are sent or the findings limit is reached.
 */
    private void send(RequestFuzzer fuzzer, AtomicLong next, long end) throws IOException {
        RawConnection connection = null;
        for (long seed = next.getAndIncrement();
                seed < end && findings.size() < FINDINGS_MAX;
                seed = next.getAndIncrement()) {
            Drawn drawn = fuzzer.draw(seed);
            connection = connection == null ? new RawConnection(cluster.endpoint()) : connection;
            try {
                if (!sent(connection, drawn, new Random(seed))) {
                    connection.close();
                    connection = null;
                }
            } catch (IOException | AssertionError e) {
                findings.add("-Dseed=%d: %s, after%n%.2000s".formatted(seed, e, drawn.bytes()));
                connection.close();
                connection = null;
            }
        }
        if (connection != null) {
            connection.close();
        }
    }

    /** Returns whether the connection may be used again. */
    private static boolean sent(RawConnection connection, Drawn drawn, Random random)
            throws IOException {
        int way = random.nextInt(100);
        try {
            if (way < 4) {
                connection.send(
                        drawn.bytes().substring(0, random.nextInt(drawn.bytes().length() + 1)));
                connection.reset();
                return false;
            }
            connection.send(drawn.bytes());
        } catch (IOException e) {
            return false; // The gateway rejected the request before it was fully sent.
        }
        if (way < 10) {
            connection.endOutput();
        }
        Answer answer = answer(connection, drawn, way >= 10);
        return answer != null && drawn.whole() && way >= 10 && !answer.closes();
    }

    private static @Nullable Answer answer(RawConnection connection, Drawn drawn, boolean open)
            throws IOException {
        boolean bodiless = drawn.method().equals("HEAD");
        Answer answer = null;
        try {
            answer = connection.answer(bodiless, drawn.whole() || !open ? ANSWER_MS_MAX : DOUBT_MS);
        } catch (SocketTimeoutException e) {
            if (drawn.whole() || !open) {
                throw e;
            }
            connection.endOutput(); // The gateway is waiting for more input.
            connection.awaitEnd(ANSWER_MS_MAX);
        } catch (java.net.SocketException e) {
            return null; // The gateway reset the connection because it did not read the whole request.
        }
        if (answer != null && answer.status() >= 500 && answer.status() != 501) {
            throw new AssertionError(answer.head() + answer.body());
        }
        return answer;
    }

    private static long usedHeap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
