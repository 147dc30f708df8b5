package io.cyxcloud.e2e.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.e2e.server.SoakReport.Gauge;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.retention.DiskUse;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.engine.log.SpaceReserve;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three machines under load and faults for {@code -Dminutes=120}. Nothing may be lost, and
 * nothing may grow in the second half. After a failure, it continues if the cluster and the load
 * can.
 */
@Tag("faults")
@Tag("long")
class SoakIT {
    private static final int MINUTES = Integer.getInteger("minutes", 120);
    private static final int FAULTS_MAX = 40;
    private static final Duration SAMPLE_PAUSE = Duration.ofSeconds(30);
    private static final double MIB = 1 << 20;
    private static final Path OUTPUT = ServerCluster.KEPT_LOGS.resolve("soak").toAbsolutePath();

    /** Every window passes many times, and the caches fill early. */
    private static final String[] OPTIONS =
            Stream.of(
                            "history.window=2m",
                            "log.retention=2m",
                            "log.archiveRetention=2m",
                            "kafka.transientSize=2MiB",
                            "ingest.lease=5m",
                            "metadata.unplacedRetention=10m",
                            "metadata.cache=48MiB",
                            "repair.reencodeKeepOld=2m",
                            "disk.scrubPeriod=10m",
                            "disk.reconcileEvery=10m",
                            FeatureLoad.LIFECYCLE_DAY)
                    .map(setting -> "--set=" + setting)
                    .toArray(String[]::new);

    /** Lists what is behind each number. The histogram needs a full collection. */
    private static final String DETAILS =
            """
            timeout 60 $1/bin/jcmd $2 GC.class_histogram | sed -n '1,100p;$p' >$4
            timeout 60 $1/bin/jcmd $2 Compiler.codecache >>$4
            timeout 60 $1/bin/jcmd $2 System.native_heap_info | tail -9 >>$4
            cat /proc/$2/smaps_rollup >>$4
            { cat /proc/$2/task/*/comm || true; readlink /proc/$2/fd/*; } |
              tr -d 0-9 | sort | uniq -c >>$4
            du -k --max-depth=4 $3/d? >>$4 || true
            """;

    private final Random random = new Random(Seeds.next());
    private final SoakReport report = new SoakReport(MINUTES);
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isEnding;
    private long startNs = System.nanoTime();

    @Test
    void losesNothingAndStaysFlat(@TempDir Path directory) throws Exception {
        DirectoryTree.delete(OUTPUT);
        Files.createDirectories(OUTPUT);
        attempt(
                "the run",
                () -> {
                    try (FaultHarness harness = new FaultHarness(directory, "3x2", OPTIONS)) {
                        run(harness);
                    }
                });
        failures.addAll(report.problems());
        save();
        assertThat(failures).as("see %s", OUTPUT).isEmpty();
    }

    private void run(FaultHarness harness) throws Exception {
        harness.start();
        ServerCluster cluster = harness.cluster();
        cluster.load().boundLiveSet();
        Machine steady = cluster.machines().get(SoakReport.STEADY_MACHINE - 1);
        ProcessHandle process = steady.server().process();
        try (FeatureLoad features = new FeatureLoad(steady.endpoint())) {
            startNs = System.nanoTime();
            Thread rounds =
                    Thread.startVirtualThread(() -> {
                        while (!isEnding) {
                            attempt("features", features::runRound);
                        }
                        attempt("snapshots", () -> features.verifyAndDeleteSnapshots(0));
                    });
            try {
                injectFaults(harness, steady);
            } finally {
                isEnding = true;
            }
            rounds.join(); // bounded by its steps
        }
        attempt("audit", harness::audit);
        attempt("linearizability", harness.registers()::check);
        cluster.finish();
        assertThat(process.isAlive()).as("the first process of %s is alive", steady).isTrue();
    }

