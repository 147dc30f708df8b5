package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.metadata.BulkLoad;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Measures the restarts of one checkout's server. Each restart follows kill -9. Not thread-safe.
 */
final class RestartRun implements AutoCloseable {
    private static final Payload PAYLOAD = new Payload(64, 1);
    private static final int DISKS = 4;

    private final Checkout checkout;
    private final Path directory;
    private final Consumer<String> progress;
    private BenchServer server;
    private S3Load load;

    private RestartRun(Checkout checkout, Path directory, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.checkout = checkout;
        this.directory = directory;
        this.progress = line -> progress.accept(checkout.name() + ": " + line);
        server = checkout.start(DISKS, directory);
        try {
            load = S3Load.open(server.endpoint(), server.credentials());
            load.store(PAYLOAD, 1);
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.process().close();
            throw e;
        }
    }

    /** Runs all measurements in an empty directory. */
    static RestartTimes measure(
            Checkout checkout,
            Path directory,
            long objectCount,
            int rounds,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        try (RestartRun run = new RestartRun(checkout, directory, progress)) {
            double empty = run.median("empty", rounds, false);
            run.fill(objectCount);
            double afterLoad = run.median("directly after the load", 1, false);
            // The load saturates the folds, so the automatic checkpoints time out while it runs.
            run.progress.accept("waiting for a checkpoint");
            checkout.run(directory, "log", "checkpoint");
            double loaded = run.median("checkpointed", rounds, false);
            double withoutState = run.median("without local state", rounds, true);
            return new RestartTimes(empty, afterLoad, loaded, withoutState);
        }
    }

    private void fill(long objectCount) throws InterruptedException {
        BulkLoad.run(
                BenchServer.disk(directory, 1),
                S3Load.BUCKET,
                objectCount,
                done -> progress.accept(String.format(Locale.ROOT, "%,d objects stored", done)));
    }

    private double median(String label, int rounds, boolean deletesState)
            throws IOException, InterruptedException {
        double[] seconds = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            seconds[round] = restart(deletesState);
            progress.accept(String.format(Locale.ROOT, "%s: %.1f s", label, seconds[round]));
        }
        return Median.of(seconds);
    }

    /** Writes just before the kill, so that every round finds a tail and an open transaction. */
    private double restart(boolean deletesState) throws IOException, InterruptedException {
        var _ = load.put(PAYLOAD, 1, Duration.ZERO, 1);
        server.process().close();
        if (deletesState) {
            BenchServer.deleteState(directory, DISKS);
        }
        long startNs = System.nanoTime();
        server = checkout.start(DISKS, directory);
        load = load.movedTo(server.endpoint());
        server.process().await(() -> load.get(PAYLOAD, 1, Duration.ZERO).count() > 0);
        return (System.nanoTime() - startNs) / 1e9;
    }

    @Override
    public void close() {
        server.process().close();
    }
}
