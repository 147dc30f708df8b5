package io.cyxcloud.perf.retention;

import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.server.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench space}, which measures the disk use of small objects. */
@Command(
        name = "space",
        mixinStandardHelpOptions = true,
        description = {
            "Store 4 KiB objects, pack and checkpoint them, and measure the bytes on all disks per",
            "byte of user data. Exits with 1 if that exceeds 2.0."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchSpaceCommand implements Callable<Integer> {
    private static final int OBJECT_BYTES = 4 << 10;
    private static final double BYTES_PER_USER_BYTE_MAX = 2.0;
    private static final int VERIFIED_COUNT = 1_000;

    /** Longer than the brokers and the nodes take to start deleting files. */
    private static final Duration SETTLE_INTERVAL = Duration.ofSeconds(20);

    /** Only delays are shorter than by default. The archive is kept for ever. */
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "ingest.packAfter", "5s",
                    "ingest.packEvery", "5s",
                    "log.checkpoints", "true",
                    "placement.horizon", "10s",
                    "log.retention", "1m");

    @Spec CommandSpec spec;

    @Option(
            names = "--objects",
            defaultValue = "1000000",
            paramLabel = "N",
            description = "Number of objects. Default: ${DEFAULT-VALUE}.")
    long count;

    @Override
    public Integer call() throws Exception {
        if (count < 1) {
            throw new ParameterException(spec.commandLine(), "--objects must be at least 1");
        }
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
        PrintWriter err = new PrintWriter(spec.commandLine().getErr(), true);
        try (BenchCluster cluster = BenchCluster.start(directory, SETTINGS, err::println);
                StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
            DiskUse empty = DiskUse.measure(directory);
            objects.store(count, done -> err.printf(Locale.ROOT, "stored %,d objects%n", done));
            err.println("waiting for the packer");
            cluster.awaitPacked();
            cluster.run("log", "checkpoint", "--truncate");
            DiskUse full = settle(directory);
            for (long i = 0; i < VERIFIED_COUNT; i++) {
                objects.verify(i * count / VERIFIED_COUNT);
            }
            out.println(DiskUse.header());
            out.println(empty.row("empty cluster"));
            out.println(full.row("with the objects"));
            double userBytes = (double) count * OBJECT_BYTES;
            double ratio = full.totalBytes() / userBytes;
            boolean isMet = ratio <= BYTES_PER_USER_BYTE_MAX;
            out.printf(
                    Locale.ROOT,
                    "%.2f bytes per user byte (%.2f without the empty cluster); target: %.1f, %s%n",
                    ratio,
                    full.minus(empty).totalBytes() / userBytes,
                    BYTES_PER_USER_BYTE_MAX,
                    isMet ? "met" : "missed");
            return isMet ? 0 : 1;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    /** Returns the disk use once it shrinks by less than 1% in an interval. */
    private static DiskUse settle(Path directory) throws IOException, InterruptedException {
        DiskUse now = DiskUse.measure(directory);
        DiskUse before;
        do {
            before = now;
            Thread.sleep(SETTLE_INTERVAL);
            now = DiskUse.measure(directory);
        } while (now.totalBytes() < 0.99 * before.totalBytes());
        return now;
    }
}
