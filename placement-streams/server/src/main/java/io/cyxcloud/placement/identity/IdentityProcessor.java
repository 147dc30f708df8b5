package io.cyxcloud.placement.identity;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.identity.core.EntityDecider;
import io.cyxcloud.placement.identity.core.IdentityDecider;
import io.cyxcloud.placement.runtime.EmittedCommands;
import io.cyxcloud.placement.runtime.EmittedOffsets;
import io.cyxcloud.placement.runtime.InputRecords;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;

import java.util.Optional;

/**
 * Processes identity commands: loads the state, decides, folds and stores the events, forwards
 * them, and publishes the reply.
 */
public final class IdentityProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    private static final RecordDecoder<IdentityCommand> COMMAND =
            RecordDecoder.strict(Topics.IDENTITY_COMMANDS);
    private static final AvroCodec<IdentityEvent> EVENT = AvroCodec.strict(IdentityEvent.class);

    private final ServedPartitions served;
    private final EmittedOffsets emittedOffsets;
    private ProcessorContext<SinkKey, byte[]> context;
    private Rows rows;
    private IdentityTables tables;
    private IdentityView view;
    private EmittedCommands emitted;

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    IdentityProcessor(ServedPartitions served, EmittedOffsets emittedOffsets) {
        this.served = served;
        this.emittedOffsets = emittedOffsets;
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store =
                taskContext.getStateStore(PlacementTopology.IDENTITY_STORE);
        context = taskContext;
        rows = new Rows(store);
        tables = new IdentityTables(rows);
        emitted =
                new EmittedCommands(
                        rows, () -> emittedOffsets.sourceOffset(Topics.IDENTITY_EVENTS, 0));
        view = served.openIdentity(taskContext.taskId().partition(), rows);
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        if (at.offset() <= view.open().applied()) {
            return;
        }
        boolean shouldEmit = !emitted.isAlreadyEmitted(at.offset());
        Optional<IdentityCommand> command = InputRecords.decode(COMMAND, record, at);
        IdentityReply reply =
                command.isPresent() ? apply(command.get(), record, at, shouldEmit) : skip(at);
        view.open()
                .publish(at.offset(), command.map(IdentityCommand::commandId).orElse(null), reply);
    }

    @Override
    public void close() {
        served.close(view);
    }

    private IdentityReply apply(
            IdentityCommand command,
            Record<byte[], byte[]> record,
            RecordMetadata at,
            boolean shouldEmit) {
        Decision<IdentityEvent, IdentityReply> decision =
                switch (command) {
                    case IdentityCommand.ForUser typed ->
                            IdentityDecider.decide(tables.load(typed), typed);
                    case IdentityCommand.ForEntity typed ->
                            EntityDecider.decide(tables.load(typed), typed);
                };
        view.open()
                .write(() -> {
                    decision.events().forEach(tables::store);
                    tables.recordDecision(at.offset(), command.commandId(), decision.reply());
                    rows.putPosition(0, at.offset());
                });
        if (shouldEmit) {
            SinkKey.records(EVENT, decision.events(), record, at).forEach(context::forward);
        }
        return decision.reply();
    }

    private IdentityReply skip(RecordMetadata at) {
        view.open().write(() -> rows.putPosition(0, at.offset()));
        return new IdentityRejected(
                IdentityRejection.INVALID_INPUT, "the command cannot be decoded");
    }
}
