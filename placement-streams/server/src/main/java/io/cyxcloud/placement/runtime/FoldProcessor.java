package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.placement.store.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * The processor of every aggregate. For each record it checks the position, decodes, decides, folds
 * and stores the result, emits the derived records and publishes the reply. Confined to the task's
 * thread.
 *
 * <p>If an input has lost a record that the store has applied, a fold of commands stops, because
 * its decisions would differ from those of a replay. It still serves reads: it has applied every
 * command that was acknowledged. The chunk fold makes no decisions for clients and continues, with
 * deletion on hold.
 */
public final class FoldProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    private final AggregateKind kind;
    private final Function<FoldContext, Aggregate<?>> opener;
    private final LogEvidence evidence;
    private final SourceSeek consumer;
    private final EmittedOffsets emittedOffsets;
    private final boolean isReplay;
    private final Runnable commitRequest = this::requestCommit;

    // Kafka Streams reuses the instance after an aborted transaction, so init() sets all of these.
    private ProcessorContext<SinkKey, byte[]> task;
    private List<String> inputs;
    private Aggregate<?> aggregate;
    private RecoveryFence fence;
    private PartitionRules rules;
    private @Nullable SourcePositions positions;
    private @Nullable EmittedCommands emitted;

    @SuppressWarnings("NullAway.Init") // init() comes before process()
    private FoldProcessor(
            AggregateKind kind,
            Function<FoldContext, Aggregate<?>> opener,
            LogEvidence evidence,
            SourceSeek consumer,
            EmittedOffsets emittedOffsets,
            boolean isReplay) {
        this.kind = kind;
        this.opener = opener;
        this.evidence = evidence;
        this.consumer = consumer;
        this.emittedOffsets = emittedOffsets;
        this.isReplay = isReplay;
    }

    /**
     * Creates the processor of a running cluster.
     *
     * @param opener opens the aggregate each time that the task initializes
     */
    public static FoldProcessor live(
            AggregateKind kind,
            Function<FoldContext, Aggregate<?>> opener,
            LogEvidence evidence,
            SourceSeek consumer,
            EmittedOffsets emittedOffsets) {
        return new FoldProcessor(kind, opener, evidence, consumer, emittedOffsets, false);
    }

    /** Creates a processor that only builds the store. It emits nothing. */
    public static FoldProcessor replay(
            AggregateKind kind, Function<FoldContext, Aggregate<?>> opener) {
        return new FoldProcessor(
                kind, opener, new LogEvidence(), SourceSeek.UNSUPPORTED, EmittedOffsets.NONE, true);
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        KeyValueStore<Bytes, byte[]> store = taskContext.getStateStore(kind.store());
        task = taskContext;
        inputs = kind.inputs();
        FoldContext context =
                new FoldContext(task, new Rows(store), evidence, this::applyBackground);
        // Membership is never replayed, and a new store of it reads days of old heartbeats.
        int oldest = kind.isReplayable() ? RulesRange.SUPPORTED.oldest() : RulesRange.FIRST;
        rules =
                new PartitionRules(
                        context.rows(),
                        inputs,
                        new RulesRange(oldest, RulesRange.SUPPORTED.newest()));
        positions = kind.isReplayable() ? new SourcePositions(inputs, context, consumer) : null;
        emitted =
                kind.repliesToCommands()
                        ? new EmittedCommands(kind.outputs().getFirst(), context, emittedOffsets)
                        : null;
        fence = new RecoveryFence(context.rows());
        aggregate = opener.apply(context);
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = task.recordMetadata().orElseThrow();
        int source = inputs.indexOf(at.topic());
        RecordAnchor anchor = RecordAnchor.of(at.offset(), record.key(), record.value());
        boolean isNew = positions == null || positions.isNew(source, anchor);
        if (positions != null) {
            onChange();
        }
        if (positions != null && positions.hasLostAnchor() && kind.repliesToCommands()) {
            OpenPartition<?> open = aggregate.progress().getFirst();
            open.publish(Math.max(open.applied(), at.offset()), null); // Releases waiting reads.
        } else if (isNew) {
            var input =
                    new InputRecord(
                            at.topic(),
                            at.partition(),
                            anchor,
                            record.key(),
                            record.timestamp(),
                            fence.rejects(record),
                            rules.of(source, record));
            RulesInEffect.fold(input.rules(), () -> process(aggregate, source, record, input));
        }
    }

    @Override
    public void close() {
        CommitPace.ofThread().cancel(commitRequest);
        if (aggregate != null) { // init() may have refused the store
            aggregate.progress().forEach(OpenPartition::close);
        }
    }

    private <R> void process(
            Aggregate<R> target, int source, Record<byte[], byte[]> record, InputRecord at) {
        boolean shouldEmit =
                !isReplay && (emitted == null || !emitted.isAlreadyEmitted(at.offset()));
        Change<R> first =
                decide(target.inputs().get(source), record, at)
                        .orElseGet(() -> Change.none(target.undecodableReply()));
        List<OpenPartition<R>> progress = target.progress();
        List<Change<R>> stored = new ArrayList<>(1);
        progress.getFirst()
                .write(() -> {
                    stored.add(first.storeAll());
                    fence.apply(at.topic(), record);
                    rules.store(source, at.rules());
                    if (positions != null) {
                        positions.advance(source, at.anchor());
                    }
                });
        Change<R> change = stored.getFirst();
        if (shouldEmit) {
            List<Output> outputs = change.outputs().get();
            if (emitted != null) {
                emitted.onEmitted(at.offset(), outputs);
            }
            outputs.forEach(this::forward);
        }
        if (source < progress.size()) {
            progress.get(source).publish(at.offset(), change.command(), change.reply());
        }
    }

    /**
     * Returns empty for a foreign record, which has no effect here or in any replay.
     *
     * @throws io.cyxcloud.events.codec.UnknownSchemaException if newer software wrote the record;
     *     that software would not skip it, so this task must stop
     */
    private static <C, R> Optional<Change<R>> decide(
            Aggregate.Input<C, R> input, Record<byte[], byte[]> record, InputRecord at) {
        return input.decoder()
                .read(at.partition(), at.offset(), record.key(), record.value(), record.headers())
                .map(value -> input.decider().apply(value, at));
    }

    private void applyBackground(Change<?> change) {
        aggregate.progress().getFirst().write(change.store());
        if (!isReplay) {
            change.outputs().get().forEach(this::forward);
        }
    }

    private void forward(Output output) {
        onChange();
        Record<SinkKey, byte[]> record = output.record();
        RulesHeader.add(record.headers(), RulesInEffect.current());
        task.forward(record, kind.sink(output.topic()));
    }

    private void onChange() {
        if (!isReplay) {
            CommitPace.ofThread().onChange(kind, commitRequest, System.nanoTime());
        }
    }

    private void requestCommit() {
        task.commit();
    }
}
