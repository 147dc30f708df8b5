package io.cyxcloud.perf.cluster;

import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.wiring.PlacedChunkDirectory;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A cluster of {@link BenchServer}s, and an operator's clients of it. Not thread-safe. */
public final class BenchCluster implements AutoCloseable {
    /** For benchmarks that count chunks and shards, to which the log's backup would add. */
    public static final String NO_BACKUP = "log.checkpoints=false";

    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Path directory;
    private final List<String> options;
    private final List<BenchServer> servers = new CopyOnWriteArrayList<>();
    private final Thread killer = new Thread(this::kill, "kill-servers");
    private final LocalServer local;
    private final CyxConfig config;
    private final ProcessContext context;
    private final ClusterStatusReader statusReader;

    /**
     * Starts the first server in a directory, and returns once it accepts writes.
     *
     * @param settings the differences from the defaults, each as {@code KEY=VALUE}
     */
    public BenchCluster(Path directory, int diskCount, String... settings)
            throws IOException, InterruptedException {
        this.directory = directory;
        this.options = Stream.of(settings).map(setting -> "--set=" + setting).toList();
        Runtime.getRuntime().addShutdownHook(killer);
        try {
            servers.add(start(directory, diskCount));
            local =
                    LocalServer.ofDisk(System.getenv(), BenchServer.disk(directory, 1))
                            .orElseThrow();
            config = configOf(PeerRole.OPERATOR);
            context = ProcessContext.connect(config, true, _ -> {});
            statusReader =
                    new ClusterStatusReader(config, context.kafka(), COUNT_TIMEOUT, List::of);
        } catch (IOException | InterruptedException | RuntimeException e) {
            kill();
            throw e;
        }
    }

    /** Adds a server in a new datacenter, and returns once it is ready. */
    public void join(String datacenter, int diskCount) throws IOException, InterruptedException {
        Path token = directory.resolve(datacenter + ".token").toAbsolutePath();
        run("join-token", "--to=" + token);
        servers.add(
                start(
                        directory.resolve(datacenter),
                        diskCount,
                        "--join=@" + token,
                        "--set=machine.datacenter=" + datacenter));
    }

    /** Returns the servers' processes, in the order in which they joined. */
    public List<ServerProcess> processes() {
        return servers.stream().map(BenchServer::process).toList();
    }

    /** Stops the first server if it runs, and starts it again. Its S3 port changes. */
    public void restart(int diskCount) throws IOException, InterruptedException {
        processes().getFirst().stop();
        servers.set(0, start(directory, diskCount));
    }

    private BenchServer start(Path parent, int diskCount, String... more)
            throws IOException, InterruptedException {
        List<String> all = Stream.concat(options.stream(), Stream.of(more)).toList();
        return BenchServer.start("the server", BenchServer.HOME, parent, diskCount, all);
    }

    private CyxConfig configOf(PeerRole role) {
        ConfigLoader loader = new ConfigLoader();
        local.configure(loader, role);
        return loader.load();
    }

    /** Returns the node on a disk of the first server. */
    public static DiskId disk(int disk) {
        return new DiskName(1, disk).id();
    }

    public EventLog log() {
        return context.foregroundLog();
    }

    public KafkaAccess kafka() {
        return context.kafka();
    }

    public ClusterMap map() {
        return context.cluster().map();
    }

    public ChunkDirectory directory() {
        return new PlacedChunkDirectory(context.cluster(), context.metadata(config));
    }

    /** Creates a shard client, which the caller must close. */
    public ShardClient shardClient() throws IOException {
        return context.shardClient(configOf(PeerRole.REPAIR));
    }

    /** Creates a client of the cluster's gateway. */
    public StoredObjects objects(int sizeBytes) {
        BenchServer first = servers.getFirst();
        return new StoredObjects(first.endpoint(), first.credentials(), sizeBytes);
    }

