package io.cyxcloud.perf.measure;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;

/**
 * An open-loop load generator: it starts operations at a fixed rate, whether or not earlier ones
 * have finished. Latency counts from each operation's scheduled start, which avoids coordinated
 * omission. Single use; not thread-safe.
 */
public final class OpenLoopLoad {
    private static final int IN_FLIGHT_MAX = 2_000;
    private static final long DRAIN_TIMEOUT_SECONDS = 60;

    /**
     * Operations due within this interval start together, and the delay counts in their latency.
     * Waking up for each one would take a sixth of a core from the system under test.
     */
    private static final long STEP_NS = 500_000;

    private final LongConsumer operation;
    private final Histogram latencies = Latencies.histogram();
    private final LongAdder failed = new LongAdder();
    private final Semaphore free = new Semaphore(IN_FLIGHT_MAX);

    /**
     * Creates a load.
     *
     * @param operation receives the call's sequence number; called concurrently
     */
    public OpenLoopLoad(LongConsumer operation) {
        this.operation = operation;
    }

    /** The result of a run. The rate covers the time until the last operation finished. */
    public record Result(double perSecond, long p50Ns, long p99Ns, long maxNs, long failed) {
        public static Result of(double perSecond, Histogram latencies, long failed) {
            return new Result(
                    perSecond,
                    latencies.getValueAtPercentile(50),
                    latencies.getValueAtPercentile(99),
                    latencies.getMaxValue(),
                    failed);
        }
    }

    /** Runs the load at the given rate for the given duration. */
    public Result run(int perSecond, double seconds) throws InterruptedException {
        long startNs = System.nanoTime();
        long count = Math.round(perSecond * seconds);
        for (long i = 0; i < count; i++) {
            long dueNs = startNs + i * 1_000_000_000L / perSecond;
            long number = i;
            for (long remainingNs = dueNs - System.nanoTime();
                    remainingNs > 0;
                    remainingNs = dueNs - System.nanoTime()) {
                LockSupport.parkNanos(Math.max(remainingNs, STEP_NS));
            }
            free.acquire();
            var _ = Thread.ofVirtual().start(() -> runOne(number, dueNs));
        }
        if (!free.tryAcquire(IN_FLIGHT_MAX, DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("timed out waiting for operations to finish");
        }
        double took = (System.nanoTime() - startNs) / 1e9;
        synchronized (latencies) {
            return Result.of(latencies.getTotalCount() / took, latencies, failed.sum());
        }
    }

    private void runOne(long number, long dueNs) {
        try {
            operation.accept(number);
            long tookNs = System.nanoTime() - dueNs;
            synchronized (latencies) {
                latencies.recordValue(tookNs);
            }
        } catch (RuntimeException e) {
            failed.increment();
        } finally {
            free.release();
        }
    }
}
