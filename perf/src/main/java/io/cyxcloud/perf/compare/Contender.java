package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A running server with its own directory and client. Closing it kills the server and deletes the
 * directory. Not thread-safe.
 */
final class Contender implements AutoCloseable {
    /** Bounds the disk use: deleting would add work, and CyxCloud retains deleted objects. */
    private static final long BURST_WRITE_BYTES_MAX = 2L << 30;

    private static final long BURST_WRITE_COUNT_MAX = 50_000;

    /** Covers erasure coding and metadata, and leaves space for other users of the disk. */
    private static final int FREE_BYTES_PER_BYTE_MIN = 3;

    private final Product product;
    private final Disks disks;
    private final Path directory;
    private final ServerProcess process;
    private final S3Load load;
    private final long startNs = System.nanoTime();

    private Contender(
            Product product, Disks disks, Path directory, ServerProcess process, S3Load load) {
        this.product = product;
        this.disks = disks;
        this.directory = directory;
        this.process = process;
        this.load = load;
    }

    /** Starts a server in a new directory under {@code parent} and creates a bucket. */
    static Contender start(Product product, Layout layout, Disks disks, Path parent)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(parent, "cyxcloud-compare");
        try {
            disks.create(directory);
            BenchServer server = product.start(layout, disks.count(), directory);
            try {
                S3Load load = S3Load.open(server.endpoint(), server.credentials());
                return new Contender(product, disks, directory, server.process(), load);
            } catch (IOException | InterruptedException | RuntimeException e) {
                server.process().close();
                throw e;
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            disks.remove(directory);
            throw e;
        }
    }

    String name() {
        return product.name();
    }

    /**
     * Returns a reading of the server's CPU time and of the clock, to subtract from a later one.
     */
    Usage usage() throws IOException {
        return new Usage(process.cpuSeconds(), (System.nanoTime() - startNs) / 1e9);
    }

    DeviceWork deviceWork() throws IOException {
        return DeviceWork.read(disks.in(directory));
    }

    /** Stores the objects that GETs of this size read, once. */
    void store(Payload payload, int count) throws IOException, InterruptedException {
        requireSpace((long) payload.sizeBytes() * count);
        load.store(payload, count);
    }

    /** Runs at least one request of a workload, and starts no more after the duration. */
    Burst run(Workload workload, Payload payload, Duration duration)
            throws IOException, InterruptedException {
        return switch (workload.verb()) {
            case GET ->
                    load.get(payload, workload.requestBytes(), workload.concurrency(), duration);
            case PUT -> {
                long countMax =
                        Math.min(
                                BURST_WRITE_COUNT_MAX, BURST_WRITE_BYTES_MAX / payload.sizeBytes());
                requireSpace(countMax * payload.sizeBytes());
                yield load.put(payload, workload.concurrency(), duration, countMax);
            }
        };
    }

    /** Stores an object, copies it {@code count} times, and returns the median time in ms. */
    double copyMs(Payload payload, int count) throws IOException, InterruptedException {
        requireSpace(3L * payload.sizeBytes());
        load.store(payload, 1);
        return Median.of(load.copy(payload, count));
    }

    void pullDisks(int count) throws IOException {
        product.pullDisks(directory, count);
    }

    /** Fails before the disk fills up. */
    private void requireSpace(long writtenBytes) throws IOException {
        long neededBytes = writtenBytes * FREE_BYTES_PER_BYTE_MIN;
        if (Files.getFileStore(directory).getUsableSpace() < neededBytes) {
            throw new IOException(
                    "less than %d MiB is free in %s. Use --directory to choose a larger disk, or"
                                    .formatted(neededBytes >> 20, directory.getParent())
                            + " lower --seconds");
        }
    }

    @Override
    public void close() throws IOException {
        process.close();
        disks.remove(directory);
    }
}
