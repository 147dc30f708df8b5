package io.cyxcloud.perf.metadata;

import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.perf.measure.OpenLoopLoad;
import io.cyxcloud.perf.measure.ProcessTable;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.client.RemoteMetadata;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.pki.CertificateAuthority;
import io.cyxcloud.server.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A broker and a metadata instance in separate processes, with a client that uses HTTP/2 and mutual
 * TLS. Thread-safe.
 */
final class MetadataCluster implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** Ten minutes in total. A slow machine needs five to fold a million commits. */
    private static final int CALLS_MAX = 20;

    private static final String INSTANCE = "placement";

    private final DevCluster cluster;
    private final Path state;
    private final EventLog log;
    private final Metadata metadata;

    private MetadataCluster(DevCluster cluster, Path state, EventLog log, Metadata metadata) {
        this.cluster = cluster;
        this.state = state;
        this.log = log;
        this.metadata = metadata;
    }

    /** Starts the cluster in an empty directory and returns once the instance responds. */
    static MetadataCluster start(Path directory, Consumer<String> report) throws Exception {
        ConfigLoader loader = new ConfigLoader();
        loader.set("dev.dataDir", directory.toString(), "bench");
        loader.set("dev.processes", "true", "bench");
        loader.set("log.checkpoints", "false", "bench"); // There are no nodes to store them.
        for (String port :
                List.of(
                        "broker.port",
                        "broker.controllerPort",
                        "placement.port",
                        "gateway.port",
                        "dev.nodePort")) {
            loader.set(port, "0", "bench");
        }
        DevCluster cluster = DevCluster.prepare(loader, report);
        try {
            cluster.start("broker");
            CyxConfig config = cluster.configuration(INSTANCE).load();
            try (BrokerLink broker = new BrokerLink(config.kafka())) {
                broker.awaitBroker();
                broker.createTopics();
            }
            cluster.start(INSTANCE);
            return connect(cluster, directory, config);
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    private static MetadataCluster connect(DevCluster cluster, Path directory, CyxConfig config)
            throws Exception {
        TlsFiles tls =
                CertificateAuthority.openOrCreate(directory.resolve("pki"), Clock.systemUTC())
                        .issue(new PeerIdentity(PeerRole.GATEWAY, "bench"), List.of());
        EventLog log =
                new EventLog(
                        BrokerLink.access(config.kafka()), "bench", EventLog.Limits.LOW_LATENCY);
        QueryEndpoint endpoint =
                new QueryEndpoint(
                        config.placement().host(), cluster.ports().placements().getFirst());
        Metadata metadata = RemoteMetadata.connect(List.of(endpoint), tls, log, CALL_TIMEOUT);
        awaitResponse(() -> metadata.bucket("readiness"));
        return new MetadataCluster(cluster, config.placement().dataDir(), log, metadata);
    }

    /**
     * Retries a query until it succeeds, which may take as long as the instance needs to catch up.
     */
    static void awaitResponse(Supplier<?> query) {
        for (int attempt = 1; ; attempt++) {
            try {
                var _ = query.get();
                return;
            } catch (MetadataUnavailableException e) {
                if (attempt == CALLS_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * Kills the instance, deletes its local state and restarts it.
     *
     * @param query a query to retry until it succeeds
     * @return the seconds from the restart to the first response
     */
    double restore(Supplier<?> query) throws Exception {
        cluster.stop(INSTANCE);
        DirectoryTree.delete(state);
        long startNs = System.nanoTime();
        cluster.start(INSTANCE);
        awaitResponse(query);
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Runs a load and measures the processes' CPU time during it. */
    MetadataRound measure(long keys, Callable<OpenLoopLoad.Result> load) throws Exception {
        List<Long> instance = List.of(cluster.pid(INSTANCE));
        List<Long> all = List.of(ProcessHandle.current().pid());
        ProcessTable before = ProcessTable.read();
        long startNs = System.nanoTime();
        OpenLoopLoad.Result result = load.call();
        double took = (System.nanoTime() - startNs) / 1e9;
        ProcessTable after = ProcessTable.read();
        double instanceCpuSeconds = after.cpuSecondsOf(instance) - before.cpuSecondsOf(instance);
        double totalCpuSeconds = after.cpuSecondsOf(all) - before.cpuSecondsOf(all);
        return new MetadataRound(
                keys,
                result,
                instanceCpuSeconds / took,
                (totalCpuSeconds - instanceCpuSeconds) / took);
    }

    Metadata metadata() {
        return metadata;
    }

    EventLog log() {
        return log;
    }

    @Override
    public void close() throws IOException {
        metadata.close();
        log.close();
        cluster.close();
    }
}
