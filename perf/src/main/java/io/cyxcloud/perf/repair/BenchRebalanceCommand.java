package io.cyxcloud.perf.repair;

import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.measure.OpenLoopLoad;
import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench rebalance}, which measures the effect of rebalancing on clients
 * and its use of the budget.
 */
@Command(
        name = "rebalance",
        mixinStandardHelpOptions = true,
        description = {
            "Add two empty disks to a server on this machine. Measure GET latency with and"
                    + " without",
            "rebalancing, and how much of the rebalance budget the moves use."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchRebalanceCommand implements Callable<Integer> {
    private static final int OBJECT_BYTES = 1 << 20;
    private static final int DISKS = 16;

    @Spec CommandSpec spec;

    @Option(
            names = "--data",
            defaultValue = "4GiB",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Amount of data to store. Default: ${DEFAULT-VALUE}.")
    ByteSize data;

    @Option(
            names = "--budget",
            defaultValue = "10000000000",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Bytes that a disk may send and receive per hour. Default: ${DEFAULT-VALUE}.")
    ByteSize budget;

    @Option(
            names = "--gets",
            defaultValue = "50",
            paramLabel = "N",
            description = "GETs of 1 MiB per second. Default: ${DEFAULT-VALUE}.")
    int gets;

    @Option(
            names = "--seconds",
            defaultValue = "40",
            paramLabel = "S",
            description = "Duration of each phase. Default: ${DEFAULT-VALUE}.")
    int seconds;

    /** The GET results and time range of one phase. */
    private record Phase(OpenLoopLoad.Result gets, long sinceMs, long untilMs) {}

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        String[] settings = {
            BenchCluster.NO_BACKUP,
            "disk.capacity=" + data.bytes() / 4, // Each disk holds about a tenth of the data.
            "repair.rebalanceBytesPerHour=" + budget.bytes()
        };
        try (BenchCluster cluster = new BenchCluster(directory, DISKS - 2, settings)) {
            try (StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
                objects.store(objectCount());
            }
            cluster.run("rebalance", "--pause");
            cluster.restart(DISKS);
            try (StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
                measure(cluster, objects);
            }
            return 0;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private void measure(BenchCluster cluster, StoredObjects objects) throws Exception {
        List<DiskId> joining = List.of(BenchCluster.disk(DISKS - 1), BenchCluster.disk(DISKS));
        cluster.awaitHealthy(DISKS);
        var _ = load(objects);

        Phase before = load(objects);
        cluster.run("rebalance", "--resume");
        Phase burst = load(objects);
        Phase steady = load(objects);
        cluster.run("rebalance", "--pause");
        Phase after = load(objects);

        print("before", before, 0);
        print("burst", burst, receiveRate(cluster, joining, burst));
        double moved = receiveRate(cluster, joining, steady);
        print("steady", steady, moved);
        print("after", after, 0);
        double quietNs = (before.gets().p99Ns() + after.gets().p99Ns()) / 2.0;
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "p99 %+.0f %%; each joining disk used %.0f %% of its budget%n",
                        100 * (steady.gets().p99Ns() / quietNs - 1),
                        100 * moved * 3_600 / budget.bytes());
        spec.commandLine().getOut().flush();
    }

    private long objectCount() {
        return Math.max(1, data.bytes() / OBJECT_BYTES);
    }

    private Phase load(StoredObjects objects) throws InterruptedException {
        long sinceMs = System.currentTimeMillis();
        OpenLoopLoad.Result result =
                new OpenLoopLoad(number -> objects.get(number % objectCount())).run(gets, seconds);
        return new Phase(result, sinceMs, System.currentTimeMillis());
    }

    /** Returns the mean bytes per second that each of the disks received. */
    private static double receiveRate(BenchCluster cluster, List<DiskId> disks, Phase phase) {
        Map<ChunkId, Integer> sizes = new HashMap<>();
        cluster.chunks().forEach(chunk -> sizes.put(chunk.chunk(), chunk.shardSizeBytes()));
        long[] bytes = {0};
        EventFeed feed =
                new EventFeed(cluster.kafka(), Map.of(Topics.REPAIR_EVENTS, phase.sinceMs()));
        try {
            feed.drain(entry -> {
                if (entry.value() instanceof ShardRelocated moved
                        && disks.contains(moved.to())
                        && moved.atMs() >= phase.sinceMs()
                        && moved.atMs() < phase.untilMs()) {
                    bytes[0] += sizes.getOrDefault(moved.shard().chunk(), 0);
                }
            });
        } finally {
            feed.closeIdle();
        }
        return bytes[0] * 1e3 / (phase.untilMs() - phase.sinceMs()) / disks.size();
    }

    private void print(String phase, Phase measured, double receivedPerSecond) {
        OpenLoopLoad.Result result = measured.gets();
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%-8s %5.0f GETs/s, p50 %.1f ms, p99 %.1f ms, %d failed; a joining disk"
                                + " receives %.2f MB/s%n",
                        phase,
                        result.perSecond(),
                        result.p50Ns() / 1e6,
                        result.p99Ns() / 1e6,
                        result.failed(),
                        receivedPerSecond / 1e6);
    }
}
