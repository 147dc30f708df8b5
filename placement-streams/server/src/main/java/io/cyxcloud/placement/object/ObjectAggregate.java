package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.OnDemandPunctuator;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.FoldSettings;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.clock.core.SenderTime;
import io.cyxcloud.placement.object.core.ClaimDecider;
import io.cyxcloud.placement.object.core.ClaimDecider.Writer;
import io.cyxcloud.placement.object.core.LayoutDecider;
import io.cyxcloud.placement.object.core.NotificationDeriver;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.PurgeDecider;
import io.cyxcloud.placement.object.core.StreamLease;
import io.cyxcloud.placement.row.ProposalsRow;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.FoldContext;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.Output;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.core.Decision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.streams.processor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link ObjectDecider} and {@link ObjectFold} to the tables of one object partition. It
 * runs on log time; see {@link PartitionClock}. Confined to the task's thread.
 */
public final class ObjectAggregate implements Aggregate<ObjectReply> {
    private static final OutputTopic<ObjectEvent> EVENTS = new OutputTopic<>(Topics.OBJECT_EVENTS);
    private static final OutputTopic<StreamEvent> STREAM_EVENTS =
            new OutputTopic<>(Topics.STREAM_EVENTS);
    private static final OutputTopic<ObjectNotification> NOTIFICATIONS =
            new OutputTopic<>(Topics.NOTIFICATIONS);

    private static final String LATE_COPY = "the cluster, after a late copy";
    private static final Duration EXPIRY_PAUSE = Duration.ofMillis(500);

    /** With this many commands in a pause, they expire enough rows, and a tick would delay them. */
    private static final int BUSY_COMMANDS_MIN = 32;

    /** A command with the state that it was decided on, and the events derived from it. */
    private record Decided(
            ObjectCommand command,
            Writer writer,
            InputRecord at,
            PartitionClock clock,
            ObjectState before,
            List<ObjectEvent> events,
            ObjectReply reply,
            CommandEffects effects,
            boolean changesSettings) {
        /** Returns whether the command ends the leases of the copies in flight. */
        boolean isFence() {
            return changesSettings
                    || command instanceof TrimHistory
                    || command instanceof AdvancePurge;
        }
    }

    private final FoldContext context;
    private final FoldLimits limits;
    private final ObjectView view;
    private final RecordDecoder<ObjectCommand> commands;
    private final ObjectTables tables;
    private final HistoryTables history;
    private final PurgeTables purges;
    private final GrowthTables growth;
    private final CloneCommands clones;
    private final Restores restores;
    private final SentReferences references;
    private EmittedOffsets.@Nullable Origin lastNotified;
    private ClockTable clocks;
    private RevokedLeases revoked;
    private GarbageLimits garbage;
    private Cancellable ticks;
    private long lastWatermarkMs;
    private long idleSinceMs;
    private final OnDemandPunctuator expiry;
    private int commandsInPause;

    public ObjectAggregate(FoldContext context, FoldLimits limits, ObjectView view) {
        this.context = context;
        this.limits = limits;
        this.view = view;
        this.commands = RecordDecoder.strict(Topics.OBJECT_COMMANDS, limits::initialPartitionCount);
        this.tables = new ObjectTables(context.rows());
        this.history = tables.versions().history();
        this.growth = view.growth();
        this.purges = new PurgeTables(context.rows());
        this.clones = new CloneCommands(context.rows(), tables);
        this.restores = new Restores(tables.versions(), tables.clones());
        this.clocks = new ClockTable(context.rows(), view.open());
        this.revoked = new RevokedLeases(context.rows());
        this.references = new SentReferences(context.rows(), limits.chunkPartitionCount());
        this.garbage = garbageOf(history.proposals());
        this.ticks = scheduleTicks();
        this.expiry = context.punctuator(EXPIRY_PAUSE, _ -> continueExpiry());
        if (view.open().applied() >= 0) {
            // The resulting watermark lets the chunk partitions verify their references.
            limits.sendIdleTick().accept(context.partition());
        }
    }

