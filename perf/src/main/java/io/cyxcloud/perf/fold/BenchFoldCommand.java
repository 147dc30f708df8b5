package io.cyxcloud.perf.fold;

import com.sun.management.OperatingSystemMXBean;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.replay.ReplayedPartition;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench fold}, which replays object commands through the processor on
 * one thread.
 */
@Command(
        name = "fold",
        mixinStandardHelpOptions = true,
        description = {
            "Measure how fast a replay folds object commands to disk, in wall-clock time and in",
            "process CPU time. The median of the rounds is compared with the performance target."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchFoldCommand implements Callable<Integer> {
    private static final double NS_PER_SECOND = 1e9;
    private static final int PER_CPU_SECOND_MIN = 100_000;

    /** The resolution of process CPU time. Shorter durations may read as zero. */
    private static final long TICK_NS = 10_000_000;

    @Spec CommandSpec spec;

    @Option(
            names = "--records",
            defaultValue = "300000",
            paramLabel = "N",
            description = "Commands per round. Default: ${DEFAULT-VALUE}.")
    int records;

    @Option(
            names = "--rounds",
            defaultValue = "9",
            paramLabel = "N",
            description = "Number of rounds, each with a new store. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--inline",
            defaultValue = "0",
            paramLabel = "BYTES",
            description =
                    "Size of the inline object in each command, or 0 for objects stored as"
                            + " streams.")
    int inlineBytes;

    @Option(names = "--check", description = "Exit with 1 if the target is missed.")
    boolean check;

    /** One round's rates in records per second. CPU time covers the entire process. */
    private record Round(double perSecond, double perCpuSecond, long rowCount) {
        String line() {
            return String.format(
                    Locale.ROOT,
                    "%,.0f records per second, %,.0f per CPU second; %,d rows",
                    perSecond,
                    perCpuSecond,
                    rowCount);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (records < 1 || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--records and --rounds must be positive");
        }
        PrintWriter out = spec.commandLine().getOut();
        List<byte[]> log = new SyntheticCommands(records, inlineBytes).encoded();
        double[] perCpuSecond = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            Path directory = Files.createTempDirectory("cyxcloud-fold");
            try {
                Round round = fold(log, directory);
                perCpuSecond[i] = round.perCpuSecond;
                out.println("round " + (i + 1) + ": " + round.line());
                out.flush();
            } finally {
                DirectoryTree.delete(directory);
            }
        }
        double median = Median.of(perCpuSecond);
        boolean met = median >= PER_CPU_SECOND_MIN;
        out.printf(
                Locale.ROOT,
                "%-7s median %,.0f per CPU second (target %,d)%n",
                met ? "met" : "MISSED",
                median,
                PER_CPU_SECOND_MIN);
        out.flush();
        return met || !check ? 0 : 1;
    }

    /** Runs one round, including the final flush to disk. */
    private static Round fold(List<byte[]> log, Path directory) throws InterruptedException {
        FoldLimits limits =
                new FoldLimits(MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, 1, 1, _ -> {});
        StandaloneRocksStore rows = new StandaloneRocksStore(directory.resolve("rows"));
        try (ReplayedPartition partition =
                new ReplayedPartition(MetadataTable.OBJECTS, 0, rows, limits)) {
            var process = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            long startCpuNs = process.getProcessCpuTime();
            long startNs = System.nanoTime();
            for (int offset = 0; offset < log.size(); offset++) {
                partition.fold(record(offset, log.get(offset)));
            }
            rows.flush();
            double recordNs = log.size() * NS_PER_SECOND;
            return new Round(
                    recordNs / (System.nanoTime() - startNs),
                    recordNs / Math.max(TICK_NS, process.getProcessCpuTime() - startCpuNs),
                    partition.digest().rowCount());
        } finally {
            rows.close();
        }
    }

    private static ConsumerRecord<byte[], byte[]> record(int offset, byte[] value) {
        return new ConsumerRecord<>(
                Topics.OBJECT_COMMANDS.name(),
                0,
                offset,
                offset,
                TimestampType.LOG_APPEND_TIME,
                0,
                value.length,
                new byte[0],
                value,
                RecordMarker.of(Topics.OBJECT_COMMANDS.name(), value),
                Optional.empty());
    }
}
