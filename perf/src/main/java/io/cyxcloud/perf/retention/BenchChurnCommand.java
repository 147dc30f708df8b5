package io.cyxcloud.perf.retention;

import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.measure.OpenLoopLoad;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench churn}, which checks that disk use does not grow with age. */
@Command(
        name = "churn",
        mixinStandardHelpOptions = true,
        description = {
            "Overwrite and delete a constant number of 4 KiB objects through many short retention",
            "windows, and measure the disk use. Exits with 1 if it keeps growing."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchChurnCommand implements Callable<Integer> {
    private static final int OBJECT_BYTES = 4 << 10;

    /** Every fourth object changes its key in each pass, so that key names are replaced too. */
    private static final int RENAMED_EVERY = 4;

    private static final int SAMPLES_PER_WINDOW = 10;

    /** After a stall, the requests that are due must queue here, or the gateway rejects them. */
    private static final int IN_FLIGHT_MAX = 32;

    @Spec CommandSpec spec;

    @Option(
            names = "--keys",
            defaultValue = "10000",
            paramLabel = "N",
            description = "Number of live keys. Default: ${DEFAULT-VALUE}.")
    int keys;

    @Option(
            names = "--windows",
            defaultValue = "20",
            paramLabel = "N",
            description = "Number of retention windows, at least 15. Default: ${DEFAULT-VALUE}.")
    int windows;

    @Option(
            names = "--seconds",
            defaultValue = "40",
            paramLabel = "N",
            description =
                    "Length of the history window and of the log's and the archive's retention, at"
                            + " least 10. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--rate",
            defaultValue = "100",
            paramLabel = "N",
            description = "Objects replaced per second. Default: ${DEFAULT-VALUE}.")
    int rate;

    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX, true);
    private volatile String lastFailure = "";
    private long replaced;

    @Override
    public Integer call() throws Exception {
        if (windows < ChurnVerdict.WINDOWS_MIN || seconds < 10 || rate < 1 || keys < 10 * rate) {
            throw new ParameterException(
                    spec.commandLine(),
                    "expected at least 15 windows of 10 seconds, and at least 10 times as many"
                            + " keys as the rate");
        }
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
        try (BenchCluster cluster =
                        new BenchCluster(directory, BenchServer.DISKS_WIDE, settings());
                StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
            objects.store(keys);
            out.println(DiskUse.header());
            List<DiskUse> means = new ArrayList<>();
            for (int window = 1; window <= windows; window++) {
                means.add(churnOneWindow(objects, directory));
                out.println(means.getLast().row("window " + window));
            }
            for (long next = replaced; next < replaced + keys; next++) {
                objects.verify(nameBefore(next));
            }
            ChurnVerdict verdict = ChurnVerdict.of(means);
            verdict.lines().forEach(out::println);
            return verdict.isMet() ? 0 : 1;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private String[] settings() {
        String window = seconds + "s";
        String tenth = seconds * 100 + "ms";
        return new String[] {
            "history.window=" + window,
            "kafka.transientSize=2MiB",
            "log.retention=" + window,
            "log.archiveRetention=" + window,
            "log.checkpointEvery=" + window,
            "log.backupEvery=" + seconds * 250 + "ms",
            "ingest.packAfter=" + tenth,
            "ingest.packEvery=" + tenth
        };
    }

    /** Returns the mean disk use during the window. */
    private DiskUse churnOneWindow(StoredObjects objects, Path directory)
            throws IOException, InterruptedException {
        List<DiskUse> samples = new ArrayList<>();
        double sampleSeconds = (double) seconds / SAMPLES_PER_WINDOW;
        for (int sample = 0; sample < SAMPLES_PER_WINDOW; sample++) {
            long first = replaced;
            OpenLoopLoad load = new OpenLoopLoad(number -> replace(objects, first + number));
            long failed = load.run(rate, sampleSeconds).failed();
            if (failed > 0) {
                throw new OperatorException(failed + " requests failed: " + lastFailure);
            }
            replaced += Math.round(rate * sampleSeconds);
            samples.add(DiskUse.measure(directory));
        }
        return DiskUse.mean(samples);
    }

    private void replace(StoredObjects objects, long operation) {
        long before = nameBefore(operation);
        long after = nameBefore(operation + keys);
        inFlight.acquireUninterruptibly();
        try {
            objects.put(after);
            if (after != before) {
                objects.delete(before);
            }
        } catch (RuntimeException e) {
            lastFailure = String.valueOf(e.getMessage());
            throw e;
        } finally {
            inFlight.release();
        }
    }

    /** Returns the number of the object that an operation replaces. */
    private long nameBefore(long operation) {
        long slot = operation % keys;
        return slot % RENAMED_EVERY == 0 ? operation : slot;
    }
}
