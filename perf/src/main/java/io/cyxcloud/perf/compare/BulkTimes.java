package io.cyxcloud.perf.compare;

import static io.cyxcloud.perf.measure.Stopwatch.seconds;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.s3.KeySpace;
import io.cyxcloud.perf.s3.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The seconds that one product takes for operations on all of many small objects. */
record BulkTimes(double load, double list, double rebuild, double delete) {
    private static final int BATCH_COUNT = 20_000;

    /** Stores the objects on a new server, lists them, replaces a disk, and deletes them. */
    static BulkTimes measure(
            Product product, Path parent, Payload payload, long count, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (var side =
                new Contender(product, new Disks(1, ScaleRun.DISKS, 0, List.of()), parent)) {
            KeySpace keys = side.keys(payload);
            double load =
                    seconds(() -> {
                        for (long at = 0; at < count; at += BATCH_COUNT) {
                            progress.accept(
                                    String.format(Locale.ROOT, "%s: %,d objects", side.name(), at));
                            keys.put(at, Math.min(count, at + BATCH_COUNT));
                        }
                    });
            product.awaitBackgroundWork(side.machine());

            progress.accept(side.name() + ": listing");
            List<String> listed = new ArrayList<>();
            double list = seconds(() -> listed.addAll(keys.list(count)));

            progress.accept(side.name() + ": rebuilding a disk");
            Path disk = BenchServer.disk(side.machine(), 2);
            Files.move(disk, side.machine().resolveSibling("replaced"));
            Files.createDirectories(disk);
            double rebuild = seconds(() -> product.awaitRebuilt(side.machine(), disk, listed));

            progress.accept(side.name() + ": deleting");
            double delete = seconds(() -> keys.delete(listed));
            var _ = keys.list(0);
            return new BulkTimes(load, list, rebuild, delete);
        }
    }

    /** Returns a Markdown table that compares these times with MinIO's. */
    String table(BulkTimes minio, long count) {
        return String.format(
                        Locale.ROOT,
                        "| %,d objects | CyxCloud | MinIO | times as fast | target |%n",
                        count)
                + "| --- | --- | --- | --- | --- |\n"
                + row("store", load, minio.load, 0)
                + row("list", list, minio.list, 3)
                + row("rebuild a replaced disk", rebuild, minio.rebuild, 5)
                + row("delete", delete, minio.delete, 3);
    }

    private static String row(String name, double own, double other, int target) {
        String verdict = target == 0 ? "" : target + (other / own >= target ? ", met" : ", missed");
        return String.format(
                Locale.ROOT,
                "| %s | %.1f s | %.1f s | %.1f | %s |%n",
                name,
                own,
                other,
                other / own,
                verdict);
    }
}
