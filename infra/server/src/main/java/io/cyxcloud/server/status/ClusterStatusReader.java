package io.cyxcloud.server.status;

import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.log.RecordRates;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.query.ChunkCount;
import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.ObjectCount;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.client.ErasureClient;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.server.broker.BrokerDisks;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.erasure.core.PendingErasures;
import io.cyxcloud.server.quarantine.QuarantineLog;
import io.cyxcloud.server.status.core.ClusterStatus;
import io.cyxcloud.server.status.core.LogRates;
import io.cyxcloud.server.status.core.LogRedundancy;
import io.cyxcloud.server.status.core.NodeSpace;
import io.cyxcloud.server.status.core.NodesFold;
import io.cyxcloud.server.status.core.RedundancySummary;
import io.cyxcloud.server.status.core.RepairsFold;
import io.cyxcloud.server.status.core.StoredTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the status of a cluster from outside. Nodes and repairs are folded from the last minutes of
 * the log, and rates come from offsets. The metadata service counts chunks and objects, because
 * chunk health depends on the entire log. Memory grows with nodes and in-flight repairs only, and
 * no state needs to survive a restart. Blocking; not thread-safe.
 */
public final class ClusterStatusReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStatusReader.class);

    /** Ten heartbeats. A node that is silent for longer is shown with its cluster map data only. */
    private static final Duration HEARTBEAT_LOOKBACK = Duration.ofSeconds(10);

    /** The duration of a repair lease. */
    private static final Duration REPAIR_LOOKBACK = Duration.ofMinutes(5);

    private static final Duration RATE_WINDOW = Duration.ofSeconds(10);

    private final ClusterView view;
    private final EventFeed feed;
    private final RecordRates rates;
    private final QuarantineLog quarantine;
    private final CheckpointClient checkpoints;
    private final StateCounts counts;
    private final ErasureClient erasures;
    private final Duration erasureDeadline;
    private final LogRedundancyReader logReplicas;
    private final BrokerDisks brokerDisks;
    private final int chunkPartitions;
    private final int objectPartitions;
    private final NodesFold nodes = new NodesFold();
    private final RepairsFold repairs = new RepairsFold();
    private IntegrityState integrity = IntegrityState.INITIAL;
    private PurgeState purges = PurgeState.INITIAL;

    private ClusterStatusReader(
            CyxConfig config,
            KafkaAccess kafka,
            Map<Topic<?>, Integer> partitions,
            Duration countTimeout) {
        long nowMs = System.currentTimeMillis();
        this.chunkPartitions = partitions.getOrDefault(Topics.PLACEMENTS, 0);
        this.objectPartitions = partitions.getOrDefault(Topics.OBJECT_COMMANDS, 0);
        this.view = new ClusterView(kafka);
        this.feed =
                new EventFeed(
                        kafka,
                        Map.of(
                                Topics.LOG_INTEGRITY,
                                0L,
                                Topics.ERASURES,
                                0L,
                                Topics.HEARTBEATS,
                                nowMs - HEARTBEAT_LOOKBACK.toMillis(),
                                Topics.REPAIR_COMMANDS,
                                nowMs - REPAIR_LOOKBACK.toMillis(),
                                Topics.REPAIR_EVENTS,
                                nowMs - REPAIR_LOOKBACK.toMillis()));
        this.rates = new RecordRates(kafka, List.of(Topics.OBJECT_COMMANDS, Topics.SHARD_EVENTS));
        this.logReplicas =
                new LogRedundancyReader(config.kafka().withBrokers(kafka.bootstrapServers()));
        this.brokerDisks = new BrokerDisks(config.kafka(), logReplicas.admin());
        this.checkpoints = new CheckpointClient(kafka);
        this.quarantine = new QuarantineLog(kafka);
        this.counts = ProcessContext.stateCounts(config, countTimeout);
        this.erasures = ProcessContext.erasures(config, countTimeout);
        this.erasureDeadline = config.log().erasureDeadline();
    }

    /**
     * Connects to the cluster.
     *
     * @param countTimeout how long a read waits for the metadata counts, which take about five
     *     microseconds per chunk
     */
    public static ClusterStatusReader open(CyxConfig config, Duration countTimeout)
            throws InterruptedException {
        return open(config, BrokerLink.access(config.kafka()), countTimeout);
    }

    /** Connects to the current brokers of {@code kafka}, instead of the configured ones. */
    public static ClusterStatusReader open(
            CyxConfig config, KafkaAccess kafka, Duration countTimeout)
            throws InterruptedException {
        try (BrokerLink link =
                new BrokerLink(config.kafka().withBrokers(kafka.bootstrapServers()))) {
            return new ClusterStatusReader(config, kafka, link.partitionCounts(), countTimeout);
        }
    }

    /**
     * Returns the current status.
     *
     * @throws io.cyxcloud.events.log.LogUnavailableException if no broker responds
     */
    public ClusterStatus read() {
        nodes.apply(view.map());
        feed.drain(this::accept);
        List<Alert> alerts = new ArrayList<>(quarantine.read().alerts());
        // Queries to a fold that has stopped at a newer record would each wait for their deadline.
        boolean stopped = alerts.stream().anyMatch(Alert::critical);
        if (!stopped) {
            alerts.addAll(alerts());
        }
        long nowMs = System.currentTimeMillis();
        CheckpointStatus log = checkpoints.status();
        alerts.addAll(log.alerts(nowMs));
        LogRedundancy replicas = logReplicas();
        if (replicas != null) {
            replicas.alert().ifPresent(alerts::add);
        }
        StoredTotals stored = stopped ? null : stored();
        PendingErasures pending = stored == null ? null : pendingErasures(nowMs);
        if (pending != null) {
            pending.alert().ifPresent(alerts::add);
        }
        Map<Topic<?>, Double> perSecond = rates.perSecond(nowMs, RATE_WINDOW);
        return new ClusterStatus(
                nowMs,
                nodes.map(),
                nodes.nodes(),
                stopped ? null : redundancy(),
                stored,
                pending,
                repairs.inFlight(nowMs),
                repairs.rebuiltInMinute(nowMs),
                repairs.failedInMinute(nowMs),
                new LogRates(
                        perSecond.getOrDefault(Topics.OBJECT_COMMANDS, 0.0),
                        perSecond.getOrDefault(Topics.SHARD_EVENTS, 0.0)),
                log,
                replicas,
                alerts);
    }

    @Override
    public void close() {
        try (view;
                counts;
                erasures;
                brokerDisks;
                logReplicas;
                quarantine;
                checkpoints;
                rates) {
            // a consumer's close throws on an interrupted thread
            feed.closeIdle();
        }
    }

    private void accept(EventFeed.Entry entry) {
        switch (entry.value()) {
            case Heartbeat heartbeat -> nodes.apply(heartbeat, entry.timestampMs());
            case RepairScheduled command -> repairs.apply(command);
            case IntegrityEvent event -> integrity = integrity.apply(event);
            case PurgeEvent event -> purges = purges.apply(entry.position().offset(), event);
            case RepairEvent event -> repairs.apply(event);
            default -> throw new IllegalStateException("unexpected topic " + entry.topic());
        }
    }

    private List<Alert> alerts() {
        List<Alert> alerts = new ArrayList<>(brokerDiskAlerts());
        NodeSpace.alert(nodes.map()).ifPresent(alerts::add);
        integrity.alert().ifPresent(alerts::add);
        try {
            alerts.addAll(counts.alerts(MetadataTable.BUCKETS, 1));
            alerts.addAll(counts.alerts(MetadataTable.IDENTITY, 1));
            alerts.addAll(counts.alerts(MetadataTable.OBJECTS, objectPartitions));
            alerts.addAll(counts.alerts(MetadataTable.CHUNKS, chunkPartitions));
        } catch (MetadataUnavailableException e) {
            LOG.warn("could not read the alerts of all metadata partitions: {}", e.getMessage());
        }
        return alerts.stream().distinct().toList();
    }

    private List<Alert> brokerDiskAlerts() {
        try {
            return brokerDisks.read().stream().flatMap(disk -> disk.alert().stream()).toList();
        } catch (LogUnavailableException e) {
            LOG.debug("could not read the brokers' free disk space", e); // doctor reports why
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    private @Nullable LogRedundancy logReplicas() {
        try {
            return logReplicas.read();
        } catch (LogUnavailableException e) {
            LOG.debug("could not read the log's replicas", e); // doctor reports why
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private @Nullable RedundancySummary redundancy() {
        try {
            StateCounts.Counted<ChunkCount> counted = counts.chunks(chunkPartitions);
            return RedundancySummary.of(counted.counts(), counted.ageMs());
        } catch (MetadataUnavailableException e) {
            LOG.warn("could not count chunks: {}", e.getMessage());
            return null;
        }
    }

    private @Nullable StoredTotals stored() {
        try {
            List<ObjectCount> counted = counts.objects(objectPartitions).counts();
            return new StoredTotals(
                    counts.buckets(),
                    counted.stream().mapToLong(ObjectCount::objectCount).sum(),
                    counted.stream().mapToLong(ObjectCount::sizeBytes).sum());
        } catch (MetadataUnavailableException e) {
            LOG.warn("could not count objects: {}", e.getMessage());
            return null;
        }
    }

    private @Nullable PendingErasures pendingErasures(long nowMs) {
        try {
            return PendingErasures.of(
                    erasures.pending(objectPartitions, 1, false),
                    purges,
                    erasureDeadline.toMillis(),
                    nowMs);
        } catch (MetadataUnavailableException e) {
            LOG.warn("could not count the pending erasures: {}", e.getMessage());
            return null;
        }
    }
}
