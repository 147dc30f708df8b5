package io.cyxcloud.perf.compare;

import static io.cyxcloud.perf.measure.Stopwatch.seconds;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.compare.ScaleReport.Cost;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.measure.Stopwatch;
import io.cyxcloud.perf.retention.DiskUse;
import io.cyxcloud.perf.s3.KeySpace;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private final Path directory;
    private final Payload payload;
    private final ScaleReport report;
    private final Consumer<String> progress;
    private BenchServer server;
    private S3Load load;
    private long size;
    private long keptCount;
    private long storedCount;

    /** Starts the server in an empty directory. */
    ScaleRun(Path directory, Payload payload, ScaleReport report, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.directory = directory;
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
        String doomed = "deleted-" + size + "/";
        long doomedCount = size / 5;
        measureWrites(keys(doomed), doomedCount);
        measureReads();
        if (isLast) {
            measureTool("verify", "--data=" + BenchServer.disk(directory, 1));
        }

        List<String> listed = keys(doomed).list(doomedCount);
        add(
                Cost.PURGE,
                seconds(() ->
                        run(
                                "object",
                                "purge",
                                S3Load.BUCKET,
                                listed.getFirst(),
                                "--yes",
                                "--now",
                                "--wait")));
        List<String> deleted = listed.subList(0, listed.size() - KeySpace.DIRECTORIES);
        keys(doomed).delete(deleted);
        storedCount -= deleted.size();
        add(Cost.FIRST_PAGE, keys(doomed).pageMs("", 1));
        add(Cost.PAGE_AFTER_DELETES, keys(doomed).pageMs("", PAGE_ROUNDS));
        add(
                Cost.MEMORY,
                100 * server.process().peakResidentBytes() / metric("memory_budget_bytes"));

        server.process().close();
        add(Cost.RESTART, seconds(this::startAndRead));
    }

    /** Measures the recoveries that read everything, and stops the server. */
    void measureRecoveries() throws IOException, InterruptedException {
        server.process().close();
        BenchServer.deleteState(directory, DISKS);
        remark("A restart without the state stores took %.0f s.", seconds(this::startAndRead));
        var _ = keys(KEPT).pageMs("/", 1);
        server.process().stop();

        Path target = directory.resolve("salvaged");
        measureTool("salvage", "--to=" + target, directory.toString());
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
        long putCount = size - storedCount;
        double bytesBefore = metric("log_checkpoint_written_bytes_total");
        put(doomed, 0, doomedCount);
        CYXCLOUD.awaitBackgroundWork(directory);

        long count = size - storedCount;
        double cpuBefore = server.process().cpuSecondsWithoutJit();
        add(Cost.PUT_RATE, count / seconds(() -> put(keys(KEPT), keptCount, keptCount + count)));
        keptCount += count;
        CYXCLOUD.awaitBackgroundWork(directory);
        run("log", "checkpoint");
        add(Cost.PUT_CPU, (server.process().cpuSecondsWithoutJit() - cpuBefore) * 1e6 / count);
        add(
                Cost.CHECKPOINT,
                (metric("log_checkpoint_written_bytes_total") - bytesBefore) / putCount);
        DiskUse use = DiskUse.measure(directory);
        add(Cost.STATE, (double) use.stateBytes() / size);
        add(Cost.LOG, (double) use.brokerBytes() / size);
        add(Cost.SHARDS, (double) use.diskBytes() / size);
    }

    private void measureReads() throws IOException, InterruptedException {
        KeySpace kept = keys(KEPT);
        kept.get(GET_COUNT, keptCount, 0);
        double cpuBefore = server.process().cpuSecondsWithoutJit();
        kept.get(GET_COUNT, keptCount, 1);
        add(Cost.GET_CPU, (server.process().cpuSecondsWithoutJit() - cpuBefore) * 1e6 / GET_COUNT);
        var _ = kept.pageMs("", PAGE_ROUNDS);
        add(Cost.DELIMITED_PAGE, kept.pageMs("/", PAGE_ROUNDS));
        Stopwatch.Work status = () -> run("status");
        add(Cost.STATUS, Median.of(seconds(status), seconds(status), seconds(status)));
        add(Cost.OPEN_FILES, server.process().openFileCount());
    }

    private void measureTool(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder command = CYXCLOUD.launcher(directory, arguments);
        command.environment().put("TMPDIR", directory.toString());
        try (var tool = new ServerProcess(arguments[0], command, directory.resolve("command"))) {
            double seconds = seconds(tool::awaitSuccess);
            long peakMib = tool.peakResidentBytes() >> 20;
            remark(
                    "`%s` took %.0f s and %d MiB (target: %d MiB, %s).",
                    arguments[0],
                    seconds,
                    peakMib,
                    TOOL_MEMORY_MIB,
                    peakMib <= TOOL_MEMORY_MIB ? "met" : "missed");
        }
    }

    private void put(KeySpace keys, long from, long end) throws IOException, InterruptedException {
        for (long at = from; at < end; at += BATCH_COUNT) {
            long count = Math.min(BATCH_COUNT, end - at);
            keys.put(at, at + count);
            storedCount += count;
            progress.accept(String.format(Locale.ROOT, "%,d of %,d objects", storedCount, size));
        }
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