    private void injectFaults(FaultHarness harness, Machine steady) throws Exception {
        // A clock that is off by more than the windows would expire uploads in progress.
        Iterator<Fault> faults =
                Stream.concat(
                                Stream.ofNullable(System.getProperty("faults"))
                                        .flatMap(names -> Stream.of(names.split(",")))
                                        .map(Fault::valueOf),
                                harness.randomFaults(10 * FAULTS_MAX).stream()
                                        .filter(one ->
                                                !one.restartsAll() && one != Fault.SKEWED_CLOCK))
                        .iterator();
        sample(harness.cluster());
        for (double dueMinute = 0; minute() < MINUTES; sample(harness.cluster())) {
            if (minute() < dueMinute) {
                Thread.sleep(SAMPLE_PAUSE);
            } else {
                dueMinute = minute() + (double) MINUTES / FAULTS_MAX;
                inject(harness, faults.next(), steady);
            }
        }
    }

    private void inject(FaultHarness harness, Fault fault, Machine steady) throws Exception {
        Injection victim =
                random.ints(1, 7)
                        .mapToObj(harness::victim)
                        .filter(one -> fault.sparesProcess() || !one.machine().equals(steady))
                        .findFirst()
                        .orElseThrow();
        report.addFault(minute());
        if (!attempt(fault + " on " + victim.disk(), () -> harness.inject(fault, victim))) {
            harness.abandon(fault, victim);
        }
        if (fault.damagesShards()) {
            attempt("audit", harness::audit);
        }
    }

    /** Runs between faults, when every process responds and every disk is mounted. */
    private void sample(ServerCluster cluster) throws IOException {
        for (Machine machine : cluster.machines()) {
            attempt(
                    "sample",
                    () -> sample(machine.server(), cluster.machines().indexOf(machine) + 1));
        }
        save();
    }

    private void sample(TestServer server, int number) throws Exception {
        double minute = minute();
        long pid = server.process().pid();
        Path directory = requireNonNull(server.disks().getFirst().getParent());
        Path details = OUTPUT.resolve("%s-%05.0fs.txt".formatted(server, 60 * minute));
        Shell.script(DETAILS, System.getProperty("java.home"), pid, directory, details);
        Matcher heap =
                Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(Files.readString(details));
        assertThat(heap.find()).as("a histogram in %s", details).isTrue();
        report.add(minute, number, Gauge.HEAP, Long.parseLong(heap.group(1)) / MIB);
        ProcessTable processes = ProcessTable.read();
        report.add(minute, number, Gauge.RESIDENT, processes.residentBytesOf(List.of(pid)) / MIB);
        report.add(minute, number, Gauge.THREADS, (double) processes.threadCountOf(List.of(pid)));
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            report.add(minute, number, Gauge.DESCRIPTORS, (double) open.count());
        }
        DiskUse use = DiskUse.measure(directory);
        report.add(
                minute,
                number,
                Gauge.SHARDS,
                (use.diskBytes() - reserveBytes(server, Disk::shards)) / MIB);
        report.add(
                minute,
                number,
                Gauge.LOG,
                (use.brokerBytes() - reserveBytes(server, Disk::log)) / MIB);
        report.add(minute, number, Gauge.STATE, use.stateBytes() / MIB);
    }

    /** The reserves are larger than the data, and would hide its growth. */
    private static long reserveBytes(TestServer server, Function<Disk, Path> part) {
        return server.disks().stream()
                .flatMap(path -> Disk.in(path).stream())
                .map(part)
                .mapToLong(path -> path.resolve(SpaceReserve.FILE_NAME).toFile().length())
                .sum();
    }

    private void save() throws IOException {
        Files.writeString(OUTPUT.resolve("soak.csv"), report.csv());
        Files.writeString(OUTPUT.resolve("soak.svg"), report.svg());
        Files.write(OUTPUT.resolve("failures.txt"), failures);
    }

    private boolean attempt(String name, Injection.Step step) {
        try {
            step.run();
            return true;
        } catch (Exception | AssertionError e) {
            TestServer.report("== FAILED: " + name);
            e.printStackTrace(System.out);
            failures.add("minute %.0f, %s: %s".formatted(minute(), name, e));
            return false;
        }
    }

    private double minute() {
        return (System.nanoTime() - startNs) / 60e9;
    }
}
