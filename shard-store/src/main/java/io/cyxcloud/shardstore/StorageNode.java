package io.cyxcloud.shardstore;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.NodeCommand;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.shardstore.disk.EngineHealth;
import io.cyxcloud.shardstore.disk.EngineReport;
import io.cyxcloud.shardstore.disk.LatencyWindow;
import io.cyxcloud.shardstore.disk.StorageFolderException;
import io.cyxcloud.shardstore.kafka.EventLogFacts;
import io.cyxcloud.shardstore.kafka.HeartbeatPulse;
import io.cyxcloud.shardstore.kafka.Heartbeats;
import io.cyxcloud.shardstore.kafka.NodeCommandFeed;
import io.cyxcloud.shardstore.kafka.ShardFacts;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.server.ServerStats;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running storage node: the disk engines, the server and the event publishers. A put is acknowledged once the shard is durable, even if the event log is unavailable. Every durable shard eventually produces a ShardStored event, even across a crash.
 * 
 * <p>Start and close the node from one thread. All other methods are thread-safe.
 */
public final class StorageNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);
    private static final String VERSION =
            Optional.ofNullable(StorageNode.class.getPackage().getImplementationVersion())
                    .orElse("development");

    /**
 * A live duplicate is seen twice within this many heartbeat periods, even if the event log is briefly slow.
 */
    private static final int SILENCE_BEATS = 4;

    private final StorageNodeConfig config;
    private final InstantSource clock;
    private final NodeStart start;
    private final NodeDisks disks;
    private final StoredShards shards;
    private final ShardListener listener;
    private final OrderedDeletions deletions;
    private final Closing opened;
    private final CompletableFuture<String> refused = new CompletableFuture<>();

    /**
 * Opens the data directories and starts serving. If a directory was moved or copied, or the machine rebooted, the node first waits {@link #SILENCE_BEATS} heartbeat periods to detect another process with its id.
 * @param log not closed by the node; should have long timeouts, because no request waits for these events and they must not be lost
 * @param heartbeats not closed by the node
 * @param threads event loops shared by the nodes of a process; not closed by the node
 * @param listener receives completed operations
 * @throws StorageFolderException if a directory is in use, unreadable or owned by another node, or if the node is already running elsewhere
 * @throws IOException if the TLS files cannot be read or the endpoint cannot be bound
 * @throws IllegalArgumentException if the certificate names another node
 */
    public static StorageNode start(
            StorageNodeConfig config,
            EventLog log,
            Heartbeats heartbeats,
            NetThreads threads,
            OperationListener listener)
            throws IOException {
        return start(
                config,
                new EventLogFacts(log),
                heartbeats,
                InstantSource.system(),
                handler ->
                        ServerListener.of(config, new ObservedShards(handler, listener), threads));
    }

    static StorageNode start(
            StorageNodeConfig config,
            ShardFacts facts,
            Heartbeats heartbeats,
            InstantSource clock,
            ShardListener.Factory listener)
            throws IOException {
        NodeDisks disks = NodeDisks.open(config, facts, clock);
        Closing opened = new Closing();
        opened.add(disks);
        try {
            NodeStart start = NodeStart.next(config.dataDirs(), clock.millis());
            List<Incarnation> self = Incarnation.of(config, start);
            RivalWatch rivals = opened.add(new RivalWatch(config.id(), self, start, heartbeats));
            if (start.isElsewhere()) {
                rivals.awaitSilence(config.limits().heartbeatPeriod().multipliedBy(SILENCE_BEATS));
            }
            start.keep(config.dataDirs());
            StoredShards shards =
                    opened.add(new StoredShards(config.id(), disks, config.limits(), clock));
            ShardListener serving = opened.add(listener.over(shards));
            OrderedDeletions deletions = new OrderedDeletions(config.id(), disks, facts, clock);
            StorageNode node =
                    new StorageNode(
                            config, clock, start, disks, shards, serving, deletions, opened);
            node.begin(facts, rivals);
            return node;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private StorageNode(
            StorageNodeConfig config,
            InstantSource clock,
            NodeStart start,
            NodeDisks disks,
            StoredShards shards,
            ShardListener listener,
            OrderedDeletions deletions,
            Closing opened) {
        this.config = config;
        this.clock = clock;
        this.start = start;
        this.disks = disks;
        this.shards = shards;
        this.listener = listener;
        this.deletions = deletions;
        this.opened = opened;
    }

    private void begin(ShardFacts facts, RivalWatch rivals) throws IOException {
        listener.start();
        disks.start();
        HeartbeatPulse heartbeat =
                opened.add(new HeartbeatPulse(config.id().value(), facts, this::beat));
        heartbeat.start(config.limits().heartbeatPeriod());
        var _ =
                rivals.refusal()
                        .thenAccept(why ->
                                Thread.ofPlatform()
                                        .name("refused-" + config.id())
                                        .start(() -> refuse(why)));
        LOG.info(
                "node {} {} {}, {} of {} bytes used",
                config.id(),
                config.relays().isEmpty() ? "listens on" : "is reachable through one of",
                config.endpoints(),
                disks.usedBytes(),
                disks.capacityBytes());
    }

    /**
 * Starts consuming this node's commands from the event log. Call at most once.
 */
    public void obey(KafkaAccess kafka) {
        var _ = opened.add(new NodeCommandFeed(kafka, config.id(), this::carryOut));
    }

    void carryOut(NodeCommand command) {
        deletions.carryOut(command);
    }

    /**
 * Returns the disks, for inventories and audits.
 */
    public NodeDisks disks() {
        return disks;
    }

    /**
 * Returns the server's counters since startup.
 */
    public ServerStats stats() {
        return listener.stats();
    }

    /**
 * Returns the address at which clients reach the node, or empty while no relay has accepted it.
 */
    public Optional<NodeEndpoint> reachedAt() {
        return listener.reachedAt();
    }

    public int requestsInFlight() {
        return listener.requestsInFlight();
    }

    /**
 * Returns a future that completes with an error message after the node has stopped because an older process has its id.
 */
    public CompletableFuture<String> refused() {
        return refused;
    }

    private void refuse(String why) {
        LOG.error("{}", why);
        close();
        refused.complete(why);
    }

    /**
 * Returns the next heartbeat, or empty while the node is unreachable so that membership treats it as down.
 */
    private Optional<Heartbeat> beat(long sequence) {
        return listener.reachedAt().map(at -> beat(sequence, at));
    }

    private Heartbeat beat(long sequence, NodeEndpoint at) {
        EngineHealth health = disks.health();
        EngineReport report = disks.report();
        LatencyWindow.Taken gatewayReads = shards.takeGatewayReads();
        return new Heartbeat(
                config.id(),
                config.location(),
                at,
                report.capacityBytes(),
                report.usedBytes(),
                listener.requestsInFlight(),
                start.startedMs(),
                sequence,
                // Older readers predate the separate failure reason and only know this field.
                switch (health) {
                    case EngineHealth.Healthy() -> "";
                    case EngineHealth.Degraded(String reason) -> reason;
                    case EngineHealth.Failed(String reason) -> reason;
                },
                VERSION,
                clock.millis(),
                health instanceof EngineHealth.Failed(String reason) ? reason : "",
                report.readP99Us(),
                report.writeP99Us(),
                report.scrubPermille(),
                report.corruptCount(),
                report.liveBytes(),
                gatewayReads.count(),
                gatewayReads.p99Us(),
                shards.takeGatewayReadBytes(),
                report.availableBytes());
    }

    /**
 * Stops accepting requests, waits a bounded time for those in flight and unlocks the directories. Events that the log has not yet accepted are published after the next start.
 */
    @Override
    public void close() {
        if (opened.close()) {
            LOG.info("node {} stopped", config.id());
        }
    }
}
