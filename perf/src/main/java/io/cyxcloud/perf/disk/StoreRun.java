package io.cyxcloud.perf.disk;

import io.cyxcloud.perf.measure.Latencies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Measures durable writes to one store with one shard size and thread count, after a warm-up. */
final class StoreRun {
    private static final double NANOS = 1e9;
    private static final double GIB = 1 << 30;

    /**
     * The result of one measurement.
     *
     * @param megabytesPerSecond payload throughput, in 10^6 bytes per second
     * @param writeAmplification bytes that the kernel wrote per payload byte
     */
    record Result(
            StoreTarget.Kind kind,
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

    /** Opens a store in the directory and measures it. */
    static Result of(
            StoreTarget.Kind kind, Path directory, ShardSource source, int writers, double seconds)
            throws IOException, InterruptedException {
        try (StoreTarget target = kind.open(directory, source)) {
            return new StoreRun(target, kind, source.sizeBytes(), writers).measure(seconds);
        }
    }

    private Result measure(double seconds) throws IOException, InterruptedException {
        var _ = load(seconds / 4);
        ProcessUsage before = ProcessUsage.now();
        long start = System.nanoTime();
        Histogram latencies = load(seconds);
        double took = (System.nanoTime() - start) / NANOS;
        ProcessUsage after = ProcessUsage.now();
        double bytes = (double) latencies.getTotalCount() * sizeBytes;
        return new Result(
                kind,
                sizeBytes,
                writers,
                bytes / 1e6 / took,
                latencies.getTotalCount() / took,
                latencies.getValueAtPercentile(99) / 1e6,
                (after.cpuSeconds() - before.cpuSeconds()) / (bytes / GIB),
                (after.writtenBytes() - before.writtenBytes()) / bytes);
    }

    private Histogram load(double seconds) throws InterruptedException {
        long endNanos = System.nanoTime() + (long) (seconds * NANOS);
        List<Histogram> histograms = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
            Histogram latencies = Latencies.histogram();
            histograms.add(latencies);
            threads.add(Thread.ofPlatform().start(() -> work(endNanos, latencies)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a write failed: " + failed, failed);
        }
        Histogram all = Latencies.histogram();
        histograms.forEach(all::add);
        return all;
    }

    private void work(long endNanos, Histogram latencies) {
        try {
            long before = System.nanoTime();
            do { // Run at least once, even if this thread started late.
                target.put(number.incrementAndGet());
                long now = System.nanoTime();
                latencies.recordValue(now - before);
                before = now;
            } while (before < endNanos);
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }
}
