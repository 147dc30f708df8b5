package io.cyxcloud.perf.disk;

import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench store}. It compares durable shard writes on the engine with a
 * plain file.
 */
@Command(
        name = "store",
        mixinStandardHelpOptions = true,
        description = "Measure durable shard writes against a plain file.",
        footer = "Exit code: 0 on success, 1 if recovery lost a shard, 2 for invalid options.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchStoreCommand implements Callable<Integer> {
    private static final int WARM_UP_FACTOR = 2;
    private static final int QUICK_DIVISOR = 4;

    private static final String JSON =
            "{\"shardBytes\": %s, \"threads\": %d, \"store\": \"%s\","
                    + " \"mbPerSecond\": %.2f, \"perSecond\": %.1f, \"p99Ms\": %.3f,"
                    + " \"cpuSecondsPerGib\": %.3f, \"writeAmplification\": %.4f}%n";

    @Spec CommandSpec spec;

    @Option(
            names = "--directory",
            defaultValue = "data/bench-store",
            paramLabel = "DIR",
            description =
                    "New directory on the disk to measure, deleted afterwards. Default:"
                            + " ${DEFAULT-VALUE}.")
    Path directory;

    @Option(
            names = "--size",
            split = ",",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            defaultValue = "410KiB",
            description = "Shard sizes to measure. Default: ${DEFAULT-VALUE}.")
    List<ByteSize> sizes = new ArrayList<>();

    @Option(
            names = "--writers",
            split = ",",
            paramLabel = "N",
            defaultValue = "8",
            description = "Numbers of concurrent writers. Default: ${DEFAULT-VALUE}.")
    List<Integer> writers = new ArrayList<>();

    @Option(
            names = "--store",
            split = ",",
            paramLabel = "NAME",
            description = "Stores to measure: ${COMPLETION-CANDIDATES}. Default: all.")
    List<StoreTarget.Kind> kinds = new ArrayList<>();

    @Option(
            names = "--seconds",
            defaultValue = "2",
            paramLabel = "S",
            description =
                    "Duration of each measurement, after a warm-up of a quarter of that time.")
    double seconds;

    @Option(names = "--quick", description = "Run for a quarter of the time.")
    boolean quick;

    @Option(names = "--json", description = "Print each result as a line of JSON.")
    boolean json;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            paramLabel = "N",
            description =
                    "Number of rounds; each round measures every store. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--recovery",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Measure crash recovery instead: kill a process after it has stored this much,"
                            + " then reopen its directory.")
    @Nullable ByteSize recovery;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (Files.exists(directory)) {
            throw new ParameterException(spec.commandLine(), directory + " already exists");
        }
        if (rounds < 1 || !(seconds > 0) || writers.stream().anyMatch(n -> n < 1)) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds, --seconds and --writers must be positive");
        }
        try {
            return recovery == null ? writes() : recover(recovery);
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private int writes() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (!json) {
            out.printf(
                    Locale.ROOT,
                    "%-10s %7s %-16s %9s %9s %9s %10s %9s%n",
                    "shard",
                    "threads",
                    "store",
                    "MB/s",
                    "1/s",
                    "p99 ms",
                    "CPU s/GiB",
                    "written");
        }
        warmUp();
        List<StoreTarget.Kind> selected =
                kinds.isEmpty() ? List.of(StoreTarget.Kind.values()) : kinds;
        for (ByteSize size : sizes) {
            ShardSource source = new ShardSource(Math.toIntExact(size.bytes()));
            for (int count : writers) {
                for (int round = 0; round < rounds; round++) {
                    for (StoreTarget.Kind kind : selected) {
                        Path storeDirectory = directory.resolve(kind.toString());
                        print(out, StoreRun.of(kind, storeDirectory, source, count, time()));
                        DirectoryTree.delete(storeDirectory);
                    }
                }
            }
        }
        return 0;
    }

    /**
     * Warms up the JIT. Vector code is slow until it is compiled, which can take longer than a
     * measurement.
     */
    private void warmUp() throws IOException, InterruptedException {
        Path storeDirectory = directory.resolve("warm-up");
        ShardSource source = new ShardSource(Math.toIntExact(sizes.getFirst().bytes()));
        double time = WARM_UP_FACTOR * time();
        var _ = StoreRun.of(StoreTarget.Kind.ENGINE, storeDirectory, source, 2, time);
        DirectoryTree.delete(storeDirectory);
    }

    private double time() {
        return quick ? seconds / QUICK_DIVISOR : seconds;
    }

    private void print(PrintWriter out, StoreRun.Result result) {
        out.printf(
                Locale.ROOT,
                json ? JSON : "%-10s %7d %-16s %9.1f %9.0f %9.2f %10.2f %9.3f%n",
                json ? result.sizeBytes() : new ByteSize(result.sizeBytes()),
                result.writers(),
                result.kind(),
                result.megabytesPerSecond(),
                result.requestsPerSecond(),
                result.p99Ms(),
                result.cpuSecondsPerGib(),
                result.writeAmplification());
        out.flush();
    }

    private int recover(ByteSize stored) throws IOException, InterruptedException {
        int shardBytes = Math.toIntExact(sizes.getFirst().bytes());
        RecoveryRun.Result result = RecoveryRun.of(directory, shardBytes, stored.bytes());
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%.1f MiB stored, killed under load, serves again after %.2f s,"
                                + " %d shards missing%n",
                        result.storedBytes() / (double) (1 << 20),
                        result.seconds(),
                        result.missing());
        spec.commandLine().getOut().flush();
        return result.missing() == 0 ? 0 : 1;
    }
}
