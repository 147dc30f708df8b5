package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.BucketReply.BucketRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.bucket.core.BucketDecider;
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
 * Processes bucket commands: loads the state, decides, folds and stores the events, forwards them,
 * and publishes the reply.
 */
public final class BucketProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    private static final RecordDecoder<BucketCommand> COMMAND =
            RecordDecoder.strict(Topics.BUCKET_COMMANDS);
    private static final AvroCodec<BucketEvent> EVENT = AvroCodec.strict(BucketEvent.class);

    private final ServedPartitions served;
    private final EmittedOffsets emittedOffsets;
    private ProcessorContext<SinkKey, byte[]> context;
    private Rows rows;
    private BucketTables tables;
    private BucketView view;
    private EmittedCommands emitted;

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    BucketProcessor(ServedPartitions served, EmittedOffsets emittedOffsets) {
        this.served = served;
        this.emittedOffsets = emittedOffsets;
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store =
                taskContext.getStateStore(PlacementTopology.BUCKET_STORE);
        context = taskContext;
        rows = new Rows(store);
        tables = new BucketTables(rows);
        emitted =
                new EmittedCommands(
                        rows, () -> emittedOffsets.sourceOffset(Topics.BUCKET_EVENTS, 0));
        view = served.openBuckets(taskContext.taskId().partition(), rows);
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        if (at.offset() <= view.open().applied()) {
            return;
        }
        boolean shouldEmit = !emitted.isAlreadyEmitted(at.offset());
        Optional<BucketCommand> command = InputRecords.decode(COMMAND, record, at);
        BucketReply reply =
                command.isPresent() ? apply(command.get(), record, at, shouldEmit) : skip(at);
        view.open().publish(at.offset(), command.map(BucketCommand::commandId).orElse(null), reply);
    }

    @Override
    public void close() {
        served.close(view);
    }

    private BucketReply apply(
            BucketCommand command,
            Record<byte[], byte[]> record,
            RecordMetadata at,
            boolean shouldEmit) {
        Decision<BucketEvent, BucketReply> decision =
                BucketDecider.decide(
                        tables.bucket(command.name()), tables.ownedCount(command), command);
        view.open()
                .write(() -> {
                    decision.events().forEach(tables::store);
                    rows.putPosition(0, at.offset());
                });
        if (shouldEmit) {
            SinkKey.records(EVENT, decision.events(), record, at).forEach(context::forward);
        }
        return decision.reply();
    }

    private BucketReply skip(RecordMetadata at) {
        view.open().write(() -> rows.putPosition(0, at.offset()));
        return new BucketRejected(Rejection.INVALID_ARGUMENT, "the command cannot be decoded");
    }
}
