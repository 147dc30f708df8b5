package io.cyxcloud.perf.metadata;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.query.BucketReply.BucketDone;
import io.cyxcloud.events.query.ListQuery;
import io.cyxcloud.events.query.ObjectPage;
import io.cyxcloud.events.query.ObjectReply.ObjectWritten;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.infra.process.FolderTree;
import io.cyxcloud.perf.measure.LatencyHistogram;
import io.cyxcloud.perf.measure.PacedLoad;
import io.cyxcloud.perf.measure.Session;
import io.cyxcloud.placement.client.Metadata;
import java.io.IOException;
import java.io.PrintWriter;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code cyxcloud bench metadata}: look-ups, commits and listings at several sizes, in one run. */
@Command(
        name = "metadata",
        mixinStandardHelpOptions = true,
        description = {
            "Measure look-ups, commits and listings of one metadata instance with one broker,",
            "each in a process of its own, over HTTP/2 with mutual TLS; times count from when a",
            "request was due. Each round is a line, with the CPU time of an operation in the",
            "instance and in the other two; their medians are held against the floors."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchMetadataCommand implements Callable<Integer> {
    private static final String BUCKET = "bench";
    private static final int WARMUP_KEYS = 10_000;
    private static final int WARMUP_STEPS = 3;

    /** Full pages are too few to have the code compiled that runs once for each. */
    private static final int WARMUP_PAGE_KEYS = 40;

    @Spec CommandSpec spec;

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "100000,1000000",
            paramLabel = "N",
            description = "how many keys there are, rising; default ${DEFAULT-VALUE}")
    List<Long> keys;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "LOOK_UPS,LISTING,COMMITS",
            paramLabel = "LOAD",
            description = "what is measured; default ${DEFAULT-VALUE}")
    List<Load> loads;

    @Option(
            names = "--lookups",
            defaultValue = "5000",
            paramLabel = "N",
            description = "look-ups a second, default ${DEFAULT-VALUE}")
    int lookups;

    @Option(
            names = "--commits",
            defaultValue = "3000",
            paramLabel = "N",
            description = "commits a second, default ${DEFAULT-VALUE}")
    int commits;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            paramLabel = "S",
            description = "time of a round, default ${DEFAULT-VALUE}")
    int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            paramLabel = "N",
            description = "of each load at each size, default ${DEFAULT-VALUE}")
    int rounds;

    @Option(names = "--check", description = "exit with 1 when a floor is missed")
    boolean check;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "120",
            paramLabel = "S",
            description =
                    "time before, in which the first keys are written; default ${DEFAULT-VALUE}")
    int warmupSeconds;

    @Option(
            names = "--restore",
            description = "in the end, delete the instance's state and wait until it is back")
    boolean restore;

    @Option(
            names = "--nice",
            defaultValue = "-15",
            paramLabel = "N",
            description = {
                "precedence of all three over the machine's other work, -20 to 19: below 0 for",
                "root only, 0 for none; default ${DEFAULT-VALUE}"
            })
    int nice;

    private final AtomicLong written = new AtomicLong();

    @Override
    public Integer call() throws Exception {
        checkOptions();
        print(Session.renice(nice));
        Path folder = Files.createTempDirectory("cyxcloud-bench");
        PrintWriter err = spec.commandLine().getErr();
        try (MetadataCluster cluster = MetadataCluster.start(folder, err::println)) {
            List<Verdict> verdicts = measure(cluster);
            verdicts.forEach(verdict -> print(verdict.line()));
            return !check || verdicts.stream().allMatch(Verdict::met) ? 0 : 1;
        } finally {
            deleteTree(folder);
        }
    }

    private void checkOptions() {
        if (nice < -20 || nice > 19) {
            throw new ParameterException(spec.commandLine(), "--nice: expected -20 to 19");
        }
        long last = WARMUP_KEYS;
        for (long count : keys) {
            if (count < last) {
                throw new ParameterException(
                        spec.commandLine(), "--keys: expected rising numbers from " + WARMUP_KEYS);
            }
            last = count;
        }
        if (lookups < 1 || commits < 1 || seconds < 1 || rounds < 1 || warmupSeconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "expected rates, rounds and times above 0");
        }
    }

    private List<Verdict> measure(MetadataCluster cluster) throws Exception {
        BenchObjects objects = new BenchObjects(createBucket(cluster.metadata()));
        fill(cluster, objects, WARMUP_KEYS);
        warmUp(cluster.metadata(), objects);
        print(Round.HEADING);
        List<Verdict> verdicts = new ArrayList<>();
        Map<Load, List<Round>> first = new EnumMap<>(Load.class);
        for (long count : keys) {
            fill(cluster, objects, count);
            for (Load load : loads) {
                List<Round> now = measure(cluster, objects, load);
                verdicts.add(Verdict.ofSpeed(load, now));
                List<Round> few = first.putIfAbsent(load, now);
                if (few != null) {
                    verdicts.add(Verdict.ofGrowth(load, few, now));
                }
            }
        }
        if (restore) { // the instance has to warm up anew after it
            restore(cluster, objects.bucket());
        }
        return verdicts;
    }

    private List<Round> measure(MetadataCluster cluster, BenchObjects objects, Load load)
            throws Exception {
        var _ = run(cluster.metadata(), objects, load, seconds * load.settlingRounds());
        List<Round> measured = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            measured.add(
                    cluster.measure(
                            written.get(), () -> run(cluster.metadata(), objects, load, seconds)));
            print(measured.getLast().line(load));
        }
        return measured;
    }

    /** Half of it is commits, so slowly that there are no more keys than are to be measured. */
    private void warmUp(Metadata metadata, BenchObjects objects) throws InterruptedException {
        progress("warming up for " + warmupSeconds + " s");
        double step = (double) warmupSeconds / WARMUP_STEPS;
        int rate = Math.clamp(2 * (keys.getFirst() - written.get()) / warmupSeconds, 1, commits);
        for (int i = 0; i < WARMUP_STEPS; i++) {
            var _ = commit(metadata, objects, rate, step / 2);
            var _ = list(metadata, objects.bucket(), WARMUP_PAGE_KEYS, step / 6);
            var _ = list(metadata, objects.bucket(), ListQuery.KEYS_MAX, step / 12);
            var _ = lookUp(metadata, objects.bucket(), step / 4);
        }
    }

    private PacedLoad.Result run(Metadata metadata, BenchObjects objects, Load load, double time)
            throws InterruptedException {
        return switch (load) {
            case LOOK_UPS -> lookUp(metadata, objects.bucket(), time);
            case LISTING -> list(metadata, objects.bucket(), ListQuery.KEYS_MAX, time / 2);
            case COMMITS -> commit(metadata, objects, commits, time);
        };
    }

    /** From the log's copy of the state; the process's start is part of it. */
    private void restore(MetadataCluster cluster, BucketId bucket) throws Exception {
        long rows = written.get();
        ListQuery everywhere = new ListQuery(bucket, "", "", "", 1);
        double took = cluster.restore(() -> cluster.metadata().list(everywhere));
        print("%-10d %-9s %8.0f  rows, %.1f s".formatted(rows, "restore", rows / took, took));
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
            throw new IllegalStateException("no bucket: " + reply);
        }
        return bucket;
    }

    private void fill(MetadataCluster cluster, BenchObjects objects, long count)
            throws InterruptedException {
        long from = written.get();
        if (from >= count) {
            return;
        }
        progress("writing keys up to " + count);
        long startNs = System.nanoTime();
        objects.append(cluster.log(), from, count);
        written.set(count);
        // a read waits until everything before it is folded, in every partition
        ListQuery everywhere = new ListQuery(objects.bucket(), "", "", "", 1);
        MetadataCluster.awaitAnswer(() -> cluster.metadata().list(everywhere));
        progress(
                "%d commits folded, %.0f/s"
                        .formatted(
                                count - from,
                                (count - from) / ((System.nanoTime() - startNs) / 1e9)));
    }

    private PacedLoad.Result lookUp(Metadata metadata, BucketId bucket, double time)
            throws InterruptedException {
        long count = written.get();
        return new PacedLoad(
                        _ -> {
                            String key =
                                    BenchObjects.key(ThreadLocalRandom.current().nextLong(count));
                            if (metadata.find(bucket, key, null).row() == null) {
                                throw new IllegalStateException(key + " is missing");
                            }
                        })
                .run(lookups, time);
    }

    private PacedLoad.Result commit(Metadata metadata, BenchObjects objects, int rate, double time)
            throws InterruptedException {
        return new PacedLoad(
                        _ -> {
                            var reply = metadata.execute(objects.commit(written.getAndIncrement()));
                            if (!(reply instanceof ObjectWritten)) {
                                throw new IllegalStateException("refused: " + reply);
                            }
                        })
                .run(rate, time);
    }

    /** Lists everything, again and again until the time is over. */
    private static PacedLoad.Result list(
            Metadata metadata, BucketId bucket, int pageKeys, double time) {
        LatencyHistogram pages = new LatencyHistogram();
        long startNs = System.nanoTime();
        long listed = 0;
        String after = "";
        do {
            long askedNs = System.nanoTime();
            ObjectPage page = metadata.list(new ListQuery(bucket, "", "", after, pageKeys));
            pages.record(System.nanoTime() - askedNs);
            listed += page.entries().size();
            after = page.truncated() ? page.nextStartAfter() : "";
        } while (!after.isEmpty() || System.nanoTime() - startNs < time * 1e9);
        return PacedLoad.Result.of(listed * 1e9 / (System.nanoTime() - startNs), pages, 0);
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    private void deleteTree(Path folder) {
        try {
            FolderTree.delete(folder);
        } catch (IOException | UncheckedIOException e) {
            progress(folder + " is left: " + e.getMessage());
        }
    }
}
