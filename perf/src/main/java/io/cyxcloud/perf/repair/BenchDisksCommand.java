package io.cyxcloud.perf.repair;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.log.RecordRates;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench disks}, which measures the idle cost of many disks and the
 * recovery from a datacenter loss.
 */
@Command(
        name = "disks",
        mixinStandardHelpOptions = true,
        description = {
            "Run one server per datacenter on this machine, with one disk per storage node.",
            "Measure their idle resource usage, then the recovery from losing a datacenter."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchDisksCommand implements Callable<Integer> {
    private static final int OBJECT_BYTES = 4 << 20;
    private static final List<Topic<?>> TOPICS =
            List.of(
                    Topics.HEARTBEATS,
                    Topics.DISK_EVENTS,
                    Topics.PLACEMENTS,
                    Topics.SHARD_EVENTS,
                    Topics.REPAIR_EVENTS);

    @Spec CommandSpec spec;

    @Option(
            names = "--disks",
            defaultValue = "100",
            paramLabel = "N",
            description = "Number of disks. Default: ${DEFAULT-VALUE}.")
    int disks;

    @Option(
            names = "--datacenters",
            defaultValue = "5",
            paramLabel = "N",
            description = "Number of datacenters. Default: ${DEFAULT-VALUE}.")
    int datacenters;

    @Option(
            names = "--data",
            defaultValue = "256MiB",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Amount of data to store. Default: ${DEFAULT-VALUE}.")
    ByteSize data;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            paramLabel = "S",
            description = "Duration of the idle measurement. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Override
    public Integer call() throws Exception {
        if (datacenters < 3 || disks < 1 || disks % datacenters != 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "expected at least 3 datacenters with the same number of disks");
        }
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        String[] settings = {
            BenchCluster.NO_BACKUP,
            "disk.capacity=" + Math.max(1L << 30, data.bytes()),
            "repair.grace=10s"
        };
        long startNs = System.nanoTime();
        try (BenchCluster cluster = new BenchCluster(directory, disks / datacenters, settings);
                StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
            for (int number = 2; number <= datacenters; number++) {
                cluster.join("dc" + number, disks / datacenters);
            }
            cluster.awaitHealthy(disks);
            out().printf(Locale.ROOT, "%d disks joined after %.1f s%n", disks, since(startNs));
            measureIdle(cluster);
            long count = Math.max(1, data.bytes() / OBJECT_BYTES);
            objects.store(count);
            cluster.awaitDegraded(0);
            failDatacenter(cluster, objects, count);
            return 0;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    /** Measures CPU time and memory while the cluster receives no requests. */
    private void measureIdle(BenchCluster cluster) throws InterruptedException {
        List<Long> servers = ProcessHandle.current().children().map(ProcessHandle::pid).toList();
        double cpu = ProcessTable.read().cpuSecondsOf(servers);
        Thread.sleep(Duration.ofSeconds(seconds));
        double used = ProcessTable.read().cpuSecondsOf(servers) - cpu;
        long residentBytes = ProcessTable.read().residentBytesOf(servers);
        out().printf(
                        Locale.ROOT,
                        "idle, including the log and all other roles: %.1f ms of CPU time per"
                                + " second and %.1f MB of memory per disk%n",
                        used * 1e3 / seconds / disks,
                        residentBytes / 1e6 / disks);
        printRates(cluster, Duration.ofSeconds(seconds));
    }

    private void printRates(BenchCluster cluster, Duration window) {
        try (RecordRates rates = new RecordRates(cluster.kafka(), TOPICS)) {
            Map<Topic<?>, Double> found = rates.perSecond(System.currentTimeMillis(), window);
            TOPICS.forEach(topic ->
                    out().printf(
                                    Locale.ROOT,
                                    "%s: %.1f records per second%n",
                                    topic.name(),
                                    found.getOrDefault(topic, 0.0)));
        }
    }

    private void failDatacenter(BenchCluster cluster, StoredObjects objects, long count)
            throws Exception {
        int lost = disks / datacenters;
        long startNs = System.nanoTime();
        cluster.processes().getLast().stop();
        for (long object = 0; object < count; object++) {
            objects.get(object);
        }
        out().printf(
                        Locale.ROOT,
                        "stopped the %d disks of one datacenter; all %d objects are readable%n",
                        lost,
                        count);
        cluster.awaitHealthy(disks - lost);
        BenchCluster.await(() -> degraded(cluster.chunks()) > 0);
        List<ChunkLocation> chunks = cluster.chunks();
        out().printf(
                        Locale.ROOT,
                        "detected after %.1f s: %d of %d chunks are missing shards%n",
                        since(startNs),
                        degraded(chunks),
                        chunks.size());
        BenchCluster.await(() -> degraded(cluster.chunks()) == 0);
        double took = since(startNs);
        out().printf(Locale.ROOT, "fully repaired after %.1f s%n", took);
        printRates(cluster, Duration.ofSeconds(Math.round(took)));
    }

    private static long degraded(List<ChunkLocation> chunks) {
        return chunks.stream().filter(chunk -> !chunk.health().missing().isEmpty()).count();
    }

    private static double since(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
