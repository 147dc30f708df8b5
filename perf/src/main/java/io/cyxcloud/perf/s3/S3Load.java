package io.cyxcloud.perf.s3;

import io.cyxcloud.perf.measure.Latencies;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Runs bursts of requests against a disposable server; it deletes nothing. A burst ends when its
 * last request has ended, and counts every request, so the server's CPU time during a burst belongs
 * to exactly those requests. Every byte read is verified. Not thread-safe.
 */
public final class S3Load {
    /** The bucket that holds the objects. */
    public static final String BUCKET = "bench";

    private static final int STORE_CONCURRENCY = 8;

    /** A server that has just started may reject requests or time out under more. */
    private static final int STORE_BYTES_IN_FLIGHT_MAX = 32 << 20;

    private static final int SETUP_ATTEMPTS_MAX = 20;
    private static final long POLL_MS = 100;

    /** Long enough for 1 GiB at 4 MB/s. */
    private static final long REQUEST_NS_MAX = TimeUnit.MINUTES.toNanos(5);

    /**
     * The outcome of a burst.
     *
     * @param count the number of successful requests, which the percentiles describe
     * @param seconds the time from the start until the last request ended
     * @param errors the number of failed requests, by kind
     */
    public record Burst(
            long count, double seconds, double p50Ms, double p99Ms, Map<String, Long> errors) {}

    private final URI endpoint;
    private final RequestSigner signer;

    /** The number of objects stored for reading, by object size. */
    private final Map<Integer, Integer> storedCounts = new HashMap<>();

    /** Continues across bursts, so that no PUT overwrites an object. */
    private long requestCount;

    private S3Load(URI endpoint, RequestSigner signer) {
        this.endpoint = endpoint;
        this.signer = signer;
    }

    /** Creates the bucket that the bursts use. */
    public static S3Load open(URI endpoint, AwsCredentials credentials)
            throws IOException, InterruptedException {
        S3Load load = new S3Load(endpoint, new RequestSigner(credentials, "us-east-1"));
        load.runAll(
                "create the bucket",
                1,
                1,
                (session, _) -> {
                    var _ = session.createBucket();
                    return false;
                });
        return load;
    }

    /** Returns a load that continues this one, after the server has restarted at an endpoint. */
    public S3Load movedTo(URI restarted) {
        S3Load moved = new S3Load(restarted, signer);
        moved.storedCounts.putAll(storedCounts);
        moved.requestCount = requestCount;
        return moved;
    }

    /** Writes new objects until the duration has passed or {@code countMax} have been sent. */
    public Burst put(Payload payload, int concurrency, Duration duration, long countMax)
            throws InterruptedException {
        long first = requestCount;
        return run(
                concurrency,
                duration,
                countMax,
                (session, number) -> {
                    session.put(
                            "put/" + (first + number),
                            payload.body(first + number),
                            RequestSigner.UNSIGNED_PAYLOAD);
                    return false;
                });
    }

    /** Stores the objects that {@link #get} reads, unless objects of this size already exist. */
    public void store(Payload payload, int count) throws IOException, InterruptedException {
        if (storedCounts.containsKey(payload.sizeBytes())) {
            return;
        }
        runAll(
                "store the objects to read",
                Math.clamp(STORE_BYTES_IN_FLIGHT_MAX / payload.sizeBytes(), 1, STORE_CONCURRENCY),
                count,
                (session, index) -> {
                    session.put(
                            key(payload, index),
                            payload.body(index),
                            RequestSigner.UNSIGNED_PAYLOAD);
                    return false;
                });
        storedCounts.put(payload.sizeBytes(), count);
    }

    /** Reads the objects that {@link #store} wrote, in rotation, until the duration has passed. */
    public Burst get(Payload payload, int concurrency, Duration duration)
            throws InterruptedException {
        Integer count = storedCounts.get(payload.sizeBytes());
        if (count == null) {
            throw new IllegalStateException("no objects of this size have been stored");
        }
        long first = requestCount;
        return run(
                concurrency,
                duration,
                Long.MAX_VALUE,
                (session, number) -> {
                    long index = (first + number) % count;
                    session.get(key(payload, index), new BodyCheck(payload, index, true));
                    return true;
                });
    }

    /**
     * Copies the first object that {@link #store} wrote, several times over one connection, and
     * then verifies the copy.
     *
     * @return the time of each copy, in ms
     */
    public double[] copy(Payload payload, int count) throws IOException {
        String copy = "copy-" + payload.sizeBytes();
        double[] timesMs = new double[count];
        try (S3Session session = session()) {
            for (int i = 0; i < count; i++) {
                long startNs = System.nanoTime();
                session.copy(key(payload, 0), copy);
                timesMs[i] = (System.nanoTime() - startNs) / 1e6;
            }
            session.get(copy, new BodyCheck(payload, 0, true));
        }
        return timesMs;
    }

    /** Runs operations that must all succeed, and retries those that fail. */
    void runAll(String purpose, int concurrency, long count, BenchWorkerPool.Operation operation)
            throws IOException, InterruptedException {
        Duration timeout = Duration.ofDays(1);
        AtomicBoolean hasFailed = new AtomicBoolean();
        Burst burst =
                run(
                        concurrency,
                        timeout,
                        count,
                        (session, number) -> {
                            try {
                                return !hasFailed.get() && retry(operation, session, number);
                            } catch (IOException e) {
                                hasFailed.set(true);
                                throw e;
                            }
                        });
        if (burst.count() < count) {
            Object reason = burst.errors().isEmpty() ? "timeout" : burst.errors();
            throw new IOException("could not " + purpose + " at " + endpoint + ": " + reason);
        }
    }

    private static boolean retry(
            BenchWorkerPool.Operation operation, S3Session session, long number)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.run(session, number);
            } catch (IOException e) {
                if (attempt == SETUP_ATTEMPTS_MAX || StoredObjects.isDataLoss(e)) {
                    throw e;
                }
                session.reset();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS) * attempt);
            }
        }
    }

    /** Runs at least one request, however short the duration is. */
    private Burst run(
            int concurrency, Duration duration, long countMax, BenchWorkerPool.Operation operation)
            throws InterruptedException {
        BenchWorkerPool workers =
                new BenchWorkerPool(concurrency, this::session, countMax, operation);
        workers.measure(true);
        long startNs = System.nanoTime();
        long endNs = startNs + duration.toNanos();
        workers.stopAfter(endNs);
        workers.start();
        try {
            while (!workers.await(POLL_MS)) {
                workers.cancelOlderThan(REQUEST_NS_MAX);
            }
        } finally {
            workers.abort();
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        requestCount += workers.startedCount();
        OperationStats stats = workers.tally();
        Histogram latencies = Latencies.histogram();
        latencies.add(stats.puts());
        latencies.add(stats.gets());
        return new Burst(
                latencies.getTotalCount(),
                seconds,
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6,
                stats.errors());
    }

    private static String key(Payload payload, long index) {
        return "get-" + payload.sizeBytes() + "/" + index;
    }

    S3Session session() {
        return new S3Session(endpoint, BUCKET, signer, InstantSource.system());
    }
}
