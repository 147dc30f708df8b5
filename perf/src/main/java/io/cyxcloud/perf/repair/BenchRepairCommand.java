package io.cyxcloud.perf.repair;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench repair}, which compares automatic repair of a lost disk with the
 * machine's raw rebuild rate.
 */
@Command(
        name = "repair",
        mixinStandardHelpOptions = true,
        description = {
            "Measure how fast a cluster on this machine automatically repairs a lost disk,"
                    + " compared",
            "with only reading, decoding and writing the same shards."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchRepairCommand implements Callable<Integer> {
    private static final int OBJECT_BYTES = 16 << 20;

    /** One shard may temporarily occupy two disks while another still needs a target. */
    private static final int SPARE_DISKS = 1;

    @Spec CommandSpec spec;

    @Option(
            names = "--data",
            defaultValue = "1GiB",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Amount of data to store. Default: ${DEFAULT-VALUE}.")
    ByteSize data;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            paramLabel = "N",
            description =
                    "Number of rounds. Each loses two disks, and the first is a warm-up. Default:"
                            + " ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--concurrency",
            defaultValue = "8",
            paramLabel = "N",
            description =
                    "Chunks rebuilt concurrently in the direct baseline. Default:"
                            + " ${DEFAULT-VALUE}.")
    int concurrency;

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        int disks = StorageClass.STANDARD.scheme().totalShards() + 2 * rounds + SPARE_DISKS;
        try (BenchCluster cluster = new BenchCluster(directory, disks, BenchCluster.NO_BACKUP);
                StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
            objects.store(Math.max(1, data.bytes() / OBJECT_BYTES));
            cluster.awaitDegraded(0);
            cluster.run("rebalance", "--pause");
            int victim = BenchServer.FIRST_PLAIN_DISK;
            for (int round = 0; round < rounds; round++) {
                RebuildRate automatic = measureAutomaticRepair(cluster, victim++);
                RebuildRate direct = measureDirectRebuild(cluster, victim++);
                print(round + 1, automatic, direct);
            }
            return 0;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    /**
     * Times automatic repair from the first command to the last outcome, which excludes failure
     * detection.
     */
    private static RebuildRate measureAutomaticRepair(BenchCluster cluster, int victim)
            throws Exception {
        Map<ChunkId, Integer> sizes = new HashMap<>();
        cluster.chunks().forEach(chunk -> sizes.put(chunk.chunk(), chunk.shardSizeBytes()));
        long sinceMs = System.currentTimeMillis();
        long lost = soleCopyCount(cluster, victim);
        cluster.pullDisk(victim);
        cluster.run("machine", "remove", "--lost", "--yes", BenchCluster.disk(victim).toString());
        LongSummaryStatistics times = new LongSummaryStatistics();
        LongSummaryStatistics bytes = new LongSummaryStatistics();
        EventFeed feed =
                new EventFeed(
                        cluster.kafka(),
                        Map.of(Topics.REPAIR_COMMANDS, sinceMs, Topics.REPAIR_EVENTS, sinceMs));
        try {
            BenchCluster.await(() -> {
                feed.drain(entry -> {
                    switch (entry.value()) {
                        case RepairScheduled command -> times.accept(command.atMs());
                        case ShardRelocated rebuilt -> {
                            times.accept(rebuilt.atMs());
                            bytes.accept(sizes.getOrDefault(rebuilt.shard().chunk(), 0));
                        }
                        default -> {}
                    }
                });
                return bytes.getCount() >= lost;
            });
        } finally {
            feed.closeIdle();
        }
        cluster.awaitDegraded(0);
        return new RebuildRate(
                bytes.getCount(), bytes.getSum(), (times.getMax() - times.getMin()) / 1e3);
    }

    private RebuildRate measureDirectRebuild(BenchCluster cluster, int victim) throws Exception {
        long lost = soleCopyCount(cluster, victim);
        cluster.pullDisk(victim); // Automatic repair waits for its grace period.
        cluster.awaitDegraded(lost);
        List<ChunkLocation> degraded =
                cluster.chunks().stream()
                        .filter(chunk -> !chunk.health().missing().isEmpty())
                        .toList();
        RebuildRate rate = new DirectRebuild(cluster, concurrency).run(degraded);
        cluster.awaitDegraded(0);
        return rate;
    }

    /**
     * Counts the chunks with a shard that only this disk holds. Copies on failed disks are still
     * listed and must be ignored.
     */
    private static long soleCopyCount(BenchCluster cluster, int disk) {
        DiskId id = BenchCluster.disk(disk);
        return cluster.chunks().stream()
                .filter(chunk -> {
                    List<ShardLocation> available =
                            chunk.shards().stream()
                                    .filter(ShardLocation::acknowledged)
                                    .filter(shard -> !cluster.hasFailed(shard.disk()))
                                    .toList();
                    return available.stream().anyMatch(shard -> isSoleCopy(shard, id, available));
                })
                .count();
    }

    private static boolean isSoleCopy(ShardLocation shard, DiskId node, List<ShardLocation> all) {
        return shard.disk().equals(node)
                && all.stream().filter(other -> other.index() == shard.index()).count() == 1;
    }

    private void print(int round, RebuildRate automatic, RebuildRate direct) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "round %d: automatic repair %d shards, %.1f MB/s; direct rebuild %d shards, %.1f"
                        + " MB/s; %.0f %%%n",
                round,
                automatic.shards(),
                automatic.megabytesPerSecond(),
                direct.shards(),
                direct.megabytesPerSecond(),
                100 * automatic.megabytesPerSecond() / direct.megabytesPerSecond());
        out.flush();
    }
}
