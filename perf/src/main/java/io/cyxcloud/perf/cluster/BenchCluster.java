package io.cyxcloud.perf.cluster;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.perf.s3.StoredObjects;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.status.ClusterStatusReader;
import io.cyxcloud.server.status.core.RedundancySummary;
import io.cyxcloud.server.wiring.PlacedChunkDirectory;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * A complete cluster for benchmarks, with every role except the broker in this process. Not
 * thread-safe.
 */
public final class BenchCluster implements AutoCloseable {
    private static final String ORIGIN = "bench";
    private static final String REPAIR = "repair";
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final DevCluster cluster;
    private final CyxConfig config;
    private final ProcessContext context;
    private final ClusterStatusReader statusReader;

    private BenchCluster(DevCluster cluster) throws InterruptedException {
        this.cluster = cluster;
        this.config = cluster.configuration(REPAIR).load();
        this.context = ProcessContext.connect(cluster.operatorConfig().load(), true, _ -> {});
        this.statusReader =
                new ClusterStatusReader(
                        cluster.operatorConfig().load(), context.kafka(), COUNT_TIMEOUT, List::of);
    }

    /** Starts the cluster in an empty directory and returns once it accepts writes. */
    public static BenchCluster start(
            Path directory, Map<String, String> settings, Consumer<String> report)
            throws Exception {
        ConfigLoader loader = new ConfigLoader();
        loader.set("dev.dataDir", directory.toString(), ORIGIN).set("dev.console", "false", ORIGIN);
        for (String port :
                List.of(
                        "broker.port",
                        "broker.controllerPort",
                        "placement.port",
                        "gateway.port",
                        "dev.nodePort")) {
            loader.set(port, "0", ORIGIN);
        }
        loader.set("log.checkpoints", "false", ORIGIN); // The benchmarks count chunks and shards.
        settings.forEach((key, value) -> loader.set(key, value, ORIGIN));
        DevCluster cluster = DevCluster.prepare(loader, report);
        try {
            cluster.start();
            return new BenchCluster(cluster);
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    public DevCluster roles() {
        return cluster;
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
        return context.shardClient(config);
    }

    /** Creates a client of the cluster's gateway. */
    public StoredObjects objects(int sizeBytes) {
        return new StoredObjects(
                URI.create("http://127.0.0.1:" + cluster.ports().gateway()),
                AwsBasicCredentials.create(
                        cluster.credentials().accessKey(), cluster.credentials().secret()),
                sizeBytes);
    }

    /** Returns the locations of all chunks ever placed. */
    public List<ChunkLocation> chunks() {
        Set<ChunkId> placed = new LinkedHashSet<>();
        EventTail<?> tail = new EventTail<>(kafka(), Topics.PLACEMENTS, EventTail.From.BEGINNING);
        try {
            tail.drain((_, _, event) -> {
                if (event instanceof ChunkPlaced chunk) {
                    placed.add(chunk.chunk());
                }
            });
        } finally {
            tail.closeIdle();
        }
        ChunkDirectory directory = directory();
        List<ChunkLocation> found = new ArrayList<>();
        placed.forEach(chunk -> found.addAll(directory.locate(chunk.stream(), chunk.index(), 1)));
        return found;
    }

    /** Waits until the cluster has marked the node as failed. */
    public void awaitFailed(String node) throws InterruptedException {
        await(() -> hasFailed(new NodeId(node)));
    }

    public boolean hasFailed(NodeId node) {
        return map().node(node).filter(n -> n.health() != NodeHealth.FAILED).isEmpty();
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
        return context.metadata(cluster.operatorConfig().load());
    }

    /** Waits until no object that was written before a time, in Unix ms, is stored inline. */
    public void awaitPacked(long beforeMs) throws InterruptedException {
        Metadata metadata = metadata();
        for (int number = 0; number < config.kafka().objectPartitions(); number++) {
            int partition = number;
            await(() ->
                    metadata.inlineVersions(partition, beforeMs, Bytes.EMPTY, 1)
                            .versions()
                            .isEmpty());
        }
    }

    /** Runs a {@code cyxcloud} command on this cluster. */
    public void run(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        Collections.addAll(arguments, "--data", config.dev().dataDir().toString());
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

    @Override
    public void close() throws IOException {
        statusReader.close();
        context.close();
        cluster.close();
    }
}
