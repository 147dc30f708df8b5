package io.cyxcloud.perf.disk;

import io.cyxcloud.perf.measure.Latencies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Measures one store with one shard size and thread count. It runs writes, full reads and range
 * reads in turn, each after a short warm-up.
 */
final class StoreRun {
    private static final double NANOS = 1e9;
    private static final double GIB = 1 << 30;

    /** A range read covers one random page of a shard. */
    private static final int RANGE_BYTES = 4 << 10;

    enum Operation {
        PUT,
        GET,
        RANGE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of one measurement.
     *
     * @param megabytesPerSecond payload throughput, in 10^6 bytes per second
     * @param writeAmplification bytes that the kernel wrote per payload byte; 0 for reads
     */
    record Result(
            StoreTarget.Kind kind,
            Operation operation,
            int sizeBytes,
            int writers,
            double megabytesPerSecond,
            double requestsPerSecond,
            double p99Ms,
            double cpuSecondsPerGib,
            double writeAmplification) {}

    private final StoreTarget target;
    private final StoreTarget.Kind kind;
    private final int sizeBytes;
    private final int writers;
    private final AtomicLong number = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    private StoreRun(StoreTarget target, StoreTarget.Kind kind, int sizeBytes, int writers) {
        this.target = target;
        this.kind = kind;
        this.sizeBytes = sizeBytes;
        this.writers = writers;
    }

    /** Measures the wanted operations. Writes always run first, because the reads need data. */
    static List<Result> of(
            StoreTarget.Kind kind,
            Path directory,
            ShardSource source,
            int writers,
            double seconds,
            Set<Operation> requested)
            throws IOException, InterruptedException {
        try (StoreTarget target = kind.open(directory, source)) {
            StoreRun run = new StoreRun(target, kind, source.sizeBytes(), writers);
            List<Result> results = new ArrayList<>();
            for (Operation operation : Operation.values()) {
                if (operation == Operation.PUT || requested.contains(operation)) {
                    results.add(run.measure(operation, seconds));
                }
            }
            results.removeIf(result -> !requested.contains(result.operation));
            return results;
        }
    }

    private Result measure(Operation operation, double seconds)
            throws IOException, InterruptedException {
        var _ = load(operation, seconds / 4);
        ProcessUsage before = ProcessUsage.now();
        long start = System.nanoTime();
        Histogram latencies = load(operation, seconds);
        double took = (System.nanoTime() - start) / NANOS;
        ProcessUsage after = ProcessUsage.now();
        int each = operation == Operation.RANGE ? rangeBytes() : sizeBytes;
        double bytes = (double) latencies.getTotalCount() * each;
        return new Result(
                kind,
                operation,
                sizeBytes,
                writers,
                bytes / 1e6 / took,
                latencies.getTotalCount() / took,
                latencies.getValueAtPercentile(99) / 1e6,
                (after.cpuSeconds() - before.cpuSeconds()) / (bytes / GIB),
                operation == Operation.PUT
                        ? (after.writtenBytes() - before.writtenBytes()) / bytes
                        : 0);
    }

    private int rangeBytes() {
        return Math.min(RANGE_BYTES, sizeBytes);
    }

    private Histogram load(Operation operation, double seconds) throws InterruptedException {
        long endNanos = System.nanoTime() + (long) (seconds * NANOS);
        List<Histogram> histograms = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
            Histogram latencies = Latencies.histogram();
            histograms.add(latencies);
            threads.add(Thread.ofPlatform().start(() -> work(operation, endNanos, latencies)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException(operation + " failed: " + failed, failed);
        }
        Histogram all = Latencies.histogram();
        histograms.forEach(all::add);
        return all;
    }

    private void work(Operation operation, long endNanos, Histogram latencies) {
        try {
            long before = System.nanoTime();
            do { // Run at least once, even if this thread started late.
                run(operation);
                long now = System.nanoTime();
                latencies.recordValue(now - before);
                before = now;
            } while (before < endNanos);
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private void run(Operation operation) throws IOException, InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        switch (operation) {
            case PUT -> target.put(number.incrementAndGet());
            case GET -> target.get(1 + random.nextLong(number.get()), 0, sizeBytes);
            case RANGE -> {
                int pages = Math.max(1, sizeBytes / RANGE_BYTES);
                int offset = random.nextInt(pages) * RANGE_BYTES;
                target.get(1 + random.nextLong(number.get()), offset, rangeBytes());
            }
        }
    }
}
