package io.cyxcloud.perf.s3;

import com.sun.management.OperatingSystemMXBean;
import io.cyxcloud.perf.measure.ServerCpu;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * One S3 benchmark run. It creates the bucket and the objects to read, runs the warm-up and the
 * measurement, and deletes everything that it created. Every phase has a timeout, so the run ends
 * even if the server hangs. Call {@link #run} once; {@link #stop} may be called from any thread.
 */
final class S3Bench {
    private static final long TICK_MS = 1_000;
    private static final long PREPARE_MS_MAX = 600_000;
    private static final long DRAIN_MS_MAX = 10_000;
    private static final long CLEAN_MS_MAX = 120_000;
    private static final long ABORT_MS_MAX = 5_000;
    private static final int DELETE_BATCH_COUNT = 1_000;
    private static final int DELETE_CONCURRENCY = 4;

    /** An index offset that makes PUT bodies differ from the objects that GETs read. */
    private static final long PUT_INDEX_BASE = 1L << 40;

    /** Keys are reused after this many PUTs, which bounds the cleanup. */
    private static final long PUT_KEY_COUNT_MAX = 10_000_000;

    private final BenchPlan plan;
    private final RequestSigner signer;
    private final InstantSource clock;
    private final ServerCpu server;
    private final Consumer<String> progress;
    private final Payload payload;
    private final CountDownLatch stopRequested = new CountDownLatch(1);

    /**
     * Creates a run.
     *
     * @param progress receives one line per second
     */
    S3Bench(
            BenchPlan plan,
            AwsCredentials credentials,
            String region,
            InstantSource clock,
            ServerCpu server,
            Consumer<String> progress) {
        this.plan = plan;
        this.signer = new RequestSigner(credentials, region);
        this.clock = clock;
        this.server = server;
        this.progress = progress;
        this.payload = new Payload(plan.sizeBytes(), plan.seed());
    }

    /** Ends the run early. {@link #run} then returns the results so far. */
    void stop() {
        stopRequested.countDown();
    }

    /**
     * Runs all phases.
     *
     * @throws IOException if the bucket or the objects to read cannot be created
     */
    BenchReport run() throws IOException, InterruptedException {
        boolean createdBucket;
        try (S3Session session = session()) {
            createdBucket = session.createBucket();
        }
        long preparedCount = 0;
        BenchWorkerPool load =
                new BenchWorkerPool(
                        plan.concurrency(), this::session, Long.MAX_VALUE, this::operate);
        try {
            if (plan.mix().reads()) {
                preparedCount = plan.objectCount();
                prepare();
            }
            return measure(load);
        } finally {
            if (!plan.keep()) {
                clean(preparedCount, load.startedCount(), createdBucket);
            }
        }
    }

    private void prepare() throws IOException, InterruptedException {
        BenchWorkerPool workers =
                new BenchWorkerPool(
                        plan.concurrency(), this::session, plan.objectCount(), this::store);
        workers.start();
        long limitNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PREPARE_MS_MAX);
        while (!workers.await(TICK_MS)
                && workers.failedCount() == 0
                && stopRequested.getCount() > 0
                && System.nanoTime() < limitNs) {
            checkProgress(workers, "preparing", 0);
        }
        finish(workers);
        if (stopRequested.getCount() > 0 && workers.doneCount() < plan.objectCount()) {
            throw new IOException(
                    "could not store the objects to read: " + workers.tally().errors());
        }
    }

    private BenchReport measure(BenchWorkerPool workers) throws InterruptedException {
        workers.start();
        runPhase(workers, "warm-up", plan.warmupSeconds());
        OptionalDouble serverBefore = server.seconds();
        double clientBefore = clientCpuSeconds();
        long startNs = System.nanoTime();
        workers.measure(true);
        runPhase(workers, plan.mix().name().toLowerCase(java.util.Locale.ROOT), plan.seconds());
        workers.measure(false);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double clientAfter = clientCpuSeconds();
        OptionalDouble serverAfter = server.seconds();
        boolean complete = stopRequested.getCount() > 0;
        finish(workers);
        boolean known = serverBefore.isPresent() && serverAfter.isPresent();
        return new BenchReport(
                plan,
                seconds,
                workers.tally(),
                clientAfter - clientBefore,
                known
                        ? OptionalDouble.of(serverAfter.getAsDouble() - serverBefore.getAsDouble())
                        : OptionalDouble.empty(),
                server.note(),
                complete);
    }

    /** Lets the workers run for the given time, and reports progress every second. */
    private void runPhase(BenchWorkerPool workers, String phase, int seconds)
            throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long before = workers.doneCount();
        for (long remainingNs = endNs - System.nanoTime();
                remainingNs > 0;
                remainingNs = endNs - System.nanoTime()) {
            long waitNs = Math.min(remainingNs, TimeUnit.MILLISECONDS.toNanos(TICK_MS));
            if (stopRequested.await(waitNs, TimeUnit.NANOSECONDS)) {
                return;
            }
            checkProgress(workers, phase, before);
            before = workers.doneCount();
        }
    }

    private void checkProgress(BenchWorkerPool workers, String phase, long before) {
        workers.cancelOlderThan(TimeUnit.SECONDS.toNanos(plan.requestTimeoutSeconds()));
        long count = workers.doneCount() - before;
        progress.accept(
                String.format(
                        java.util.Locale.ROOT,
                        "%s: %d ops, %.1f MB%s, %d errors",
                        phase,
                        count,
                        count * (double) plan.sizeBytes() / 1e6,
                        before == 0 && phase.equals("preparing")
                                ? " stored"
                                : " in the last second",
                        workers.failedCount()));
    }

    /** Waits a bounded time for in-flight requests, then aborts them so that all sessions close. */
    private static void finish(BenchWorkerPool workers) throws InterruptedException {
        workers.stop();
        if (!workers.await(DRAIN_MS_MAX)) {
            workers.abort();
            var _ = workers.await(ABORT_MS_MAX);
        }
    }

    private boolean operate(S3Session session, long number) throws IOException {
        if (!plan.mix().isGet(number)) {
            put(session, putKey(number % PUT_KEY_COUNT_MAX), PUT_INDEX_BASE + number);
            return false;
        }
        long index = number % plan.objectCount();
        session.get(getKey(index), new BodyCheck(payload, index, plan.verify()));
        return true;
    }

    private boolean store(S3Session session, long index) throws IOException {
        put(session, getKey(index), index);
        return false;
    }

    private void put(S3Session session, String key, long index) throws IOException {
        String hash = plan.signPayload() ? payload.sha256(index) : RequestSigner.UNSIGNED_PAYLOAD;
        session.put(key, payload.body(index), hash);
    }

    private void clean(long getCount, long operationCount, boolean createdBucket)
            throws InterruptedException {
        List<List<String>> batches = batches(getCount, operationCount);
        BenchWorkerPool workers =
                new BenchWorkerPool(
                        DELETE_CONCURRENCY,
                        this::session,
                        batches.size(),
                        (session, number) -> {
                            session.delete(batches.get((int) number));
                            return false;
                        });
        workers.start();
        if (!workers.await(CLEAN_MS_MAX)) {
            workers.abort();
            var _ = workers.await(ABORT_MS_MAX);
        }
        String leftover = "";
        if (workers.doneCount() < batches.size()) {
            leftover = "objects under " + plan.keyPrefix();
        } else if (createdBucket) {
            try (S3Session session = session()) {
                session.deleteBucket();
            } catch (IOException e) {
                leftover = "the bucket";
            }
        }
        if (!leftover.isEmpty()) {
            progress.accept("could not remove " + leftover + " in " + plan.bucket());
        }
    }

    private List<List<String>> batches(long getCount, long operationCount) {
        List<List<String>> batches = new ArrayList<>();
        List<String> batch = new ArrayList<>();
        long putCount = Math.min(operationCount, PUT_KEY_COUNT_MAX);
        for (long i = 0; i < getCount + putCount; i++) {
            if (i >= getCount && plan.mix().isGet(i - getCount)) {
                continue;
            }
            batch.add(i < getCount ? getKey(i) : putKey(i - getCount));
            if (batch.size() == DELETE_BATCH_COUNT) {
                batches.add(batch);
                batch = new ArrayList<>();
            }
        }
        if (!batch.isEmpty()) {
            batches.add(batch);
        }
        return batches;
    }

    private String getKey(long index) {
        return plan.keyPrefix() + "get-" + index;
    }

    private String putKey(long index) {
        return plan.keyPrefix() + "put-" + index;
    }

    private S3Session session() {
        return new S3Session(plan.endpoint(), plan.bucket(), signer, clock);
    }

    private static double clientCpuSeconds() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime()
                / 1e9;
    }
}
