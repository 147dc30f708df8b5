package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.query.ObjectReply.ObjectRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.clock.core.SenderTime;
import io.cyxcloud.placement.object.core.NotificationDeriver;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.StreamLease;
import io.cyxcloud.placement.object.core.StreamReferences;
import io.cyxcloud.placement.runtime.EmittedCommands;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.InputRecords;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Processes the object commands of one partition: loads the state, decides, folds and stores the
 * events, forwards them, and publishes the reply. It runs on log time; see {@link PartitionClock}.
 */
public final class ObjectProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    private static final AvroCodec<ObjectEvent> EVENT = AvroCodec.strict(ObjectEvent.class);

    private static final AvroCodec<StreamEvent> STREAM = AvroCodec.strict(StreamEvent.class);
    private static final AvroCodec<ObjectNotification> NOTIFICATION =
            AvroCodec.strict(ObjectNotification.class);

    private final ServedPartitions served;
    private final FoldLimits limits;
    private final boolean emitsDerived;
    private final RecordDecoder<ObjectCommand> commands;
    private ProcessorContext<SinkKey, byte[]> context;
    private Rows rows;
    private ObjectTables tables;
    private ObjectView view;
    private EmittedCommands emitted;
    private ClockTable clocks;
    private PartitionClock clock;
    private SentReferences references;
    private EmittedOffsets.@Nullable Origin lastNotified;
    private long lastWatermarkMs;
    private long idleSinceMs;

    public ObjectProcessor(ServedPartitions served, FoldLimits limits) {
        this(served, limits, true);
    }

    /**
     * Creates a processor.
     *
     * @param emitsDerived whether to forward derived records; false in a replay, where they are
     *     already in the log
     */
    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    ObjectProcessor(ServedPartitions served, FoldLimits limits, boolean emitsDerived) {
        this.served = served;
        this.limits = limits;
        this.emitsDerived = emitsDerived;
        this.commands = RecordDecoder.strict(Topics.OBJECT_COMMANDS, limits::objectPartitionCount);
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store =
                taskContext.getStateStore(PlacementTopology.OBJECT_STORE);
        context = taskContext;
        rows = new Rows(store);
        tables = new ObjectTables(rows);
        clock = ClockTable.read(rows);
        int partition = taskContext.taskId().partition();
        emitted =
                new EmittedCommands(
                        rows,
                        () ->
                                limits.emittedOffsets()
                                        .sourceOffset(Topics.OBJECT_EVENTS, partition));
        references = new SentReferences(rows, limits.chunkPartitionCount());
        lastNotified = null;
        view = served.openObjects(partition, rows, limits.garbage().horizonMs());
        clocks = new ClockTable(rows, view.open());
        var _ =
                taskContext.schedule(
                        Duration.ofMillis(limits.garbage().watermarkIntervalMs()),
                        PunctuationType.WALL_CLOCK_TIME,
                        this::sendTickWhenIdle);
        lastWatermarkMs = 0;
        if (emitsDerived && view.open().applied() >= 0) {
            limits.sendIdleTick()
                    .accept(
                            partition); // The resulting watermark lets the chunk partitions verify
                                        // their references.
        }
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        if (at.offset() <= view.open().applied()) {
            return;
        }
        idleSinceMs = context.currentSystemTimeMs();
        boolean shouldEmit = emitsDerived && !emitted.isAlreadyEmitted(at.offset());
        Optional<ObjectCommand> command = InputRecords.decode(commands, record, at);
        command.ifPresent(valid -> clock = clock.apply(valid, record.timestamp()));
        // Derived records must not carry a timestamp that log time has not accepted.
        Record<byte[], byte[]> stamped =
                clock.isJumpUnconfirmed() ? record.withTimestamp(clock.timeMs()) : record;
        ObjectReply reply =
                command.isPresent()
                        ? apply(
                                SenderTime.correct(command.get(), clock.expiryMs()),
                                stamped,
                                at,
                                shouldEmit)
                        : skip(at);
        CommandId id = command.map(ObjectCommand::commandId).orElse(null);
        view.open()
                .publish(
                        at.offset(),
                        id,
                        emitsDerived
                                ? reply
                                : null); // A replay has no clients, so it stores no replies.
        if (shouldEmit && command.isPresent()) {
            broadcastWatermark(at, stamped.timestamp());
        }
    }

    @Override
    public void close() {
        served.close(view);
    }

    private ObjectReply apply(
            ObjectCommand command,
            Record<byte[], byte[]> record,
            RecordMetadata at,
            boolean shouldEmit) {
        long historyMs = clock.historyMs();
        long leaseMs = clock.leaseMs(command);
        ObjectState before = tables.load(command);
        HistoryTables history = tables.versions().history();
        Decision<ObjectEvent, ObjectReply> decision =
                StreamLease.guardRestore(
                        StreamLease.guard(
                                ObjectDecider.decide(before, command, clock.expiryMs()),
                                command,
                                leaseMs),
                        command,
                        history.trimmedBeforeMs() - historyMs + leaseMs);
        List<StreamEvent> streams = deriveStreams(before, decision.events(), command, at);
        if (shouldEmit) {
            emitStreamEvents(streams, record, at);
        }
        ObjectState after = ObjectFold.apply(before, decision.events());
        view.open()
                .write(() -> {
                    tables.store(
                            command, before, after, new CommandTimestamp(historyMs, at.offset()));
                    references.add(streams);
                    // Write the time before the rows that depend on it. Readers use the opposite
                    // order.
                    rows.putPosition(0, at.offset(), historyMs);
                    clocks.store(clock);
                    if (command instanceof TrimHistory trim) {
                        history.trim(historyMs - trim.keepMs());
                    }
                    history.purge(
                            historyMs - limits.garbage().horizonMs(),
                            command instanceof IdleTick || command instanceof TrimHistory
                                    ? HistoryTables.PURGED_PER_TICK_MAX
                                    : HistoryTables.PURGED_PER_COMMAND_MAX);
                });
        if (shouldEmit) {
            emit(EVENT, decision.events(), record, at, PlacementTopology.OBJECT_EVENT_SINK);
            if (command instanceof ForKey forKey) {
                notifyOnce(
                        NotificationDeriver.derive(
                                before, forKey, decision.events(), at.offset(), clock.timeMs()),
                        record,
                        at);
            }
        }
        if (shouldEmit && command instanceof TrimHistory) {
            broadcastTrim(history.trimmedBeforeMs() - clock.row().shiftMs(), record, at);
        }
        return decision.reply();
    }

    /**
     * Broadcasts a history trim. It is emitted after the releases that it covers, so chunk
     * partitions fold those first.
     */
    private void broadcastTrim(long beforeMs, Record<byte[], byte[]> record, RecordMetadata at) {
        context.forward(
                new Record<>(
                        new SinkKey(SinkKey.ALL, RecordKeys.ofText("trimmed-" + at.partition())),
                        STREAM.encode(new HistoryTrimmed(at.partition(), at.offset(), beforeMs)),
                        record.timestamp(),
                        SinkKey.eventId(at.topic(), at.partition(), at.offset(), 0)),
                PlacementTopology.STREAM_EVENT_SINK);
    }

    private <E> void emit(
            AvroCodec<E> codec,
            List<E> events,
            Record<byte[], byte[]> record,
            RecordMetadata at,
            String sink) {
        SinkKey.records(codec, events, record, at).forEach(event -> context.forward(event, sink));
    }

    private ObjectReply skip(RecordMetadata at) {
        view.open().write(() -> rows.putPosition(0, at.offset(), clock.historyMs()));
        return new ObjectRejected(Rejection.INVALID_ARGUMENT, "the command cannot be decoded");
    }

    /**
     * Emits notifications unless they were emitted before. A reconciliation derives all events
     * again, but must not repeat old notifications.
     */
    private void notifyOnce(
            List<ObjectNotification> notifications,
            Record<byte[], byte[]> record,
            RecordMetadata at) {
        if (notifications.isEmpty()) {
            return;
        }
        if (lastNotified == null) {
            lastNotified = limits.emittedOffsets().origin(Topics.NOTIFICATIONS, at.partition());
        }
        if (!lastNotified.covers(at.offset(), record.timestamp())) {
            emit(NOTIFICATION, notifications, record, at, PlacementTopology.NOTIFICATION_SINK);
        }
    }

    /**
     * Derives the stream events. Call it before the command's rows are stored, because completing
     * an upload removes its parts.
     */
    private List<StreamEvent> deriveStreams(
            ObjectState before,
            List<ObjectEvent> events,
            ObjectCommand command,
            RecordMetadata at) {
        List<UploadPart> parts =
                StreamReferences.needsParts(events) ? tables.allParts(command) : List.of();
        return StreamReferences.derive(
                before,
                events,
                parts,
                new StreamReferences.CommandPosition(at.partition(), at.offset(), clock.timeMs()));
    }

    private void emitStreamEvents(
            List<StreamEvent> streams, Record<byte[], byte[]> record, RecordMetadata at) {
        for (int i = 0; i < streams.size(); i++) {
            if (streams.get(i) instanceof StreamEvent.ForStream event) {
                context.forward(
                        new Record<>(
                                new SinkKey(SinkKey.BY_KEY, RecordKeys.ofStream(event.stream())),
                                STREAM.encode(event),
                                record.timestamp(),
                                SinkKey.eventId(at.topic(), at.partition(), at.offset(), i)),
                        PlacementTopology.STREAM_EVENT_SINK);
            }
        }
    }

    /**
     * Broadcasts this partition's watermark. It is emitted after the events that it covers, so
     * chunk partitions see those first.
     */
    private void broadcastWatermark(RecordMetadata at, long recordMs) {
        long timeMs = clock.timeMs();
        if (Math.abs(timeMs - lastWatermarkMs) < limits.garbage().watermarkIntervalMs()) {
            return;
        }
        lastWatermarkMs = timeMs;
        byte[] key = RecordKeys.ofText("folded-" + at.partition());
        for (int to = 0; to < limits.chunkPartitionCount(); to++) {
            var watermark =
                    new ObjectWatermark(
                            at.partition(),
                            limits.objectPartitionCount(),
                            timeMs,
                            at.offset(),
                            references.checksum(to));
            context.forward(
                    new Record<>(new SinkKey(to, key), STREAM.encode(watermark), recordMs),
                    PlacementTopology.STREAM_EVENT_SINK);
        }
    }

    /**
     * Appends an idle tick. Log time advances only with commands and would otherwise stand still.
     */
    private void sendTickWhenIdle(long nowMs) {
        long intervalMs = limits.garbage().watermarkIntervalMs();
        if (nowMs - idleSinceMs >= intervalMs) {
            idleSinceMs = nowMs;
            limits.sendIdleTick().accept(context.taskId().partition());
        }
    }
}
