package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.perf.s3.KeySpace;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.perf.s3.S3Load;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One side of a comparison: its servers, their directory, and a client of the first. Closing it
 * kills the servers and deletes the directory. Not thread-safe.
 */
final class Contender implements AutoCloseable {
    /** Bounds the disk use: deleting would add work, and CyxCloud retains deleted objects. */
    private static final long BURST_WRITE_BYTES_MAX = 2L << 30;

    private static final long BURST_WRITE_COUNT_MAX = 50_000;

    /** Covers erasure coding and metadata, and leaves space for other users of the disk. */
    private static final int FREE_BYTES_PER_BYTE_MIN = 3;

    /** Too large to be stored inline, so a PUT needs the disks. */
    private static final Payload FIRST_PUT = new Payload(256 << 10, 1);

    private final Product product;
    private final Disks disks;
    private final Path directory;
    private final List<BenchServer> servers = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private S3Load load;
    private int syncCount;

    /** Starts the servers in a new directory under {@code parent} and creates a bucket. */
    Contender(Product product, Disks disks, Path parent) throws IOException, InterruptedException {
        this.product = product;
        this.disks = disks;
        this.directory = Files.createTempDirectory(parent, "cyxcloud-compare");
        try {
            disks.create(directory);
            product.start(disks, directory, servers);
            load = S3Load.open(servers.getFirst().endpoint(), servers.getFirst().credentials());
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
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
        double cpuSeconds = ProcessTable.read().cpuSecondsOf(pids());
        for (BenchServer server : servers) {
            server.process().requireAlive();
        }
        return new Usage(cpuSeconds, (System.nanoTime() - startNs) / 1e9);
    }

    /** Waits for a duration, and returns the mean number of cores that the servers used. */
    double coresDuring(Duration duration) throws IOException, InterruptedException {
        Usage before = usage();
        Thread.sleep(duration);
        return usage().minus(before).cores();
    }

    Path machine() {
        return disks.machinesIn(directory).getFirst();
    }

    KeySpace keys(Payload payload) {
        return new KeySpace(load, payload, "keys/");
    }

    List<Long> pids() {
        return servers.stream().map(server -> server.process().pid()).toList();
    }

    boolean ownsDevices() {
        return disks.flushMs() > 0;
    }

    DeviceWork deviceWork() throws IOException {
        return DeviceWork.read(disks.in(directory));
    }

    /** Stores the objects that GETs of this size read, once. */
    void store(Payload payload, int count) throws IOException, InterruptedException {
        requireSpace((long) payload.sizeBytes() * count);
        load.store(payload, count);
    }

    /** Runs at least one PUT or GET, and starts no more after the duration. */
    Burst run(Workload workload, Payload payload, Duration duration)
            throws IOException, InterruptedException {
        if (workload.verb() == Workload.Verb.GET) {
            return load.get(payload, workload.concurrency(), duration);
        }
        long countMax =
                Math.min(BURST_WRITE_COUNT_MAX, BURST_WRITE_BYTES_MAX / payload.sizeBytes());
        requireSpace(countMax * payload.sizeBytes());
        return load.put(payload, workload.concurrency(), duration, countMax);
    }

    /** Uploads a tree to a new prefix with the AWS CLI, and throws unless all files arrive. */
    Burst sync(Path tree) throws IOException, InterruptedException {
        BenchServer server = servers.getFirst();
        String target = "s3://" + S3Load.BUCKET + "/sync-" + ++syncCount;
        var aws = new ProcessBuilder("aws", "s3", "sync", "--no-progress", tree.toString(), target);
        aws.command().add("--endpoint-url=" + server.endpoint());
        Map<String, String> environment = aws.environment();
        environment.keySet().removeIf(key -> key.matches("(?i)AWS_.*|.*_PROXY"));
        environment.put("AWS_CONFIG_FILE", "/dev/null");
        environment.put("AWS_DEFAULT_REGION", "us-east-1");
        environment.put("AWS_ACCESS_KEY_ID", server.credentials().accessKeyId());
        environment.put("AWS_SECRET_ACCESS_KEY", server.credentials().secretAccessKey());
        long beforeNs = System.nanoTime();
        String output = ServerProcess.run("aws s3 sync", aws, directory.resolve("sync"));
        double seconds = (System.nanoTime() - beforeNs) / 1e9;
        long count = output.lines().filter(line -> line.startsWith("upload: ")).count();
        if (count == 0) {
            throw new IOException("--sync: " + tree + " has no files");
        }
        return new Burst(count, seconds, Double.NaN, Double.NaN, Map.of());
    }

    /** Stops the only server cleanly, and returns the time from its launch to its first PUT. */
    double restartSeconds() throws IOException, InterruptedException {
        servers.getFirst().process().terminate();
        product.awaitInstalled();
        servers.removeFirst().process().close();
        long beforeNs = System.nanoTime();
        product.start(disks, directory, servers);
        BenchServer server = servers.getFirst();
        load = load.movedTo(server.endpoint());
        server.process().await(() -> load.put(FIRST_PUT, 1, Duration.ZERO, 1).count() > 0);
        return (System.nanoTime() - beforeNs) / 1e9;
    }

    /** Stores an object, copies it {@code count} times, and returns the median time in ms. */
    double copyMs(Payload payload, int count) throws IOException, InterruptedException {
        requireSpace(3L * payload.sizeBytes());
        load.store(payload, 1);
        return Median.of(load.copy(payload, count));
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
        servers.forEach(server -> server.process().close());
        disks.remove(directory);
    }
}
