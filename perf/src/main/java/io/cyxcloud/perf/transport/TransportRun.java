package io.cyxcloud.perf.transport;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a fixed number of requests in flight and measures throughput, latency and process CPU time.
 */
final class TransportRun {
    private static final double GIBIBYTE = 1 << 30;
    private static final int DRAIN_SECONDS_MAX = 30;

    /**
     * One line of the report.
     *
     * @param megabytesPerSecond payload throughput, in 10^6 bytes per second
     * @param cpuSecondsPerGibibyte process CPU time, including client, server, JIT and garbage
     *     collector
     * @param medianMicros the median request latency
     * @param p99Micros the 99th percentile of the request latency
     */
    record Result(
            String name,
            double megabytesPerSecond,
            double requestsPerSecond,
            double cpuSecondsPerGibibyte,
            long medianMicros,
            long p99Micros) {
        @Override
        public String toString() {
            return "%-38s %7.0f MB/s %8.0f/s  %6.2f CPU s/GiB  p50 %5d us  p99 %6d us"
                    .formatted(
                            name,
                            megabytesPerSecond,
                            requestsPerSecond,
                            cpuSecondsPerGibibyte,
                            medianMicros,
                            p99Micros);
        }
    }

    private final TransportLoad load;
    private final TransportPlan plan;
    private final AtomicLong requests = new AtomicLong();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final long[] latenciesNanos = new long[1 << 20];
    private final AtomicLong inFlight = new AtomicLong();
    private volatile boolean ending;

    private TransportRun(TransportLoad load, TransportPlan plan) {
        this.load = load;
        this.plan = plan;
    }

    static Result of(TransportLoad load, TransportPlan plan) throws Exception {
        return new TransportRun(load, plan).run();
    }

    private Result run() throws Exception {
        inFlight.set(plan.concurrency());
        for (int i = 0; i < plan.concurrency(); i++) {
            next();
        }
        TimeUnit.SECONDS.sleep(plan.warmupSeconds());
        OperatingSystemMXBean process =
                (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long startNanos = System.nanoTime();
        long startCpuNanos = process.getProcessCpuTime();
        long startRequests = requests.get();
        TimeUnit.SECONDS.sleep(plan.seconds());
        long count = requests.get() - startRequests;
        double cpuSeconds = (process.getProcessCpuTime() - startCpuNanos) / 1e9;
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        ending = true;
        finished.get(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
        double bytes = (double) count * plan.sizeBytes();
        int retained = (int) Math.min(count, latenciesNanos.length);
        int from = (int) Math.min(startRequests, latenciesNanos.length - retained);
        long[] sorted = Arrays.copyOfRange(latenciesNanos, from, from + retained);
        Arrays.sort(sorted);
        return new Result(
                load.name(),
                bytes / 1e6 / seconds,
                count / seconds,
                bytes == 0 ? 0 : cpuSeconds / (bytes / GIBIBYTE),
                retained == 0 ? 0 : sorted[retained / 2] / 1_000,
                retained == 0 ? 0 : sorted[retained * 99 / 100] / 1_000);
    }

    private void next() {
        long startNanos = System.nanoTime();
        var _ =
                load.request()
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                finished.completeExceptionally(failure);
                            } else if (ending) {
                                if (inFlight.decrementAndGet() == 0) {
                                    finished.complete(null);
                                }
                            } else {
                                long slot = requests.getAndIncrement();
                                latenciesNanos[(int) (slot % latenciesNanos.length)] =
                                        System.nanoTime() - startNanos;
                                next();
                            }
                        });
    }
}
