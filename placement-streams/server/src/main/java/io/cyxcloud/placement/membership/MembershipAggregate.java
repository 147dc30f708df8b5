package io.cyxcloud.placement.membership;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.DisksDown;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.AdminCommandDecided;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.disk.MembershipCommand.ReportUnreachable;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.row.AdminCommandOutcome;
import io.cyxcloud.placement.row.AdminOutcomesRow;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.placement.runtime.FoldContext;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.Output;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns heartbeats, admin commands and timeouts into disk events and cluster maps, and broadcasts
 * the disks' availability and locations to every chunk partition. Confined to the task's thread.
 *
 * <p>This aggregate is the cluster's failure detector, so it reads the wall clock and keeps
 * liveness in memory. Its decisions enter the log as facts. The store holds the latest cluster map
 * and the responses to recent admin commands.
 */
public final class MembershipAggregate implements Aggregate<Void> {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(MembershipAggregate.class);
    private static final RecordDecoder<Heartbeat> HEARTBEATS =
            RecordDecoder.lenient(Topics.HEARTBEATS);
    private static final RecordDecoder<MembershipCommand> COMMANDS =
            RecordDecoder.strict(Topics.MEMBERSHIP_COMMANDS);
    private static final AvroCodec<AdminOutcomesRow> OUTCOMES =
            AvroCodec.strict(AdminOutcomesRow.class);
    private static final AvroCodec<ClusterMap> MAP = AvroCodec.strict(ClusterMap.class);
    private static final OutputTopic<DiskEvent> EVENTS = new OutputTopic<>(Topics.DISK_EVENTS);
    private static final OutputTopic<ClusterMap> MAPS = new OutputTopic<>(Topics.CLUSTER_MAP);
    private static final OutputTopic<StreamEvent> STREAM_EVENTS =
            new OutputTopic<>(Topics.STREAM_EVENTS);

    /**
     * An unchanged DisksDown is republished at this interval, so that a chunk partition that missed
     * it eventually recovers.
     */
    private static final long DISKS_DOWN_REPUBLISH_MS = 600_000;

    private final FoldContext context;
    private final Rows rows;
    private final OpenPartition<Void> open;
    private final MembershipDecider membership;
    private final FoldLimits limits;
    private int chunkPartitionCount;
    private int previousDeferredFailures;
    private @Nullable DisksDown lastDisksDown;

    public MembershipAggregate(FoldContext context, FoldLimits limits) {
        this.context = context;
        this.limits = limits;
        this.rows = context.rows();
        this.open = new OpenPartition<>(context.partition(), -1, null);
        ClusterMap map = rows.find(MAP, StoreKeys.clusterMap());
        this.membership =
                new MembershipDecider(
                        map == null ? limits.emittedOffsets().clusterMap() : map,
                        limits.membership(),
                        limits.chunkPartitionCount(),
                        limits.listening());
        context.schedule(TICK, this::tick);
    }

    @Override
    public List<Input<?, Void>> inputs() {
        return List.of(
                new Input<>(HEARTBEATS, (heartbeat, _) -> decide(heartbeat, context.wallClockMs())),
                new Input<>(COMMANDS, (command, _) -> decide(command, context.wallClockMs())));
    }

    @Override
    public List<OpenPartition<Void>> progress() {
        return List.of(open);
    }

    private Change<Void> decide(Heartbeat heartbeat, long nowMs) {
        return change(membership.onHeartbeat(heartbeat, nowMs), nowMs);
    }

    private Change<Void> decide(MembershipCommand command, long nowMs) {
        switch (command) {
            case ReportDrainProgress report -> membership.onReport(report, nowMs);
            case ReportUnreachable report -> membership.onReport(report, nowMs);
            case AdminCommand adminCommand -> {
                return decideAdminCommand(adminCommand, nowMs);
            }
        }
        return Change.none(null);
    }

    /** A retry gets the original response and changes nothing. */
    private Change<Void> decideAdminCommand(AdminCommand command, long nowMs) {
        AdminOutcomesRow row = rows.find(OUTCOMES, StoreKeys.adminResponses());
        AdminOutcomesRow before = row == null ? AdminOutcomesRow.NONE : row;
        for (AdminCommandOutcome known : before.outcomes()) {
            if (known.commandId().equals(command.commandId())) {
                return new Change<>(
                        () -> {}, () -> List.of(response(command, known.rejection(), nowMs)));
            }
        }
        Decision<DiskEvent, String> decision = membership.onAdminCommand(command, nowMs);
        AdminOutcomesRow after =
                before.with(new AdminCommandOutcome(command.commandId(), decision.reply()));
        return new Change<>(
                () -> {
                    storeMap(decision.events());
                    rows.put(OUTCOMES, StoreKeys.adminResponses(), after);
                },
                () -> {
                    List<Output> outputs = outputs(decision.events(), nowMs);
                    outputs.add(response(command, decision.reply(), nowMs));
                    return outputs;
                });
    }

