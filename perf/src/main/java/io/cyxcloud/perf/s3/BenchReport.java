package io.cyxcloud.perf.s3;

import io.cyxcloud.perf.measure.Latencies;
import java.util.OptionalDouble;
import java.util.SortedMap;
import org.HdrHistogram.Histogram;

/**
 * The results of an S3 benchmark run.
 *
 * @param plan the run's parameters
 * @param seconds the measured duration, which is shorter than planned if the run was stopped
 * @param tally the latencies and errors
 * @param clientCpuSeconds this process's CPU time during the measurement
 * @param serverCpuSeconds the server's CPU time during the measurement, if known
 * @param serverNote the server processes measured, or why none were
 * @param isComplete false if the run was stopped early
 */
record BenchReport(
        BenchPlan plan,
        double seconds,
        OperationStats tally,
        double clientCpuSeconds,
        OptionalDouble serverCpuSeconds,
        String serverNote,
        boolean isComplete) {
    private static final double GIB = 1L << 30;

    Histogram all() {
        Histogram sum = Latencies.histogram();
        sum.add(tally.puts());
        sum.add(tally.gets());
        return sum;
    }

    double operationsPerSecond(Histogram operations) {
        return seconds <= 0 ? 0 : operations.getTotalCount() / seconds;
    }

    /** Returns the throughput in 10^6 bytes per second. */
    double megabytesPerSecond(Histogram operations) {
        return operationsPerSecond(operations) * plan.sizeBytes() / 1e6;
    }

    /** Returns the CPU seconds per GiB transferred, or empty if nothing was transferred. */
    OptionalDouble perGib(OptionalDouble cpuSeconds) {
        double gib = all().getTotalCount() * (double) plan.sizeBytes() / GIB;
        return cpuSeconds.isPresent() && gib > 0
                ? OptionalDouble.of(cpuSeconds.getAsDouble() / gib)
                : OptionalDouble.empty();
    }

    /** Returns the CPU seconds per 1,000 operations, or empty if there were none. */
    OptionalDouble perThousand(OptionalDouble cpuSeconds) {
        long count = all().getTotalCount();
        return cpuSeconds.isPresent() && count > 0
                ? OptionalDouble.of(cpuSeconds.getAsDouble() * 1_000 / count)
                : OptionalDouble.empty();
    }

    SortedMap<String, Long> errors() {
        return tally.errors();
    }
}
