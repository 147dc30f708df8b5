package io.cyxcloud.placement.membership;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.NodesDown;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.MembershipCommand;
import io.cyxcloud.events.node.MembershipCommand.AdminCommand;
import io.cyxcloud.events.node.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.node.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.AdminCommandDecided;
import io.cyxcloud.events.state.AdminCommandOutcome;
import io.cyxcloud.events.state.AdminOutcomesRow;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.InputRecords;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.placement.topology.PlacementTopology;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Turns heartbeats, admin commands and timeouts into node events and cluster maps, and broadcasts
 * the down and draining nodes to every chunk partition. The task uses its own wall clock; the
 * resulting decisions enter the log as facts. The store holds the cluster map and the responses to
 * recent admin commands.
 */
public final class MembershipProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    static final Duration TICK = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(MembershipProcessor.class);
    private static final RecordDecoder<Heartbeat> HEARTBEAT =
            RecordDecoder.lenient(Topics.HEARTBEATS);
    private static final RecordDecoder<MembershipCommand> COMMAND =
            RecordDecoder.strict(Topics.MEMBERSHIP_COMMANDS);
    private static final AvroCodec<AdminOutcomesRow> ORDERS =
            AvroCodec.strict(AdminOutcomesRow.class);
    private static final AvroCodec<NodeEvent> EVENT = AvroCodec.strict(NodeEvent.class);
    private static final AvroCodec<ClusterMap> MAP = AvroCodec.strict(ClusterMap.class);
    private static final AvroCodec<StreamEvent> STREAM = AvroCodec.strict(StreamEvent.class);

    /**
     * An unchanged NodesDown is republished at this interval, so that a chunk partition that missed
     * it eventually recovers.
     */
    private static final long NODES_DOWN_REPUBLISH_MS = 600_000;

    private static final byte[] MAP_KEY = RecordKeys.ofText("map");

    private final FoldLimits limits;
    private ProcessorContext<SinkKey, byte[]> context;
    private Rows rows;
    private MembershipDecider membership;
    private int previousDeferredFailures;
    private @Nullable NodesDown lastNodesDown;

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    MembershipProcessor(FoldLimits limits) {
        this.limits = limits;
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store =
                taskContext.getStateStore(PlacementTopology.NODE_STORE);
        lastNodesDown =
                null; // The same instance is reinitialized after its last transaction was aborted.
        previousDeferredFailures = 0;
        context = taskContext;
        rows = new Rows(store);
        ClusterMap map = rows.find(MAP, StoreKeys.clusterMap());
        membership =
                new MembershipDecider(
                        map == null ? limits.emittedOffsets().clusterMap() : map,
                        limits.membership(),
                        limits.chunkPartitionCount());
        var _ = taskContext.schedule(TICK, PunctuationType.WALL_CLOCK_TIME, this::tick);
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        long nowMs = context.currentSystemTimeMs();
        if (at.topic().equals(Topics.HEARTBEATS.name())) {
            InputRecords.decode(HEARTBEAT, record, at)
                    .ifPresent(
                            heartbeat -> publish(membership.onHeartbeat(heartbeat, nowMs), nowMs));
        } else {
            InputRecords.decode(COMMAND, record, at).ifPresent(command -> handle(command, nowMs));
        }
    }

    private void handle(MembershipCommand command, long nowMs) {
        switch (command) {
            case ReportDrainProgress report -> membership.onReport(report, nowMs);
            case ReportUnreachable report -> membership.onReport(report, nowMs);
            case AdminCommand adminCommand -> handleAdminCommand(adminCommand, nowMs);
        }
    }

    /**
     * Decides an admin command and emits its response. A retry gets the original response and
     * changes nothing.
     */
    private void handleAdminCommand(AdminCommand adminCommand, long nowMs) {
        AdminOutcomesRow row = rows.find(ORDERS, StoreKeys.adminResponses());
        AdminOutcomesRow before = row == null ? AdminOutcomesRow.NONE : row;
        Optional<AdminCommandOutcome> known =
                before.outcomes().stream()
                        .filter(response -> response.commandId().equals(adminCommand.commandId()))
                        .findFirst();
        String rejection;
        if (known.isPresent()) {
            rejection = known.get().rejection();
        } else {
            Decision<NodeEvent, String> decision = membership.onAdminCommand(adminCommand, nowMs);
            publish(decision.events(), nowMs);
            rejection = decision.reply();
            rows.put(
                    ORDERS,
                    StoreKeys.adminResponses(),
                    before.with(new AdminCommandOutcome(adminCommand.commandId(), rejection)));
        }
        LOG.info("{}: {}", adminCommand, rejection.isEmpty() ? "accepted" : rejection);
        context.forward(
                new Record<>(
                        new SinkKey(0, RecordKeys.ofText(adminCommand.node().value())),
                        EVENT.encode(
                                new AdminCommandDecided(
                                        adminCommand.node(),
                                        adminCommand.commandId(),
                                        rejection,
                                        nowMs)),
                        nowMs,
                        SinkKey.eventId("order/" + adminCommand.commandId().value())),
                PlacementTopology.NODE_EVENT_SINK);
    }

    private void tick(long nowMs) {
        publish(membership.tick(nowMs), nowMs);
        broadcastNodesDown(nowMs);
        int deferredFailures = membership.deferredFailureCount();
        if (deferredFailures > 0 && deferredFailures != previousDeferredFailures) {
            LOG.warn(
                    "{} of {} nodes stopped sending heartbeats at the same time; not marking them"
                        + " failed, because a network problem is more likely",
                    deferredFailures,
                    membership.map().nodes().size());
        }
        previousDeferredFailures = deferredFailures;
    }

    /**
     * Emits node events and the resulting cluster map. An event's id is the epoch that it produced.
     */
    private void publish(List<NodeEvent> events, long nowMs) {
        if (events.isEmpty()) {
            return;
        }
        ClusterMap map = membership.map();
        long firstEpoch = map.epoch() - events.size() + 1;
        for (int i = 0; i < events.size(); i++) {
            NodeEvent event = events.get(i);
            LOG.info("epoch {}: {}", firstEpoch + i, event);
            forward(
                    PlacementTopology.NODE_EVENT_SINK,
                    RecordKeys.ofText(event.node().value()),
                    EVENT.encode(event),
                    firstEpoch + i,
                    nowMs);
        }
        rows.put(MAP, StoreKeys.clusterMap(), map);
        forward(PlacementTopology.CLUSTER_MAP_SINK, MAP_KEY, MAP.encode(map), map.epoch(), nowMs);
    }

    private void broadcastNodesDown(long nowMs) {
        ClusterMap map = membership.map();
        NodesDown current =
                new NodesDown(
                        map.epoch(),
                        ids(map, node -> !node.health().shardsAvailable()),
                        nowMs,
                        ids(map, NodeInfo::isDraining));
        NodesDown previous = lastNodesDown;
        boolean unchanged =
                previous != null
                        && current.nodes().equals(previous.nodes())
                        && current.draining().equals(previous.draining())
                        && nowMs - previous.atMs() < NODES_DOWN_REPUBLISH_MS;
        if (map.epoch() == 0 || unchanged) {
            return;
        }
        lastNodesDown = current;
        context.forward(
                new Record<>(
                        new SinkKey(SinkKey.ALL, RecordKeys.ofText("nodes-down")),
                        STREAM.encode(current),
                        nowMs,
                        SinkKey.eventId("nodes-down/" + map.epoch())),
                PlacementTopology.NODES_DOWN_SINK);
    }

    private static List<NodeId> ids(ClusterMap map, Predicate<NodeInfo> filter) {
        return map.nodes().stream().filter(filter).map(NodeInfo::id).toList();
    }

    private void forward(String sink, byte[] key, byte[] value, long epoch, long nowMs) {
        context.forward(
                new Record<>(
                        new SinkKey(0, key),
                        value,
                        nowMs,
                        SinkKey.eventId(Topics.CLUSTER_MAP.name(), 0, epoch, 0)),
                sink);
    }
}
