package io.cyxcloud.perf.retention;

import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The two phases of {@code bench space}. The cluster is restarted between them, because the short
 * retention that frees the disks quickly would rewrite the checkpoint all through the load. Not
 * thread-safe.
 */
final class SpaceRun {
    static final int OBJECT_BYTES = 4 << 10;

    /** Commits share a sync, so many in flight are cheaper. A gateway admits 128. */
    private static final int CONCURRENCY = 120;

    /** The load stays at most two batches ahead of the packer, which keeps the stores small. */
    private static final int BATCH_COUNT = 50_000;

    private static final int PROGRESS_COUNT = 10_000;
    private static final int VERIFIED_COUNT = 1_000;
    private static final int REQUEST_ATTEMPTS_MAX = 1_000;
    private static final int STEP_ATTEMPTS_MAX = 100;
    private static final int START_ATTEMPTS_MAX = 5;

    /** Three intervals are longer than the brokers, stores and disks take to delete files. */
    private static final Duration SETTLE_INTERVAL = Duration.ofSeconds(15);

    private static final int STABLE_INTERVALS = 3;
    private static final int SETTLE_INTERVALS_MAX = 120;
    private static final double STABLE_SHARE = 0.002;

    /**
     * The settled disk use.
     *
     * @param systemFileBytes the size of the backup and of each topic's archive, without parity
     */
    record Result(DiskUse use, SortedMap<String, Long> systemFileBytes) {}

    private final Path directory;
    private final long count;
    private final Consumer<String> report;
    private final Retries retries;

    SpaceRun(Path directory, long count, Consumer<String> report) {
        long startNs = System.nanoTime();
        this.directory = directory;
        this.count = count;
        this.report =
                line ->
                        report.accept(
                                (System.nanoTime() - startNs) / 1_000_000_000 + " s: " + line);
        this.retries = new Retries(this.report);
    }

    /** Stores the objects, waits until they are packed, and returns the disk use before that. */
    DiskUse load() throws IOException, InterruptedException {
        report.accept("starting a cluster in " + directory);
        try (BenchCluster cluster = start("log.retentionSize=16GiB");
                StoredObjects objects = cluster.objects(OBJECT_BYTES);
                ExecutorService workers = Executors.newFixedThreadPool(CONCURRENCY)) {
            DiskUse empty = DiskUse.measure(directory);
            retries.run("create the bucket", STEP_ATTEMPTS_MAX, () -> objects.store(0));
            for (long from = 0; from < count; from += BATCH_COUNT) {
                long startMs = System.currentTimeMillis();
                long end = Math.min(count, from + BATCH_COUNT);
                store(objects, workers, from, end);
                long beforeMs = end == count ? Long.MAX_VALUE : startMs;
                retries.run(
                        "wait for the packer",
                        STEP_ATTEMPTS_MAX,
                        () -> BenchCluster.awaitPacked(cluster.metadata(), beforeMs));
            }
            report.accept("packed; restarting with a short log retention");
            return empty;
        }
    }

    /** Checkpoints and truncates the log, verifies a sample of the objects, and measures. */
    Result measure() throws IOException, InterruptedException {
        try (BenchCluster cluster = start("log.retention=1m");
                StoredObjects objects = cluster.objects(OBJECT_BYTES)) {
            Retries.Step checkpoint = () -> cluster.run("log", "checkpoint", "--truncate");
            // A segment is deleted only once an append has closed it under the short retention.
            // The first checkpoint and the reads cause those appends.
            retries.run("checkpoint", STEP_ATTEMPTS_MAX, checkpoint);
            for (long i = 0; i < VERIFIED_COUNT; i++) {
                long index = i * count / VERIFIED_COUNT;
                retries.run("read an object", REQUEST_ATTEMPTS_MAX, () -> objects.verify(index));
            }
            retries.run("checkpoint", STEP_ATTEMPTS_MAX, checkpoint);
            retries.run(
                    "wait for full redundancy", STEP_ATTEMPTS_MAX, () -> cluster.awaitDegraded(0));
            DiskUse use = settle();
            return new Result(
                    use,
                    retries.call(
                            "list the system files",
                            STEP_ATTEMPTS_MAX,
                            () -> systemFileBytes(cluster.metadata())));
        }
    }

    /** Both phases shorten delays, and each sets its own log retention. The archive is kept. */
    private BenchCluster start(String retention) throws IOException, InterruptedException {
        String[] settings = {
            "ingest.packAfter=5s",
            "ingest.packEvery=5s",
            "history.window=10s",
            "metadata.sessionTimeout=30s",
            retention
        };
        return retries.call(
                "start the cluster",
                START_ATTEMPTS_MAX,
                () -> new BenchCluster(directory, BenchServer.DISKS_WIDE, settings));
    }

    private void store(StoredObjects objects, ExecutorService workers, long from, long end)
            throws IOException, InterruptedException {
        AtomicLong next = new AtomicLong(from);
        Callable<Boolean> worker =
                () -> {
                    for (long i = next.getAndIncrement(); i < end; i = next.getAndIncrement()) {
                        long index = i;
                        retries.run(
                                "store an object", REQUEST_ATTEMPTS_MAX, () -> objects.put(index));
                        if ((i + 1) % PROGRESS_COUNT == 0) {
                            report.accept(String.format(Locale.ROOT, "stored %,d objects", i + 1));
                        }
                    }
                    return true;
                };
        try {
            for (Future<Boolean> done :
                    workers.invokeAll(Collections.nCopies(CONCURRENCY, worker))) {
                var _ = done.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the disk use once it is stable. An interval in which the process stalled is not. */
    private DiskUse settle() throws IOException, InterruptedException {
        DiskUse now = DiskUse.measure(directory);
        int stableCount = 0;
        for (int i = 0; i < SETTLE_INTERVALS_MAX && stableCount < STABLE_INTERVALS; i++) {
            DiskUse before = now;
            long startNs = System.nanoTime();
            Thread.sleep(SETTLE_INTERVAL);
            now = DiskUse.measure(directory);
            boolean stalled =
                    System.nanoTime() - startNs > SETTLE_INTERVAL.plusSeconds(2).toNanos();
            boolean changed =
                    Math.abs(now.minus(before).totalBytes()) > STABLE_SHARE * before.totalBytes();
            stableCount = stalled || changed ? 0 : stableCount + 1;
            report.accept(now.row("settling, MB"));
        }
        if (stableCount < STABLE_INTERVALS) {
            report.accept("warning: disk use was still changing; reporting the last sample");
        }
        return now;
    }

    private static SortedMap<String, Long> systemFileBytes(Metadata metadata) {
        SortedMap<String, Long> sizes = new TreeMap<>();
        String after = "";
        ObjectPage page;
        do {
            page = metadata.list(new ListQuery(SystemBucket.ID, "", "", after, 1_000));
            for (ListedObject file : page.entries()) {
                String[] path = file.key().split("/", 3);
                String kind =
                        path[0].equals("archive") ? "archive/" + path[1] : "checkpoints and steps";
                sizes.merge(kind, file.sizeBytes(), Long::sum);
            }
            after = page.nextStartAfter();
        } while (page.truncated());
        return sizes;
    }
}
