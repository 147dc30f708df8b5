package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.engine.api.EngineReport;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.kafka.EventLogShardSink;
import io.cyxcloud.shardstore.kafka.HeartbeatSender;
import io.cyxcloud.shardstore.kafka.HeartbeatSource;
import io.cyxcloud.shardstore.kafka.NodeCommandFeed;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.LocalDisks;
import io.cyxcloud.shardstore.protocol.NetThreads;
import io.cyxcloud.shardstore.reconcile.DamageCheck;
import io.cyxcloud.shardstore.server.ServerStats;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running storage node: the disk engines, the server and the event publishers. A put is
 * acknowledged once the shard is durable, even if the event log is unavailable. Every durable shard
 * eventually produces a ShardStored event, even across a crash.
 *
 * <p>Start and close the node from one thread. All other methods are thread-safe.
 */
public final class StorageNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);

    /**
     * A live duplicate is seen twice within this many heartbeat periods, even if the event log is
     * briefly slow.
     */
    private static final int SILENT_HEARTBEAT_COUNT = 4;

    private final StorageNodeConfig config;
    private final InstantSource clock;
    private final NodeStart start;
    private final NodeDisks disks;
    private final DiskShardHandler shards;
    private final ShardListener listener;
    private final DeleteCommandExecutor deletions;
    private final CloseStack resources;
    private final CompletableFuture<String> duplicateDetected = new CompletableFuture<>();
    private volatile @Nullable DamageCheck damage;

    /**
     * Opens the data directories and starts serving. If a directory was moved or copied, or the
     * machine rebooted, the node first waits {@link #SILENT_HEARTBEAT_COUNT} heartbeat periods to
     * detect another process with its id.
     *
     * @param log not closed by the node; should have long timeouts, because no request waits for
     *     these events and they must not be lost
     * @param heartbeats not closed by the node
     * @param threads event loops shared by the nodes of a process; not closed by the node
     * @param localDisks lists the node while it runs, for the clients in this process
     * @param listener receives completed operations
     * @throws StorageDirectoryException if a directory is in use, unreadable or owned by another
     *     node, or if the node is already running elsewhere
     * @throws IOException if the TLS files cannot be read or the endpoint cannot be bound
     * @throws IllegalArgumentException if the certificate names another node
     */
    public static StorageNode start(
            StorageNodeConfig config,
            EventLog log,
            HeartbeatSource heartbeats,
            NetThreads threads,
            LocalDisks localDisks,
            OperationListener listener)
            throws IOException {
        return start(
                config,
                new EventLogShardSink(log),
                heartbeats,
                InstantSource.system(),
                handler ->
                        ServerListener.of(
                                config,
                                new InstrumentedShardHandler(handler, listener),
                                threads,
                                localDisks));
    }

    static StorageNode start(
            StorageNodeConfig config,
            ShardEventSink eventSink,
            HeartbeatSource heartbeats,
            InstantSource clock,
            ShardListener.Factory listener)
            throws IOException {
        NodeDisks disks = NodeDisks.open(config, eventSink, clock);
        CloseStack resources = new CloseStack();
        resources.add(disks);
        try {
            NodeStart start = NodeStart.next(config.dataDirs(), clock.millis());
            List<Incarnation> self = Incarnation.of(config, start);
            DuplicateNodeMonitor duplicates =
                    resources.add(new DuplicateNodeMonitor(config.id(), self, start, heartbeats));
            if (start.isRelocated()) {
                duplicates.awaitSilence(
                        config.limits().heartbeatPeriod().multipliedBy(SILENT_HEARTBEAT_COUNT));
            }
            start.persist(config.dataDirs());
            DiskShardHandler shards =
                    resources.add(new DiskShardHandler(config.id(), disks, config.limits(), clock));
            ShardListener serving = resources.add(listener.create(shards));
            DeleteCommandExecutor deletions =
                    new DeleteCommandExecutor(config.id(), disks, eventSink, clock);
            StorageNode node =
                    new StorageNode(
                            config, clock, start, disks, shards, serving, deletions, resources);
            node.startServing(eventSink, duplicates);
            return node;
        } catch (IOException | RuntimeException e) {
            resources.close();
            throw e;
        }
    }

    private StorageNode(
            StorageNodeConfig config,
            InstantSource clock,
            NodeStart start,
            NodeDisks disks,
            DiskShardHandler shards,
            ShardListener listener,
            DeleteCommandExecutor deletions,
            CloseStack resources) {
        this.config = config;
        this.clock = clock;
        this.start = start;
        this.disks = disks;
        this.shards = shards;
        this.listener = listener;
        this.deletions = deletions;
        this.resources = resources;
    }

    private void startServing(ShardEventSink eventSink, DuplicateNodeMonitor duplicates)
            throws IOException {
        listener.start();
        disks.start();
        HeartbeatSender heartbeat =
                resources.add(
                        new HeartbeatSender(config.id().value(), eventSink, this::buildHeartbeat));
        damage =
                new DamageCheck(
                        config.id(),
                        disks.engines(),
                        disks,
                        disks.directories(),
                        eventSink,
                        heartbeat::sendNow);
        heartbeat.start(config.limits().heartbeatPeriod());
        var _ =
                duplicates
                        .rejection()
                        .thenAccept(reason ->
                                Thread.ofPlatform()
                                        .name("refused-" + config.id())
                                        .start(() -> stopAsDuplicate(reason)));
        LOG.info(
                "disk {} {} {}, {} of {} bytes used",
                config.id(),
                config.relays().isEmpty() ? "listens on" : "is reachable through one of",
                config.endpoints(),
                disks.usedBytes(),
                disks.capacityBytes());
    }

    /** Starts consuming this node's commands from the event log. Call at most once. */
    public void consumeCommands(KafkaAccess kafka) {
        var _ = resources.add(new NodeCommandFeed(kafka, config.id(), this::execute));
    }

    /**
     * Rejects puts and sends no heartbeats while a condition holds, so that the disk counts as
     * failed. Reads continue, because a chunk may have too few shards elsewhere.
     *
     * @param condition called on event loops, so it must not block
     */
    public void excludeWhile(BooleanSupplier condition) {
        shards.excludeWhile(condition);
    }

    void execute(DiskCommand command) {
        deletions.execute(command);
    }

    /** Returns the check whose state the heartbeats report. The caller must run it. */
    public DamageCheck damageCheck() {
        return Objects.requireNonNull(damage);
    }

    /** Returns the disks, for inventories and audits. */
    public NodeDisks disks() {
        return disks;
    }

    /** Returns the server's counters since startup. */
    public ServerStats stats() {
        return listener.stats();
    }

    /**
     * Returns the address at which clients reach the node, or empty while no relay has accepted it.
     */
    public Optional<DiskEndpoint> advertisedEndpoint() {
        return listener.advertisedEndpoint();
    }

    public int requestsInFlight() {
        return listener.requestsInFlight();
    }

    /**
     * Returns a future that completes with an error message after the node has stopped because an
     * older process has its id.
     */
    public CompletableFuture<String> duplicateDetected() {
        return duplicateDetected;
    }

    private void stopAsDuplicate(String reason) {
        LOG.error("{}", reason);
        close();
        duplicateDetected.complete(reason);
    }

    /**
     * Returns the next heartbeat, or empty while the node is unreachable or excluded, so that
     * membership treats it as down.
     */
    private Optional<Heartbeat> buildHeartbeat(long sequence) {
        return listener.advertisedEndpoint()
                .filter(_ -> !shards.isExcluded())
                .map(at -> buildHeartbeat(sequence, at));
    }

    private Heartbeat buildHeartbeat(long sequence, DiskEndpoint at) {
        EngineHealth health = disks.health();
        EngineReport report = disks.report();
        LatencyWindow.Snapshot gatewayReads = shards.takeGatewayReads();
        LatencyWindow.Snapshot gatewayWrites = shards.takeGatewayWrites();
        return new Heartbeat(
                config.id(),
                config.location(),
                at,
                report.capacityBytes(),
                report.usedBytes(),
                listener.requestsInFlight(),
                start.startedMs(),
                sequence,
                // A failed node is degraded too: membership decides on this field.
                switch (health) {
                    case EngineHealth.Healthy() -> "";
                    case EngineHealth.Degraded(String reason) -> reason;
                    case EngineHealth.Failed(String reason) -> reason;
                },
                Announcement.RELEASE,
                clock.millis(),
                health instanceof EngineHealth.Failed(String reason) ? reason : "",
                report.readP99Us(),
                report.writeP99Us(),
                damageCheck().progress(report.scrubPermille()),
                report.corruptCount(),
                report.liveBytes(),
                gatewayReads.count(),
                gatewayReads.p99Us(),
                shards.takeGatewayReadBytes(),
                report.availableBytes(),
                gatewayWrites.count(),
                gatewayWrites.p99Us());
    }

    /**
     * Stops accepting requests, waits a bounded time for those in flight and unlocks the
     * directories. Events that the log has not yet accepted are published after the next start.
     */
    @Override
    public void close() {
        if (resources.close()) {
            LOG.info("disk {} stopped", config.id());
        }
    }
}