    @Override
    public List<Input<?, ObjectReply>> inputs() {
        return List.of(new Input<>(commands, this::admit));
    }

    @Override
    public List<OpenPartition<ObjectReply>> progress() {
        return List.of(view.open());
    }

    @Override
    public ObjectReply undecodableReply() {
        return new ObjectRejected(Rejection.INVALID_ARGUMENT, "the command cannot be decoded");
    }

    /** Only the commands that reach {@code decide} advance the clock or emit records. */
    private Change<ObjectReply> admit(ObjectCommand sent, InputRecord at) {
        growth.beginCommand(at.offset());
        boolean isPaused = !growth.layout().phase().isWritable();
        if (at.isOutdated()) {
            var reply = new ObjectRejected(Rejection.LOG_RECOVERED, "");
            Runnable store = isPaused ? () -> {} : () -> purgeAgain(sent, at);
            return new Change<>(sent.commandId(), reply, store, List::of);
        }
        return switch (sent) {
            case AdvanceGrowth step when isPaused && allowsWrites(step, at.offset()) ->
                    new Change<>(
                            null, null, () -> open(step, at), List::of, () -> decide(step, at));
            case AdvanceGrowth step ->
                    accept(step, () -> growth.advance(step, at.offset(), at.timestampMs()));
            case AdoptRows page when isPaused -> accept(page, () -> growth.adopt(page));
            case AdoptRows late -> accept(late, () -> purgeAgain(late, at));
            case ProposeSettings proposal when isPaused ->
                    accept(proposal, () -> growth.defer(proposal));
            case ObjectCommand _ when isPaused ->
                    reject(sent, Rejection.WRITES_PAUSED, "the partition count is growing");
            case ForKey write when !growth.owns(write.bucket(), write.key()) ->
                    reject(sent, Rejection.WRONG_PARTITION, "another partition owns the key");
            case ForKey _ when growth.delaysWrites(at.timestampMs()) ->
                    reject(sent, Rejection.WRITES_PAUSED, "the new partitions are catching up");
            default -> decide(sent, at);
        };
    }

    private static Change<ObjectReply> accept(ObjectCommand command, Runnable store) {
        return new Change<>(command.commandId(), new ObjectAccepted(), store, List::of);
    }

    private static Change<ObjectReply> reject(
            ObjectCommand command, Rejection reason, String detail) {
        return new Change<>(
                command.commandId(), new ObjectRejected(reason, detail), () -> {}, List::of);
    }

    /** Reloads all that this task caches, because a child's rows arrived after the task began. */
    private void open(AdvanceGrowth step, InputRecord at) {
        growth.advance(step, at.offset(), at.timestampMs());
        history.reload();
        revoked = new RevokedLeases(context.rows());
        clocks = new ClockTable(context.rows(), view.open());
        garbage = garbageOf(history.proposals());
        ticks.cancel();
        ticks = scheduleTicks();
    }

    /** An ignored command stays in the log, and may hold the data of a purged object. */
    private void purgeAgain(ObjectCommand late, InputRecord at) {
        var now = new CommandTimestamp(clocks.current().timeMs(), at.offset());
        if (late instanceof AdoptRows page) {
            growth.purgedIn(page, history)
                    .ifPresent(name ->
                            purges.add(name.bucket().visible(), name.key(), LATE_COPY, now));
        } else if (late instanceof ForKey write
                && PurgeDecider.mayRepeatPurged(
                        write, history.purgedMs(write.bucket(), write.key()))) {
            purges.add(write.bucket(), write.key(), LATE_COPY, now);
        }
    }

