package io.cyxcloud.perf.kernel;

import java.io.Console;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench kernels}, which measures each kernel on one core against its
 * baseline.
 */
@Command(
        name = "kernels",
        mixinStandardHelpOptions = true,
        description =
                "Measure erasure coding, hashing and encryption on one core against baselines.",
        footer = {
            "Each kernel runs in its own warmed-up JVM (JMH). GB/s is based on CPU time and shown"
                    + " for the median and the best iteration.",
            "With AVX2 only: CYXCLOUD_JAVA_OPTS=-XX:UseAVX=2 cyxcloud bench kernels"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchKernelsCommand implements Callable<Integer> {
    private static final boolean ON_TERMINAL =
            Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);

    @Spec CommandSpec spec;

    @Option(
            names = "--filter",
            defaultValue = "",
            paramLabel = "TEXT",
            description =
                    "Measure only kernels whose name contains this text, and their baselines.")
    String filter;

    @Option(
            names = "--quick",
            description = "Run for a third of the time. Results may be off by 5 to 10%%.")
    boolean quick;

    @Option(names = "--json", description = "Print the results as one line of JSON.")
    boolean json;

    @Option(names = "--list", description = "List the kernel names without measuring.")
    boolean list;

    /** Lets tests override the plan with a much shorter one. */
    @Nullable KernelPlan plan;

    @Override
    public Integer call() {
        List<KernelCase> cases = KernelCatalogue.matching(filter);
        if (cases.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "no kernel has '" + filter + "' in its name; see --list");
        }
        PrintWriter out = spec.commandLine().getOut();
        if (list) {
            cases.forEach(kernel -> out.println(kernel.id()));
            out.flush();
            return 0;
        }
        KernelPlan chosen = quick ? KernelPlan.QUICK : KernelPlan.SHORT;
        try {
            KernelBench bench = new KernelBench(plan == null ? chosen : plan, this::showProgress);
            KernelTable table = new KernelTable(MachineInfo.current(), bench.run(cases));
            clearProgress();
            out.print(json ? table.json() + "\n" : table.text());
            out.flush();
            return 0;
        } catch (RunnerException e) {
            PrintWriter err = spec.commandLine().getErr();
            err.println("bench kernels: " + e.getMessage());
            err.flush();
            return 1;
        }
    }

    private void showProgress(KernelCase kernel) {
        if (ON_TERMINAL) {
            System.err.printf("\r%-78s", kernel.id());
            System.err.flush();
        }
    }

    private static void clearProgress() {
        if (ON_TERMINAL) {
            System.err.printf("\r%-78s\r", "");
            System.err.flush();
        }
    }
}
