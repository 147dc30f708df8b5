package io.cyxcloud.perf.compare;

import static io.cyxcloud.perf.measure.Stopwatch.seconds;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.compare.ScaleReport.Cost;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.retention.DiskUse;
import io.cyxcloud.perf.s3.KeySpace;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Fills a server with default settings through S3, and measures it at several sizes. A fifth of the
 * objects of each size are deleted before it grows further. Not thread-safe.
 */
final class ScaleRun implements AutoCloseable {
    static final int DISKS = 4;

    private static final Checkout CYXCLOUD = Checkout.OWN;
    private static final int BATCH_COUNT = 50_000;
    private static final int GET_COUNT = 30_000;
    private static final int PAGE_ROUNDS = 101;
    private static final int TOOL_MEMORY_MIB = 512;
    private static final String KEPT = "kept/";
    private static final String CHECKPOINT_BYTES = "log_checkpoint_written_bytes_total";
    private static final double MIB = 1 << 20;

    /** A kill may leave fragments of a write, which salvage reports as unidentified. */
    private static final Set<Integer> SALVAGE_EXIT_CODES = Set.of(0, 3);

    private interface Reading {
        double take() throws IOException, InterruptedException;
    }

    private record Usage(double seconds, double cpuSeconds, double checkpointBytes) {
        Usage plus(Usage other) {
            return new Usage(
                    seconds + other.seconds,
                    cpuSeconds + other.cpuSeconds,
                    checkpointBytes + other.checkpointBytes);
        }
    }

    private final Path directory;
    private final SavedSteps steps;
    private final Payload payload;
    private final ScaleReport report;
    private final Consumer<String> progress;
    private BenchServer server;
    private S3Load load;
    private long size;
    private long keptCount;
    private long storedCount;
    private double memoryPercent;