    /** Returns the locations of all chunks ever placed. */
    public List<ChunkLocation> chunks() {
        Set<ChunkId> placed = new LinkedHashSet<>();
        EventTail.readAll(
                kafka(),
                Topics.PLACEMENTS,
                (_, _, event) -> {
                    if (event instanceof ChunkPlaced chunk) {
                        placed.add(chunk.chunk());
                    }
                });
        ChunkDirectory locations = directory();
        List<ChunkLocation> found = new ArrayList<>();
        placed.forEach(chunk -> found.addAll(locations.locate(chunk.stream(), chunk.index(), 1)));
        return found;
    }

    /** Pulls a disk of the first server, and waits until its node is marked as failed. */
    public void pullDisk(int disk) throws IOException, InterruptedException {
        BenchServer.pullDisk(BenchServer.disk(directory, disk));
        await(() -> hasFailed(disk(disk)));
    }

    public boolean hasFailed(DiskId node) {
        return map().disk(node).filter(n -> n.health().shardsAvailable()).isEmpty();
    }

    public void awaitHealthy(int count) throws InterruptedException {
        await(() -> map().healthyCount() == count);
    }

    /** Waits until exactly this many chunks are degraded. */
    public void awaitDegraded(long count) throws InterruptedException {
        AtomicReference<@Nullable RedundancySummary> last = new AtomicReference<>();
        try {
            await(() -> {
                RedundancySummary redundancy = statusReader.read(COUNT_TIMEOUT).redundancy();
                last.set(redundancy);
                return redundancy != null
                        && redundancy.degradedCount() == count
                        && redundancy.settlingCount() == 0;
            });
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "expected %d degraded chunks, but found: %s".formatted(count, last), e);
        }
    }

    /** Returns the operator's metadata client, which this cluster owns. */
    public Metadata metadata() {
        return context.metadata(config);
    }

    /** Waits until no object that was written before a time, in Unix ms, is stored inline. */
    public static void awaitPacked(Metadata metadata, long beforeMs) throws InterruptedException {
        for (int number = 0; number < metadata.objectPartitions(); number++) {
            int partition = number;
            Supplier<Bytes> oldest = () -> metadata.oldestInline(partition, beforeMs);
            // The timeout applies to each step of progress, because the backlog may be long.
            for (Bytes seen = oldest.get(); seen.size() > 0; seen = oldest.get()) {
                Bytes before = seen;
                await(() -> !oldest.get().equals(before));
            }
        }
    }

    /** Returns the configuration of an operator of the running server that has a disk. */
    public static CyxConfig operatorOf(Path disk) {
        return CommandLine.populateCommand(new BrokerOptions(), "--data", disk.toString())
                .loadWithConfiguredWait();
    }

    /** Runs a {@code cyxcloud} command on this cluster. */
    public void run(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        Collections.addAll(arguments, "--data", BenchServer.disk(directory, 1).toString());
        int exit = CyxCloud.commandLine().execute(arguments.toArray(String[]::new));
        if (exit != 0) {
            throw new IllegalStateException(
                    String.join(" ", command) + " exited with code " + exit);
        }
    }

    /** A check that may block. */
    public interface Condition {
        boolean isMet() throws InterruptedException;
    }

    /** Polls the condition, and throws {@link IllegalStateException} after five minutes. */
    public static void await(Condition condition) throws InterruptedException {
        long endNs = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        while (!condition.isMet()) {
            if (System.nanoTime() - endNs > 0) {
                throw new IllegalStateException("condition not met within " + WAIT_TIMEOUT);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void kill() {
        processes().forEach(ServerProcess::close);
    }

    /** Stops the first server cleanly, so that it can be used again, and kills the others. */
    @Override
    public void close() throws IOException {
        try {
            statusReader.close();
            context.close();
            processes().getFirst().terminate();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            kill();
            Runtime.getRuntime().removeShutdownHook(killer);
        }
    }
}
