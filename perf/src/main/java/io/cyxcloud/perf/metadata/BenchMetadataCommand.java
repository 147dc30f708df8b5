package io.cyxcloud.perf.metadata;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.measure.Latencies;
import io.cyxcloud.perf.measure.OpenLoopLoad;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench metadata}, which measures lookups, commits and listings at
 * several key counts.
 */
@Command(
        name = "metadata",
        mixinStandardHelpOptions = true,
        description = {
            "Measure lookups, commits and listings on a server with four disks, over HTTP/2 with",
            "mutual TLS. Latency counts from a request's scheduled start. Each round prints the",
            "CPU time per operation. The medians are compared with the performance targets."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchMetadataCommand implements Callable<Integer> {
    private static final String BUCKET = "bench";
    private static final int DISKS = 4;
    private static final int WARMUP_KEYS = 10_000;
    private static final int WARMUP_STEPS = 3;

    /** Small pages, because full pages are too few to get the per-page code compiled. */
    private static final int WARMUP_PAGE_KEYS = 40;

    @Spec CommandSpec spec;

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "100000,1000000",
            paramLabel = "N",
            description = "Key counts to measure, in ascending order. Default: ${DEFAULT-VALUE}.")
    List<Long> keys;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "LOOK_UPS,LISTING,COMMITS",
            paramLabel = "LOAD",
            description = "Loads to measure. Default: ${DEFAULT-VALUE}.")
    List<MetadataLoad> loads;

    @Option(
            names = "--lookups",
            defaultValue = "5000",
            paramLabel = "N",
            description = "Lookups per second. Default: ${DEFAULT-VALUE}.")
    int lookups;

    @Option(
            names = "--commits",
            defaultValue = "3000",
            paramLabel = "N",
            description = "Commits per second. Default: ${DEFAULT-VALUE}.")
    int commits;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            paramLabel = "S",
            description = "Duration of a round. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            paramLabel = "N",
            description = "Rounds per load and key count. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(names = "--check", description = "Exit with 1 if a target is missed.")
    boolean check;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "120",
            paramLabel = "S",
            description =
                    "Duration of the warm-up, which also writes the first keys. Default:"
                            + " ${DEFAULT-VALUE}.")
    int warmupSeconds;

    private final AtomicLong written = new AtomicLong();

    @Override
    public Integer call() throws Exception {
        checkOptions();

        Path directory = Files.createTempDirectory("cyxcloud-bench");
        try (BenchCluster cluster = new BenchCluster(directory, DISKS)) {
            List<TargetCheck> verdicts = measure(cluster);
            verdicts.forEach(verdict -> print(verdict.line()));
            return !check || verdicts.stream().allMatch(TargetCheck::met) ? 0 : 1;
        } finally {
            deleteTree(directory);
        }
    }

    private void checkOptions() {
        long last = WARMUP_KEYS;
        for (long count : keys) {
            if (count < last) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--keys: expected ascending numbers of at least " + WARMUP_KEYS);
            }
            last = count;
        }
        if (lookups < 1 || commits < 1 || seconds < 1 || rounds < 1 || warmupSeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "rates, rounds and durations must be positive");
        }
    }

    private List<TargetCheck> measure(BenchCluster cluster) throws Exception {
        BenchObjects objects = new BenchObjects(createBucket(cluster.metadata()));
        fill(cluster, objects, WARMUP_KEYS);
        warmUp(cluster.metadata(), objects);
        print(MetadataRound.HEADING);
        List<TargetCheck> verdicts = new ArrayList<>();
        Map<MetadataLoad, List<MetadataRound>> first = new EnumMap<>(MetadataLoad.class);
        for (long count : keys) {
            fill(cluster, objects, count);
            for (MetadataLoad load : loads) {
                List<MetadataRound> now = measure(cluster, objects, load);
                verdicts.add(TargetCheck.ofSpeed(load, now));
                List<MetadataRound> smallest = first.putIfAbsent(load, now);
                if (smallest != null) {
                    verdicts.add(TargetCheck.ofGrowth(load, smallest, now));
                }
            }
        }
        return verdicts;
    }

    private List<MetadataRound> measure(
            BenchCluster cluster, BenchObjects objects, MetadataLoad load) throws Exception {
        var _ = run(cluster.metadata(), objects, load, seconds * load.settlingRounds());
        List<MetadataRound> measured = new ArrayList<>();
        ServerProcess server = cluster.processes().getFirst();
        for (int i = 0; i < rounds; i++) {
            long keyCount = written.get();
            double serverBefore = server.cpuSeconds();
            double clientBefore = ProcessTable.ownCpuSeconds();
            long startNs = System.nanoTime();
            OpenLoopLoad.Result result = run(cluster.metadata(), objects, load, seconds);
            double took = (System.nanoTime() - startNs) / 1e9;
            double clientCores = (ProcessTable.ownCpuSeconds() - clientBefore) / took;
            double serverCores = (server.cpuSeconds() - serverBefore) / took;
            measured.add(new MetadataRound(keyCount, result, serverCores, clientCores));
            print(measured.getLast().line(load));
        }
        return measured;
    }

    /**
     * Warms up all loads. Commits take half of the time, at a rate that stays within the first key
     * count.
     */
    private void warmUp(Metadata metadata, BenchObjects objects) throws InterruptedException {
        progress("warming up for " + warmupSeconds + " s");
        double step = (double) warmupSeconds / WARMUP_STEPS;
        int rate = Math.clamp(2 * (keys.getFirst() - written.get()) / warmupSeconds, 1, commits);
        for (int i = 0; i < WARMUP_STEPS; i++) {
            var _ = commit(metadata, objects, rate, step / 2);
            var _ = list(metadata, objects.bucket(), WARMUP_PAGE_KEYS, step / 6);
            var _ = list(metadata, objects.bucket(), ListQuery.KEYS_MAX, step / 12);
            var _ = lookup(metadata, objects.bucket(), step / 4);
        }
    }

    private OpenLoopLoad.Result run(
            Metadata metadata, BenchObjects objects, MetadataLoad load, double time)
            throws InterruptedException {
        return switch (load) {
            case LOOK_UPS -> lookup(metadata, objects.bucket(), time);
            case LISTING -> list(metadata, objects.bucket(), ListQuery.KEYS_MAX, time / 2);
            case COMMITS -> commit(metadata, objects, commits, time);
        };
    }

    private static BucketId createBucket(Metadata metadata) {
        BucketId bucket = new BucketId(UUID.randomUUID());
        var reply =
                metadata.execute(
                        new CreateBucket(
                                new CommandId(UUID.randomUUID()),
                                BUCKET,
                                bucket,
                                "bench",
                                "us-east-1",
                                System.currentTimeMillis()));
        if (!(reply instanceof BucketDone)) {
            throw new IllegalStateException("could not create the bucket: " + reply);
        }
        return bucket;
    }

    private void fill(BenchCluster cluster, BenchObjects objects, long count)
            throws InterruptedException {
        long from = written.get();
        if (from >= count) {
            return;
        }
        progress("writing keys up to " + count);
        long startNs = System.nanoTime();
        objects.append(cluster.log(), from, count);
        written.set(count);
        BulkLoad.awaitFolded(cluster.metadata(), objects.bucket());
        progress(
                "%d commits folded, %.0f/s"
                        .formatted(
                                count - from,
                                (count - from) / ((System.nanoTime() - startNs) / 1e9)));
    }

    private OpenLoopLoad.Result lookup(Metadata metadata, BucketId bucket, double time)
            throws InterruptedException {
        long count = written.get();
        return new OpenLoopLoad(
                        _ -> {
                            String key =
                                    BenchObjects.key(ThreadLocalRandom.current().nextLong(count));
                            if (metadata.find(bucket, key, null).row() == null) {
                                throw new IllegalStateException(key + " is missing");
                            }
                        })
                .run(lookups, time);
    }

    private OpenLoopLoad.Result commit(
            Metadata metadata, BenchObjects objects, int rate, double time)
            throws InterruptedException {
        return new OpenLoopLoad(
                        _ -> {
                            var reply = metadata.execute(objects.commit(written.getAndIncrement()));
                            if (!(reply instanceof ObjectWritten)) {
                                throw new IllegalStateException("refused: " + reply);
                            }
                        })
                .run(rate, time);
    }

    /** Lists all keys repeatedly until the time is up. */
    private static OpenLoopLoad.Result list(
            Metadata metadata, BucketId bucket, int pageKeys, double time) {
        Histogram pages = Latencies.histogram();
        long startNs = System.nanoTime();
        long listed = 0;
        String after = "";
        do {
            long requestNs = System.nanoTime();
            ObjectPage page = metadata.list(new ListQuery(bucket, "", "", after, pageKeys));
            pages.recordValue(System.nanoTime() - requestNs);
            listed += page.entries().size();
            after = page.truncated() ? page.nextStartAfter() : "";
        } while (!after.isEmpty() || System.nanoTime() - startNs < time * 1e9);
        return OpenLoopLoad.Result.of(listed * 1e9 / (System.nanoTime() - startNs), pages, 0);
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    private void deleteTree(Path directory) {
        try {
            DirectoryTree.delete(directory);
        } catch (IOException | UncheckedIOException e) {
            progress("could not delete " + directory + ": " + e.getMessage());
        }
    }
}
