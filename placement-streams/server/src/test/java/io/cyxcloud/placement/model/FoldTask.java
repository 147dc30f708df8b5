package io.cyxcloud.placement.model;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.FoldProcessor;
import io.cyxcloud.placement.runtime.SinkKey;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.api.MockProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/** A real processor with its store and its read position in each input log. */
public final class FoldTask {
    final List<TopicLog<?>> logs;
    public final int[] read;
    private final Path directory;
    private final int partition;
    private final Supplier<FoldProcessor> processorSupplier;
    private final AggregateKind kind;
    final MapStore store;
    private FoldProcessor processor;
    private MockProcessorContext<SinkKey, byte[]> context;

    /** Starts a task with an empty store, wired as in the topology. */
    static FoldTask of(
            Path directory,
            AggregateKind kind,
            ServedPartitions served,
            FoldLimits limits,
            int partition,
            List<TopicLog<?>> logs) {
        return new FoldTask(
                directory,
                () -> PlacementTopology.processor(kind, served, limits, SourceSeek.UNSUPPORTED),
                kind,
                partition,
                logs);
    }

    @SuppressWarnings("NullAway.Init") // start() initializes the remaining fields.
    public FoldTask(
            Path directory,
            Supplier<FoldProcessor> processorSupplier,
            AggregateKind kind,
            int partition,
            List<TopicLog<?>> logs) {
        this.directory = directory;
        this.processorSupplier = processorSupplier;
        this.partition = partition;
        this.logs = logs;
        this.read = new int[logs.size()];
        this.store = new MapStore(kind.store());
        this.kind = kind;
        start();
    }

    private void start() {
        processor = processorSupplier.get();
        context =
                new MockProcessorContext<>(
                        new Properties(), new TaskId(0, partition), directory.toFile());
        context.addStateStore(store);
        context.setCurrentSystemTimeMs(1);
        processor.init(context);
    }

    /** Restarts the processor as after a clean stop. State outside the store is lost. */
    public void restart() {
        processor.close();
        start();
    }

    void setClock(long nowMs) {
        context.setCurrentSystemTimeMs(nowMs);
    }

    /** Processes the next record of a log. Returns false if there is none. */
    boolean processNext(int logIndex) {
        TopicLog<?> log = logs.get(logIndex);
        if (read[logIndex] == log.entries.size()) {
            return false;
        }
        TopicLog.Entry entry = log.entries.get(read[logIndex]);
        context.setRecordMetadata(log.topic.name(), log.partition, read[logIndex]++);
        processor.process(
                new Record<>(
                        new byte[16],
                        entry.value(),
                        entry.timeMs(),
                        RecordMarker.of(log.topic.name(), entry.value(), entry.headers())));
        return true;
    }

    /** Processes all remaining records. */
    public void drain() {
        for (int log = 0; log < logs.size(); log++) {
            boolean more = true;
            while (more) {
                more = processNext(log);
            }
        }
    }

    /** Runs every scheduled punctuator once. */
    void punctuate(long nowMs) {
        context.setCurrentSystemTimeMs(nowMs);
        scheduled().forEach(p -> p.getPunctuator().punctuate(nowMs));
    }

    /** Returns the punctuators that are currently scheduled. */
    List<MockProcessorContext.CapturedPunctuator> scheduled() {
        return context.scheduledPunctuators().stream().filter(p -> !p.cancelled()).toList();
    }

    /** Returns the records forwarded to a topic, and discards all forwarded records. */
    <T> List<T> take(Topic<T> topic) {
        List<T> out = peek(topic);
        context.resetForwards();
        return out;
    }

    /** Returns the records forwarded to a topic. */
    <T> List<T> peek(Topic<T> topic) {
        return peek(topic, _ -> true);
    }

    <T> List<T> peek(Topic<T> topic, IntPredicate toPartition) {
        AvroCodec<T> codec = AvroCodec.forEvents(topic.valueType());
        return context.forwarded().stream()
                .filter(f -> f.childName().orElseThrow().equals(kind.sink(topic)))
                .filter(f -> toPartition.test(f.record().key().partition()))
                .map(f -> codec.decode(f.record().value()))
                .toList();
    }

    /** Returns every row of the store in a comparable form. */
    List<String> allRows() {
        return store.dump();
    }

    /** Returns the rows of the given tables in a comparable form. */
    Map<String, String> rows(String tables) {
        Map<String, String> rows = new TreeMap<>();
        for (int i = 0; i < tables.length(); i++) {
            Bytes from = StoreKeys.table(tables.charAt(i));
            new Rows(store)
                    .scan(
                            from,
                            StoreKeys.after(from),
                            (key, row) -> {
                                rows.put(key.toString(), HexFormat.of().formatHex(row));
                                return true;
                            });
        }
        return rows;
    }
}