    /** Starts the server in the directory of a new or an interrupted run. */
    ScaleRun(
            Path directory,
            SavedSteps steps,
            Payload payload,
            ScaleReport report,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        this.directory = directory;
        this.steps = steps;
        this.payload = payload;
        this.report = report;
        this.progress = progress;
        server = CYXCLOUD.start(DISKS, directory);
        try {
            load = S3Load.open(server.endpoint(), server.credentials());
            // Only the first restart would otherwise lack the class archive.
            server.process().terminate();
            CYXCLOUD.awaitInstalled();
            start();
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Grows to a number of objects, and adds the costs at that size to the report. */
    void measureAt(long objectCount, boolean isLast) throws IOException, InterruptedException {
        size = objectCount;
        memoryPercent = 0;
        KeySpace doomed = keys("deleted-" + size + "/");
        long doomedCount = size / 5;
        measureWrites(doomed, doomedCount);
        measureReads();
        if (isLast) {
            measureTool(Set.of(0), "verify", "--data=" + BenchServer.disk(directory, 1));
        }
        measureDeletes(doomed, doomedCount);
        add(Cost.MEMORY, memoryPercent);
        measure(
                Cost.RESTART,
                () -> {
                    server.process().close();
                    return seconds(this::startAndRead);
                });
    }

    /** Measures the recoveries that read everything, and stops the server. */
    void measureRecoveries() throws IOException, InterruptedException {
        double seconds =
                once(
                        "restore",
                        () -> {
                            server.process().close();
                            BenchServer.deleteState(directory, DISKS);
                            return seconds(this::startAndRead);
                        });
        remark("A restart without the state stores took %.0f s.", seconds);
        var _ = keys(KEPT).pageMs("/", 1);
        server.process().stop();

        Path target = directory.resolve("salvaged");
        if (!steps.has("salvage")) {
            DirectoryTree.delete(target);
        }
        measureTool(SALVAGE_EXIT_CODES, "salvage", "--to=" + target, directory.toString());
        KeySpace kept = keys(KEPT);
        for (long number = 0; number < keptCount; number++) {
            Path file = target.resolve(S3Load.BUCKET).resolve(kept.key(number));
            if (Files.size(file) != payload.sizeBytes()) {
                throw new IOException(file + " was salvaged with the wrong size");
            }
        }
    }

    /** The first PUTs only warm the JVM up. The others pay for their packs and checkpoints. */
    private void measureWrites(KeySpace doomed, long doomedCount)
            throws IOException, InterruptedException {
        BlockingTask pack = () -> CYXCLOUD.awaitBackgroundWork(directory);
        Usage warmUp = put(doomed, 0, doomedCount).plus(use("pack-first", pack));

        long count = size - storedCount;
        Usage puts = put(keys(KEPT), keptCount, keptCount + count);
        keptCount += count;
        add(Cost.PUT_RATE, count / puts.seconds());
        Usage all =
                puts.plus(use("pack", pack))
                        .plus(use("checkpoint", () -> run("log", "checkpoint")));
        add(Cost.PUT_CPU, all.cpuSeconds() * 1e6 / count);
        add(Cost.CHECKPOINT, all.plus(warmUp).checkpointBytes() / (doomedCount + count));
        DiskUse used = DiskUse.measure(directory);
        measure(Cost.STATE, () -> (double) used.stateBytes() / size);
        measure(Cost.LOG, () -> (double) used.brokerBytes() / size);
        measure(Cost.SHARDS, () -> (double) used.diskBytes() / size);
    }

    private void measureReads() throws IOException, InterruptedException {
        KeySpace kept = keys(KEPT);
        measure(
                Cost.GET_CPU,
                () -> {
                    kept.get(GET_COUNT, keptCount, 0);
                    double before = server.process().cpuSecondsWithoutJit();
                    kept.get(GET_COUNT, keptCount, 1);
                    return (server.process().cpuSecondsWithoutJit() - before) * 1e6 / GET_COUNT;
                });
        measure(
                Cost.DELIMITED_PAGE,
                () -> {
                    var _ = kept.pageMs("", PAGE_ROUNDS);
                    return kept.pageMs("/", PAGE_ROUNDS);
                });
        BlockingTask status = () -> run("status");
        measure(Cost.STATUS, () -> Median.of(seconds(status), seconds(status), seconds(status)));
        measure(Cost.OPEN_FILES, () -> server.process().openFileCount());
    }

    /** Purges the first key, and deletes all but the last page. */
    private void measureDeletes(KeySpace doomed, long count)
            throws IOException, InterruptedException {
        add(Cost.LIST_RATE, count / use("list", () -> doomed.list(count)).seconds());
        List<String> keys =
                LongStream.range(0, count)
                        .mapToObj(doomed::key)
                        .sorted()
                        .limit(count - KeySpace.DIRECTORIES)
                        .toList();
        String[] purge = {
            "object", "purge", S3Load.BUCKET, keys.getFirst(), "--yes", "--now", "--wait"
        };
        add(Cost.PURGE, use("purge", () -> run(purge)).seconds());
        add(Cost.DELETE_RATE, keys.size() / use("delete", () -> doomed.delete(keys)).seconds());
        storedCount -= keys.size();
        measure(Cost.FIRST_PAGE, () -> doomed.pageMs("", 1));
        measure(Cost.PAGE_AFTER_DELETES, () -> doomed.pageMs("", PAGE_ROUNDS));
    }

    private void measureTool(Set<Integer> exitCodes, String... arguments)
            throws IOException, InterruptedException {
        String name = arguments[0];
        ProcessBuilder command = CYXCLOUD.launcher(directory, arguments);
        command.environment().put("TMPDIR", directory.toString());
        double[] result =
                steps.once(
                        name,
                        () -> {
                            try (var tool =
                                    new ServerProcess(
                                            name, command, directory.resolve("command"))) {
                                double seconds = seconds(tool::awaitExit);
                                if (!exitCodes.contains(tool.awaitExit())) {
                                    throw tool.failure("failed");
                                }
                                return new double[] {seconds, tool.peakResidentBytes() / MIB};
                            }
                        });
        remark(
                "`%s` took %.0f s and %.0f MiB (target: %d MiB, %s).",
                name,
                result[0],
                result[1],
                TOOL_MEMORY_MIB,
                result[1] <= TOOL_MEMORY_MIB ? "met" : "missed");
    }

    private Usage put(KeySpace keys, long from, long end) throws IOException, InterruptedException {
        Usage total = new Usage(0, 0, 0);
        for (long at = from; at < end; at += BATCH_COUNT) {
            long first = at;
            long count = Math.min(BATCH_COUNT, end - at);
            total = total.plus(use(keys.prefix() + at, () -> keys.put(first, first + count)));
            storedCount += count;
            progress.accept(String.format(Locale.ROOT, "%,d of %,d objects", storedCount, size));
        }
        return total;
    }

    /** Runs a step once at this size, and returns what the server used for it. */
    private Usage use(String name, BlockingTask work) throws IOException, InterruptedException {
        double[] used =
                steps.once(
                        size + "." + name,
                        () -> {
                            double cpuBefore = server.process().cpuSecondsWithoutJit();
                            double bytesBefore = metric(CHECKPOINT_BYTES);
                            return new double[] {
                                seconds(work),
                                server.process().cpuSecondsWithoutJit() - cpuBefore,
                                metric(CHECKPOINT_BYTES) - bytesBefore,
                                100
                                        * server.process().peakResidentBytes()
                                        / metric("memory_budget_bytes")
                            };
                        });
        memoryPercent = Math.max(memoryPercent, used[3]);
        return new Usage(used[0], used[1], used[2]);
    }

    private void measure(Cost cost, Reading reading) throws IOException, InterruptedException {
        add(cost, once(cost.name(), reading));
    }

    private double once(String name, Reading reading) throws IOException, InterruptedException {
        return steps.once(size + "." + name, () -> new double[] {reading.take()})[0];
    }

    private void start() throws IOException, InterruptedException {
        server = CYXCLOUD.start(DISKS, directory);
        load = load.movedTo(server.endpoint());
    }

    private void startAndRead() throws IOException, InterruptedException {
        start();
        keys(KEPT).get(1, keptCount, 0);
    }

    private double metric(String name) throws IOException {
        URI address = URI.create(find("metrics on (\\S+)", server.process().output()));
        try (InputStream in = address.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return Double.parseDouble(
                    find(
                            "(?m)^cyxcloud_" + name + "\\b.* (\\S+)$",
                            new String(in.readAllBytes(), UTF_8)));
        }
    }

    private static String find(String pattern, String text) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        if (!matcher.find()) {
            throw new IOException("the server reported nothing that matches " + pattern);
        }
        return matcher.group(1);
    }

    private KeySpace keys(String prefix) {
        return new KeySpace(load, payload, prefix);
    }

    private void run(String... arguments) throws IOException, InterruptedException {
        CYXCLOUD.run(directory, arguments);
    }

    private void add(Cost cost, double value) {
        progress.accept(report.add(size, cost, value));
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private void remark(String format, Object... values) {
        String sentence = String.format(Locale.ROOT, format, values);
        report.remark(sentence);
        progress.accept(sentence);
    }

    @Override
    public void close() {
        server.process().close();
    }
}