    private static Output response(AdminCommand command, String rejection, long nowMs) {
        LOG.info("{}: {}", command, rejection.isEmpty() ? "accepted" : rejection);
        return EVENTS.record(
                key(command.disk().value()),
                new AdminCommandDecided(command.disk(), command.commandId(), rejection, nowMs),
                nowMs,
                EventIds.of("admin-command/" + command.commandId().value()));
    }

    private void tick(long nowMs) {
        if (chunkPartitionCount < limits.chunkPartitionCount()) {
            chunkPartitionCount = limits.chunkPartitionCount();
            membership.onGrowth(chunkPartitionCount);
            lastDisksDown = null;
        }
        context.apply(change(membership.tick(nowMs), nowMs));
        context.apply(new Change<>(() -> {}, () -> disksDown(nowMs)));
        int deferredFailures = membership.deferredFailureCount();
        if (deferredFailures > 0 && deferredFailures != previousDeferredFailures) {
            LOG.warn(
                    "{} of {} disks stopped sending heartbeats at the same time; not marking them"
                            + " failed, because a network problem is more likely",
                    deferredFailures,
                    membership.map().disks().size());
        }
        previousDeferredFailures = deferredFailures;
    }

    private Change<Void> change(List<DiskEvent> events, long nowMs) {
        return new Change<>(() -> storeMap(events), () -> outputs(events, nowMs));
    }

    private void storeMap(List<DiskEvent> events) {
        if (!events.isEmpty()) {
            rows.put(MAP, StoreKeys.clusterMap(), membership.map());
        }
    }

    /**
     * Returns disk events and the resulting cluster map. An event's id is the epoch it produced.
     */
    private List<Output> outputs(List<DiskEvent> events, long nowMs) {
        ClusterMap map = membership.map();
        List<Output> outputs = new ArrayList<>();
        long epoch = map.epoch() - events.size();
        for (DiskEvent event : events) {
            epoch++;
            LOG.info("epoch {}: {}", epoch, event);
            outputs.add(EVENTS.record(key(event.disk().value()), event, nowMs, eventId(epoch)));
        }
        if (!events.isEmpty()) {
            outputs.add(MAPS.record(key("map"), map, nowMs, eventId(epoch)));
        }
        return outputs;
    }

    /** Returns the broadcast of the down and draining disks, if one is due. */
    private List<Output> disksDown(long nowMs) {
        ClusterMap map = membership.map();
        DisksDown current =
                new DisksDown(
                        map.epoch(),
                        ids(map, disk -> !disk.health().shardsAvailable()),
                        nowMs,
                        ids(map, DiskInfo::isDraining),
                        map.disks());
        DisksDown previous = lastDisksDown;
        boolean unchanged =
                previous != null
                        && current.disks().equals(previous.disks())
                        && current.draining().equals(previous.draining())
                        && DiskInfo.moved(previous.members(), current.members()).isEmpty()
                        && nowMs - previous.atMs() < DISKS_DOWN_REPUBLISH_MS;
        if (map.epoch() == 0 || unchanged) {
            return List.of();
        }
        lastDisksDown = current;
        return IntStream.range(0, chunkPartitionCount)
                .mapToObj(to ->
                        STREAM_EVENTS.record(
                                new SinkKey(to, RecordKeys.ofText("disks-down")),
                                current,
                                nowMs,
                                EventIds.of("disks-down/" + map.epoch())))
                .toList();
    }

    private static List<DiskId> ids(ClusterMap map, Predicate<DiskInfo> filter) {
        return map.disks().stream().filter(filter).map(DiskInfo::id).toList();
    }

    private static SinkKey key(String text) {
        return new SinkKey(0, RecordKeys.ofText(text));
    }

    private static Headers eventId(long epoch) {
        return EventIds.of(Topics.CLUSTER_MAP.name(), 0, epoch, 0);
    }
}
