package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.measure.Processor;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
        description =
                "Compare CyxCloud with an installed MinIO or Garage, or with another checkout.",
        footer = {
            "Starts both servers in temporary directories and loads them in alternating turns. The"
                    + " default run takes about 10 minutes and up to 50 GB of disk space.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server or a request"
                    + " failed; 2 for invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchCompareCommand implements Callable<Integer> {
    private static final String IDLE = "idle";
    private static final String RESTART = "restart";
    private static final int TARGET_DISK_COUNT = 4;
    private static final int TARGET_FLUSH_MS = 8;

    @Spec CommandSpec spec;

    @Option(
            names = "--minio",
            paramLabel = "FILE",
            description = "MinIO server program. Default: minio on the PATH.")
    @Nullable Path minio;

    @Option(
            names = "--garage",
            paramLabel = "FILE",
            description = "Compare with this Garage 2 program instead of MinIO. Needs --disks 1.")
    @Nullable Path garage;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Compare with this CyxCloud checkout instead of MinIO.")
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
                    "What to measure: requests with their size and clients, such as put-64kib-x1 or"
                            + " get-16mib-x8, and sync, in the given order; then idle and restart."
                            + " Default: a set that includes everything with a target.")
    List<String> workloadNames = new ArrayList<>();

    @Option(
            names = "--sync",
            paramLabel = "DIR",
            description =
                    "Add the workload sync: 'aws s3 sync' of this tree. Needs aws on the PATH.")
    @Nullable Path tree;

    @Option(
            names = "--machines",
            paramLabel = "N",
            description = "Servers in each cluster, all on this host: 1 or 3. Default: 1.")
    int machineCount = 1;

    @Option(
            names = "--disks",
            paramLabel = "N",
            description = "Disks of each server. The targets apply to the default: 4.")
    int diskCount = TARGET_DISK_COUNT;

    @Option(
            names = "--metadata-dir",
            paramLabel = "DIR",
            description =
                    "Give CyxCloud a temporary metadata directory below this one. May be repeated.")
    List<Path> metadataParents = new ArrayList<>();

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
            defaultValue = "120",
            paramLabel = "N",
            description = "Warm-up; MinIO and Garage get a third of it. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--settle-seconds",
            defaultValue = "90",
            paramLabel = "N",
            description =
                    "Time from the load to the idle measurement, which takes a third as long. Default: ${DEFAULT-VALUE}.")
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
    public Integer call() throws IOException, InterruptedException {
        ComparePlan plan = plan();
        Product subject = Checkout.ofOption(spec, "CyxCloud", "--checkout", checkout);
        Product peer = peer();
        requireDirectory("--directory", directory);
        require(ProcessTable.isSupported(), "measuring CPU time needs Linux's /proc");
        if (tree != null) {
            requireDirectory("--sync", tree);
            require(
                    ServerProcess.firstLineOf("aws", "--version").isPresent(),
                    "--sync needs the AWS CLI: aws is not on the PATH");
        }
        Files.createDirectories(output);
        try (var _ = new StopSignal()) {
            return compare(plan, subject, peer);
        } catch (IOException e) {
            progress("failed: " + e.getMessage());
            return 1;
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
        CompareReport report = run.run(subject, peer, conditions);
        write(report);
        boolean errorFree =
                report.comparisons().stream()
                        .flatMap(row -> row.both().stream())
                        .allMatch(series -> series.errors().isEmpty());
        return errorFree ? 0 : 1;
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
                "Disks: " + plan.disks(),
                "Plan: %d s of warm-up, %d rounds of %d s per workload, %d s for deferred work"
                        .formatted(
                                warmupSeconds,
                                rounds,
                                seconds,
                                plan.idleAfter().orElse(Duration.ZERO).toSeconds()));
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

    ComparePlan plan() {
        requireInRange("--rounds", rounds, 1, 100);
        requireInRange("--seconds", seconds, 1, 3_600);
        requireInRange("--warmup-seconds", warmupSeconds, 0, 3_600);
        requireInRange("--settle-seconds", settleSeconds, 1, 3_600);
        requireInRange("--objects", objectCount, 1, 100_000);
        requireInRange("--flush-ms", flushMs, 0, 100);
        requireInRange("--disks", diskCount, 1, Disks.WIDE.count());
        require(machineCount == 1 || machineCount == 3, "--machines: expected 1 or 3");
        metadataParents.forEach(parent -> requireDirectory("--metadata-dir", parent));
        List<Path> parents = metadataParents.stream().map(Path::toAbsolutePath).toList();
        List<String> names = workloadNames.isEmpty() ? defaultNames() : workloadNames;
        List<Workload> workloads =
                names.stream()
                        .filter(name -> !name.equals(IDLE) && !name.equals(RESTART))
                        .map(this::workload)
                        .toList();
        require(!workloads.isEmpty(), "--workloads: add a load, such as put-4kib-x8");
        require(machineCount == 1 || !names.contains(RESTART), "restart needs --machines 1");
        require(
                names.contains(Workload.SYNC.name()) == (tree != null),
                "--sync and the workload sync need each other");
        return new ComparePlan(
                workloads,
                new Disks(machineCount, diskCount, flushMs, parents),
                rounds,
                Duration.ofSeconds(seconds),
                Duration.ofSeconds(warmupSeconds),
                Optional.of(Duration.ofSeconds(settleSeconds)).filter(_ -> names.contains(IDLE)),
                names.contains(RESTART),
                Optional.ofNullable(tree).map(Path::toAbsolutePath),
                hasTargets() && flushMs > 0 && parents.isEmpty(),
                objectCount);
    }

    private List<Workload> defaults() {
        return flushMs == 0 ? Workload.ON_FAST_DISKS : Workload.ON_SLOW_DISKS;
    }

    private List<String> defaultNames() {
        List<String> names = new ArrayList<>(defaults().stream().map(Workload::name).toList());
        if (tree != null) {
            names.add(Workload.SYNC.name());
        }
        names.addAll(machineCount == 1 ? List.of(IDLE, RESTART) : List.of(IDLE));
        return names;
    }

    private boolean hasTargets() {
        return baseline == null
                && machineCount == 1
                && diskCount == TARGET_DISK_COUNT
                && (flushMs == 0 || flushMs == TARGET_FLUSH_MS);
    }

    private Workload workload(String name) {
        if (name.equals(Workload.SYNC.name())) {
            return hasTargets() && flushMs > 0
                    ? Workload.SYNC.expect(
                            Workload.Metric.TIME, metadataParents.isEmpty() ? 1.5 : 1)
                    : Workload.SYNC;
        }
        String expected = "expected sync, idle, restart or a name such as put-64kib-x8";
        return defaults().stream()
                .filter(one -> one.name().equals(name))
                .map(one -> hasTargets() && metadataParents.isEmpty() ? one : one.withoutTarget())
                .findFirst()
                .or(() -> Workload.parse(name))
                .orElseThrow(() -> usageError("--workloads " + name + ": " + expected));
    }

    private Product peer() {
        var given = spec.commandLine().getParseResult();
        require(
                Stream.of("--minio", "--garage", "--baseline")
                                .filter(given::hasMatchedOption)
                                .count()
                        <= 1,
                "--minio, --garage and --baseline are mutually exclusive");
        if (garage != null) {
            require(diskCount == 1 && machineCount == 1, "--garage needs --disks 1 on one machine");
            require(
                    Files.isRegularFile(garage) && Files.isExecutable(garage),
                    "--garage: " + garage + " is not a program");
            return new Garage(garage.toAbsolutePath());
        }
        return baseline == null
                ? Minio.ofOption(spec, minio)
                : Checkout.ofOption(spec, "baseline", "--baseline", baseline);
    }

    private void requireDirectory(String option, Path path) {
        require(Files.isDirectory(path), option + ": " + path + " is not a directory");
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw usageError(message);
        }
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