    private Change<ObjectReply> decide(ObjectCommand sent, InputRecord record) {
        idleSinceMs = context.wallClockMs();
        PartitionClock clock = clocks.current().apply(sent, record.timestampMs());
        // Derived records must not carry a timestamp that log time has not accepted.
        InputRecord at = clock.isJumpUnconfirmed() ? record.withTimestamp(clock.timeMs()) : record;
        var effects =
                new CommandEffects(
                        tables,
                        at.partition(),
                        growth.layout().offsetBase(),
                        new CommandTimestamp(
                                clock.historyMs(),
                                at.offset(),
                                clock.timeMs(),
                                record.timestampMs()));
        return sent instanceof ForKey forKey && clones.mustInherit(forKey)
                ? new Change<>(
                        null,
                        null,
                        () -> clones.inherit(forKey, effects),
                        List::of,
                        () -> decide(sent, at, clock, effects))
                : decide(sent, at, clock, effects);
    }

    private Change<ObjectReply> decide(
            ObjectCommand sent, InputRecord at, PartitionClock clock, CommandEffects effects) {
        ObjectCommand command =
                restores.resolve(SenderTime.correct(sent, clock.expiryMs()), clock.expiryMs());
        ObjectState loaded = tables.load(command);
        Decision<ObjectEvent, ObjectReply> decision =
                guard(
                        restores.complete(sent, loaded, clones.decide(loaded, command, clock)),
                        sent instanceof RestoreFromSnapshot ? sent : command,
                        clock);
        Writer writer = tables.claims().writerOf(sent);
        if (writer != Writer.OTHER && sent instanceof ForKey write) {
            decision =
                    ClaimDecider.amend(
                            decision, loaded, write, writer, tables.claims().isClaimed(write));
        }
        List<ObjectEvent> events = decision.events();
        ObjectState before = tables.withRemovedAnnotations(command, loaded, events);

        // The step that opens a partition sets its count, and applies deferred proposals.
        boolean changesSettings =
                command instanceof AdvanceGrowth
                        || (command instanceof ProposeSettings proposal
                                && !garbageOf(history.proposals().apply(proposal)).equals(garbage));
        Decided decided =
                new Decided(
                        command,
                        writer,
                        at,
                        clock,
                        before,
                        events,
                        decision.reply(),
                        effects,
                        changesSettings);
        return new Change<>(
                sent.commandId(), decision.reply(), () -> store(decided), () -> outputs(decided));
    }

    /**
     * Rejects data whose lease has ended. The current window cuts short a lease that was granted
     * under a longer one.
     */
    private Decision<ObjectEvent, ObjectReply> guard(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectCommand command,
            PartitionClock clock) {
        long leaseMs = clock.leaseMs(command);
        long fenceMs =
                Math.max(
                        history.copyFenceMs() - clock.row().shiftMs(),
                        clock.timeMs() - CopyLease.durationMs(garbage.historyWindowMs()));
        long keptMs =
                Math.min(garbage.historyWindowMs(), clock.historyMs() - history.trimmedBeforeMs());
        Decision<ObjectEvent, ObjectReply> guarded =
                StreamLease.guardRestore(
                        StreamLease.guard(decision, command, leaseMs, revoked::contains),
                        command,
                        leaseMs - keptMs);
        return StreamLease.guardCopy(
                StreamLease.guardRestoredPack(guarded, command, clock.timeMs(), fenceMs),
                command,
                fenceMs);
    }

    private void store(Decided decided) {
        ObjectCommand command = decided.command();
        CommandEffects effects = decided.effects();
        long historyMs = decided.clock().historyMs();
        clones.apply(command, decided.before(), decided.events(), effects);
        view.futureExpirations().add(LifecycleIndex.expirationsMax(command, decided.before()));
        storeForPurges(decided, effects.at());
        tables.claims().store(command, decided.writer(), decided.reply(), effects.at());
        references.add(effects.streamEvents());
        // Write the time before the rows that depend on it. Readers use the opposite order.
        clocks.store(decided.clock());
        if (command instanceof ProposeSettings proposal) {
            storeSettings(history.proposals().apply(proposal), historyMs);
        }
        if (command instanceof AdvanceGrowth) {
            storeSettings(growth.takeDeferred(history.proposals()), historyMs);
        }
        if (command instanceof TrimHistory trim) {
            history.trim(historyMs - trim.keepMs());
        }
        if (decided.isFence()) {
            history.fenceCopies(historyMs);
        }
        history.expire(
                historyMs - garbage.historyWindowMs(),
                command instanceof IdleTick || decided.isFence()
                        ? HistoryTables.EXPIRED_PER_TICK_MAX
                        : HistoryTables.EXPIRED_PER_COMMAND_MAX);
        if (history.isExpiryBehind()) {
            commandsInPause++;
            expiry.wake();
        }
    }

