package io.cyxcloud.perf.kernel;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Exposes the {@link KernelCatalogue} to JMH. The kernel is a parameter, and each runs in its own
 * JVM so that one kernel's JIT profile cannot slow another. Run it with {@link KernelBench}, or
 * with JMH's {@code Main} and {@code -p kernel=blake3/64-kib/cyxcloud}.
 *
 * <p>Besides wall-clock time it measures the thread's CPU time, which reflects single-core speed
 * even on a busy machine. Workloads that use other threads are measured in process CPU time.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 1, time = 1)
@Measurement(iterations = 10, time = 1)
@Fork(
        value = 1,
        jvmArgsAppend = {
            "--add-modules=jdk.incubator.vector",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            // Use one carrier thread, because two threads that share a core would each be counted
            // in full.
            "-Djdk.virtualThreadScheduler.parallelism=1",
            // Compile synchronously, because on a busy machine the warm-up could end before
            // compilation does.
            "-Xbatch"
        })
public class KernelBenchmark {
    private static final long NS_PER_MS = 1_000_000;
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @Param("rs-10-4-encode/64-kib/table-loop")
    private String kernel = "";

    /**
     * The warm-up duration in CPU time. On a busy machine, a wall-clock warm-up may be too short
     * for the JIT.
     */
    @Param("3000")
    private int warmupCpuMs;

    private Workload workload = () -> kernel;

    /** Per-iteration counters. JMH requires them to be public. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class CpuTime {
        public long cpuNs;
        public long operations;

        private long startNs;

        @Setup(Level.Iteration)
        public void start(KernelBenchmark of) {
            operations = 0;
            startNs = of.nowCpuNs();
        }

        @TearDown(Level.Iteration)
        public void stop(KernelBenchmark of) {
            cpuNs = of.nowCpuNs() - startNs;
        }
    }

    @Setup
    public void prepare(Blackhole hole) {
        workload = KernelCatalogue.find(kernel).preparation().get();
        long endNs = nowCpuNs() + warmupCpuMs * warmupFactor() * NS_PER_MS;
        do {
            hole.consume(workload.run());
        } while (nowCpuNs() < endNs);
    }

    /**
     * Lengthens warm-ups measured in process CPU time, which the JIT compiler dominates at first.
     */
    private long warmupFactor() {
        return workload.usesOtherThreads() ? 4 : 1;
    }

    private long nowCpuNs() {
        return workload.usesOtherThreads()
                ? PROCESS.getProcessCpuTime()
                : THREADS.getCurrentThreadCpuTime();
    }

    @Benchmark
    public Object run(CpuTime time) {
        time.operations++;
        return workload.run();
    }
}
