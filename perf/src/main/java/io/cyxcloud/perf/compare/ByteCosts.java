package io.cyxcloud.perf.compare;

import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.retention.DiskUse;
import io.cyxcloud.perf.s3.KeySpace;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** What large objects cost a server with default settings, per byte of their content. */
record ByteCosts(double putSeconds, double getSeconds, double shards, double state, double index) {
    private static final Payload PAYLOAD = new Payload(16 << 20, 1);
    private static final long OBJECT_COUNT = 256;
    private static final double BYTES = (double) OBJECT_COUNT * PAYLOAD.sizeBytes();

    /** Stores and reads 4 GiB twice, in an empty directory. The first time warms the JVM up. */
    static ByteCosts measure(Path directory, Consumer<String> progress)
            throws IOException, InterruptedException {
        BenchServer server = Checkout.OWN.start(ScaleRun.DISKS, directory);
        try (ServerProcess process = server.process()) {
            var keys =
                    new KeySpace(S3Load.open(server.endpoint(), server.credentials()), PAYLOAD, "");
            progress.accept("warming up");
            keys.put(0, OBJECT_COUNT);
            keys.get(OBJECT_COUNT, OBJECT_COUNT, 0);

            progress.accept("measuring");
            long shardBytes = DiskUse.measure(directory).diskBytes();
            double before = process.cpuSecondsWithoutJit();
            keys.put(OBJECT_COUNT, 2 * OBJECT_COUNT);
            double stored = process.cpuSecondsWithoutJit();
            keys.get(OBJECT_COUNT, 2 * OBJECT_COUNT, 1);
            double read = process.cpuSecondsWithoutJit();
            shardBytes = DiskUse.measure(directory).diskBytes() - shardBytes;
            process.terminate();
            return new ByteCosts(
                    (stored - before) / BYTES,
                    (read - stored) / BYTES,
                    shardBytes / BYTES,
                    tableBytes(directory, Disk::state) / (2 * BYTES),
                    tableBytes(directory, Disk::shards) / (2 * BYTES));
        }
    }

    /** Returns Markdown. */
    String table() {
        return String.format(
                Locale.ROOT,
                """
                | objects of 16 MiB | per TiB |
                | --- | --- |
                | PUT, CPU seconds | %,.0f |
                | GET, CPU seconds | %,.0f |
                | shards, TiB | %.2f |
                | state stores, MiB | %.0f |
                | shard indexes, MiB | %.0f |
                """,
                putSeconds * (1L << 40),
                getSeconds * (1L << 40),
                shards,
                state * (1 << 20),
                index * (1 << 20));
    }

    /** Counts only RocksDB's table files, each once. The other files do not grow with the data. */
    private static long tableBytes(Path directory, Function<Disk, Path> part) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        for (int number = 1; number <= ScaleRun.DISKS; number++) {
            Path disk = BenchServer.disk(directory, number);
            Path parent = part.apply(Disk.in(disk).orElseThrow());
            try (Stream<Path> files = Files.exists(parent) ? Files.walk(parent) : Stream.empty()) {
                for (Path file : files.filter(one -> one.toString().endsWith(".sst")).toList()) {
                    var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    sizes.put(attributes.fileKey(), attributes.size());
                }
            }
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