    /**
     * Appends a tick while expired rows are left, because only commands may drop them. That tick
     * schedules the next. Returns whether to look again without one.
     */
    private boolean continueExpiry() {
        boolean isBusy = commandsInPause >= BUSY_COMMANDS_MIN;
        commandsInPause = 0;
        if (!isBusy && history.isExpiryBehind()) {
            limits.sendIdleTick().accept(context.partition());
        }
        return isBusy;
    }

    private void storeSettings(ProposalsRow proposals, long historyMs) {
        GarbageLimits before = garbage;
        garbage = garbageOf(proposals);
        if (garbage.historyWindowMs() > before.historyWindowMs()) {
            // The chunk partitions may have deleted everything that has left the shorter window.
            history.trim(historyMs - before.historyWindowMs());
        }
        history.store(proposals);
        if (garbage.watermarkIntervalMs() != before.watermarkIntervalMs()) {
            ticks.cancel();
            ticks = scheduleTicks();
        }
    }

    private GarbageLimits garbageOf(ProposalsRow proposals) {
        return proposals.settings().map(GarbageLimits::of).orElse(limits.garbage());
    }

    private Cancellable scheduleTicks() {
        return context.schedule(
                Duration.ofMillis(garbage.watermarkIntervalMs()), this::sendTickWhenIdle);
    }

    private void storeForPurges(Decided decided, CommandTimestamp at) {
        // The purge of a sweep is not part of its decision.
        boolean mayBeSweep = decided.command() instanceof ChangeClone;
        for (ObjectEvent event : mayBeSweep ? decided.effects().events() : decided.events()) {
            if (event instanceof ObjectPurged purged && !purged.bucket().equals(SystemBucket.ID)) {
                purges.add(purged.bucket(), purged.key(), purged.requestedBy(), at);
                tables.claims().forgetBaseline(purged);
            }
        }
        // A rejected command stays in the log, which the pass of its purge may have replaced.
        if (decided.reply() instanceof ObjectRejected
                && decided.command() instanceof ForKey write
                && PurgeDecider.mayRepeatPurged(write, decided.before().history().purgedMs())) {
            purges.add(write.bucket(), write.key(), LATE_COPY, at);
        }
        if (decided.command() instanceof AdvancePurge purge) {
            purges.complete(purge.purgedOffset());
            revoked.add(purge.revoked(), at.timeMs());
        }
    }

    /** Trims and watermarks come last, so that chunk partitions first see the events they cover. */
    private List<Output> outputs(Decided decided) {
        List<Output> outputs =
                new ArrayList<>(streamEvents(decided.effects().streamEvents(), decided.at()));
        outputs.addAll(
                EVENTS.events(
                        decided.effects().events(),
                        decided.at(),
                        eventPartition(),
                        decided.effects().listenerHeaders()));
        if (decided.command() instanceof ForKey command) {
            outputs.addAll(notifications(command, decided));
        }
        long timeMs = decided.clock().timeMs();
        if (decided.isFence()) {
            // Its checksum lets the chunk partitions detect a lost reference before they delete.
            lastWatermarkMs = 0;
        }
        outputs.addAll(watermarks(timeMs, decided.at()));
        if (decided.command() instanceof TrimHistory || decided.changesSettings()) {
            outputs.addAll(trims(decided, 0));
        }
        if (decided.command() instanceof AdvancePurge purge) {
            outputs.addAll(trims(decided, Math.min(purge.backedUpMs(), timeMs)));
        }
        return outputs;
    }

