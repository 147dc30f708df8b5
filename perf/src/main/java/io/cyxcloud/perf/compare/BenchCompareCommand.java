package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.measure.Processor;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench compare}. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = "Compare CyxCloud with an installed MinIO or with another checkout.",
        footer = {
            "Starts both servers in temporary directories and loads them in alternating turns. The"
                    + " default run takes about 8 minutes and up to 50 GB of disk space.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server or a request"
                    + " failed; 2 for invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchCompareCommand implements Callable<Integer> {
    private static final int WARMUP_SECONDS_MAX = 60;
    private static final int MINIO_DISK_COUNT = 4;

    @Spec CommandSpec spec;

    @Option(
            names = "--minio",
            paramLabel = "FILE",
            description = "MinIO server program. Default: minio on the PATH.")
    @Nullable Path minio;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description =
                    "Compare with this CyxCloud checkout instead of MinIO: cold start, 1 GiB"
                            + " streams, ranges, 256 requests in flight, TCP and failed disks.")
    @Nullable Path baseline;

    @Option(
            names = "--checkout",
            defaultValue = "${sys:cyxcloud.home:-.}",
            paramLabel = "DIR",
            description = "CyxCloud checkout to measure. Default: this one.")
    Path checkout;

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "NAME",
            description =
                    "Workloads to run, such as put-16mib,get-4kib. An unknown name lists them."
                            + " Default: all that have a target for the other server.")
    List<String> workloadNames = new ArrayList<>();

    @Option(
            names = "--disks",
            paramLabel = "N",
            description =
                    "Disks of each server. The targets apply to the default: 4, or 14 with --baseline.")
    @Nullable Integer diskCount;

    @Option(
            names = "--flush-ms",
            paramLabel = "N",
            description =
                    "Use ext4 images whose cache flush takes this long; 8 is like a hard disk."
                            + " Needs root, gcc, pkgconf and libfuse3-dev. Default: plain directories.")
    int flushMs;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            paramLabel = "N",
            description = "Turns per server and workload. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            paramLabel = "N",
            description =
                    "Duration of a turn; it ends earlier after writing 2 GiB or 50,000 objects. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "60",
            paramLabel = "N",
            description = "Warm-up of each server, at most 60. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--settle-seconds",
            defaultValue = "75",
            paramLabel = "N",
            description =
                    "Time to wait for deferred work, such as packing, after the last PUTs. Default: ${DEFAULT-VALUE}.")
    int settleSeconds;

    @Option(
            names = "--objects",
            defaultValue = "1000",
            paramLabel = "N",
            description =
                    "Number of objects for GETs to read, up to 256 MiB in total. Default: ${DEFAULT-VALUE}.")
    int objectCount;

    @Option(
            names = "--directory",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description =
                    "Directory for the servers' temporary data. Default: the system's temporary directory.")
    Path directory;

    @Option(
            names = "--output",
            defaultValue = "target/compare",
            paramLabel = "DIR",
            description =
                    "Directory for compare.md, compare.json and compare.svg. Default: ${DEFAULT-VALUE}.")
    Path output;

    private final long startNs = System.nanoTime();

    @Override
    public Integer call() throws IOException {
        ComparePlan plan = plan();
        Product subject = Checkout.ofOption(spec, "CyxCloud", "--checkout", checkout);
        Product peer = peer();
        if (!Files.isDirectory(directory)) {
            throw usageError("--directory: " + directory + " is not a directory");
        }
        if (!ProcessTable.isSupported()) {
            throw usageError("measuring CPU time needs Linux's /proc");
        }
        Files.createDirectories(output);
        try (var _ = new StopSignal()) {
            return compare(plan, subject, peer);
        } catch (InterruptedException e) {
            progress("interrupted; the servers and their data have been removed");
            return 1;
        }
    }

    private int compare(ComparePlan plan, Product subject, Product peer)
            throws IOException, InterruptedException {
        List<String> conditions = conditions(plan, subject, peer);
        conditions.forEach(this::progress);
        ComparisonRun run = new ComparisonRun(plan, directory.toAbsolutePath(), this::progress);
        List<Comparison> comparisons = new ArrayList<>();
        boolean complete = true;
        for (Layout layout : Layout.values()) {
            try {
                comparisons.addAll(run.run(subject, peer, layout));
            } catch (IOException e) {
                // The results of the other layout are still valid.
                progress("failed: " + e.getMessage());
                complete = false;
            }
        }
        if (!comparisons.isEmpty()) {
            write(new CompareReport(conditions, comparisons));
        }
        boolean errorFree =
                comparisons.stream()
                        .flatMap(row -> row.both().stream())
                        .allMatch(series -> series.errors().isEmpty());
        return complete && errorFree ? 0 : 1;
    }

    private List<String> conditions(ComparePlan plan, Product subject, Product peer)
            throws IOException, InterruptedException {
        return List.of(
                subject.name() + ": " + subject.description(),
                peer.name() + ": " + peer.description(),
                "Machine: %s, %d cores shared with the client, %s file system"
                        .formatted(
                                Processor.name(),
                                Runtime.getRuntime().availableProcessors(),
                                Files.getFileStore(directory).type()),
                "Disks per server: " + plan.disks(),
                "Plan: %d s of warm-up per server, %d rounds of %d s per workload"
                        .formatted(
                                plan.warmup().toSeconds(), plan.rounds(), plan.turn().toSeconds()));
    }

    private void write(CompareReport report) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        out.print(report.markdown());
        out.flush();
        Files.writeString(output.resolve("compare.md"), report.markdown());
        Files.writeString(output.resolve("compare.json"), report.json());
        Files.writeString(output.resolve("compare.svg"), RatioPlot.svg(report));
        progress("wrote compare.md, compare.json and compare.svg to " + output);
    }

    private ComparePlan plan() {
        requireInRange("--rounds", rounds, 1, 100);
        requireInRange("--seconds", seconds, 1, 3_600);
        requireInRange("--warmup-seconds", warmupSeconds, 0, WARMUP_SECONDS_MAX);
        requireInRange("--settle-seconds", settleSeconds, 0, 3_600);
        requireInRange("--objects", objectCount, 1, 100_000);
        requireInRange("--flush-ms", flushMs, 0, 100);
        int usualCount = baseline == null ? MINIO_DISK_COUNT : Disks.WIDE.count();
        Disks disks = new Disks(Objects.requireNonNullElse(diskCount, usualCount), flushMs);
        requireInRange("--disks", disks.count(), 1, Disks.WIDE.count());
        List<Workload> workloads = new ArrayList<>();
        for (Workload workload : workloads()) {
            if (workload.disksDown() > 0 && !disks.equals(Disks.WIDE)) {
                throw usageError(
                        workload.name() + " needs 14 plain directories: choose other --workloads");
            }
            workloads.add(disks.count() == usualCount ? workload : workload.withoutTarget());
        }
        return new ComparePlan(
                workloads,
                disks,
                rounds,
                Duration.ofSeconds(seconds),
                Duration.ofSeconds(warmupSeconds),
                Duration.ofSeconds(settleSeconds),
                objectCount);
    }

    private List<Workload> workloads() {
        List<Workload> againstMinio =
                flushMs == 0 ? Workload.AGAINST_MINIO : Workload.ON_SLOW_DISKS;
        List<Workload> targeted = baseline == null ? againstMinio : Workload.AGAINST_BASELINE;
        if (workloadNames.isEmpty()) {
            return targeted;
        }
        List<Workload> available =
                Stream.of(Workload.AGAINST_BASELINE, Workload.ON_SLOW_DISKS, Workload.AGAINST_MINIO)
                        .flatMap(List::stream)
                        .filter(workload -> baseline != null || workload.layout() == Layout.DIRECT)
                        .map(workload ->
                                targeted.contains(workload) ? workload : workload.withoutTarget())
                        .toList();
        List<String> names = available.stream().map(Workload::name).toList();
        for (String name : workloadNames) {
            if (!names.contains(name)) {
                throw usageError(
                        "--workloads: '" + name + "' is not one of " + String.join(", ", names));
            }
        }
        return available.stream()
                .filter(workload -> workloadNames.contains(workload.name()))
                .toList();
    }

    private Product peer() {
        if (baseline != null) {
            if (minio != null) {
                throw usageError("--minio and --baseline are mutually exclusive");
            }
            return Checkout.ofOption(spec, "baseline", "--baseline", baseline);
        }
        return Minio.ofOption(spec, minio);
    }

    private void requireInRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw usageError(option + " " + value + ": expected " + min + " to " + max);
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private void progress(String line) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNs);
        PrintWriter err = spec.commandLine().getErr();
        err.printf("%2d:%02d %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), line);
        err.flush();
    }
}