    private static List<Output> streamEvents(List<StreamEvent> events, InputRecord at) {
        List<Output> outputs = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof StreamEvent.ForStream event) {
                SinkKey key = new SinkKey(SinkKey.BY_KEY, RecordKeys.ofStream(event.stream()));
                outputs.add(STREAM_EVENTS.record(key, event, at.timestampMs(), at.eventId(i)));
            }
        }
        return outputs;
    }

    /**
     * Returns the notifications that were not emitted before. A reconciliation derives all events
     * again, but must not repeat old notifications.
     */
    private List<Output> notifications(ForKey command, Decided decided) {
        InputRecord at = decided.at();
        List<ObjectNotification> notifications =
                NotificationDeriver.derive(
                        decided.before(),
                        command,
                        decided.events(),
                        growth.layout().offsetBase() + at.offset(),
                        decided.clock().timeMs());
        if (notifications.isEmpty()) {
            return List.of();
        }
        if (lastNotified == null) {
            lastNotified =
                    limits.emittedOffsets()
                            .origin(Topics.NOTIFICATIONS, at.partition(), at.timestampMs());
        }
        return lastNotified.covers(at.offset(), at.timestampMs())
                ? List.of()
                : NOTIFICATIONS.events(notifications, at, eventPartition(), Map.of());
    }

    private boolean allowsWrites(AdvanceGrowth step, long offset) {
        LayoutRow next = LayoutDecider.advance(growth.layout(), step, offset);
        return next != null && next.phase().isWritable();
    }

    /** The event topics do not grow, so that the events of a key stay in order. */
    private int eventPartition() {
        return context.partition() % limits.initialPartitionCount();
    }

    /** Chunk partitions grow with object partitions, which the producer may not have noticed. */
    private int chunkPartitionCount() {
        int count = growth.layout().count();
        return Math.max(
                limits.chunkPartitionCount(), count > limits.initialPartitionCount() ? count : 0);
    }

    private List<Output> trims(Decided decided, long backedUpMs) {
        InputRecord at = decided.at();
        long beforeMs = history.trimmedBeforeMs() - decided.clock().row().shiftMs();
        byte[] key = RecordKeys.ofText("trimmed-" + at.partition());
        var trim =
                new HistoryTrimmed(
                        at.partition(),
                        at.offset(),
                        beforeMs,
                        backedUpMs,
                        growth.layout().count(),
                        decided.clock().timeMs());
        return IntStream.range(0, chunkPartitionCount())
                .mapToObj(to -> new SinkKey(to, key))
                .map(to -> STREAM_EVENTS.record(to, trim, at.timestampMs(), at.eventId(0)))
                .toList();
    }

    /** Returns this partition's watermark for each chunk partition, if a broadcast is due. */
    private List<Output> watermarks(long timeMs, InputRecord at) {
        if (Math.abs(timeMs - lastWatermarkMs) < garbage.watermarkIntervalMs()) {
            return List.of();
        }
        lastWatermarkMs = timeMs;
        FoldSettings settings = history.proposals().settings().orElse(null);
        byte[] key = RecordKeys.ofText("folded-" + at.partition());
        List<Output> outputs = new ArrayList<>();
        for (int to = 0; to < chunkPartitionCount(); to++) {
            var watermark =
                    new ObjectWatermark(
                            at.partition(),
                            growth.layout().count(),
                            timeMs,
                            at.offset(),
                            references.checksum(to),
                            settings);
            outputs.add(STREAM_EVENTS.record(new SinkKey(to, key), watermark, at.timestampMs()));
        }
        return List.copyOf(outputs);
    }

    /**
     * Appends an idle tick. Log time advances only with commands and would otherwise stand still.
     */
    private void sendTickWhenIdle(long nowMs) {
        if (nowMs - idleSinceMs >= garbage.watermarkIntervalMs()) {
            idleSinceMs = nowMs;
            limits.sendIdleTick().accept(context.partition());
        }
    }
}
