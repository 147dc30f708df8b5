package io.cyxcloud.testkit.metadata;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.runtime.SinkKey;
import java.io.File;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.api.MockProcessorContext;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;

/** One partition of a command topic, with its processor and in-memory store. Not thread-safe. */
public final class InMemoryTask {
    private final KeyValueStore<Bytes, byte[]> store;
    private final MockProcessorContext<SinkKey, byte[]> context;
    private final Processor<byte[], byte[], SinkKey, byte[]> processor;
    private long endOffset;

    /**
     * Starts the processor.
     *
     * @param origin the task whose rows and end offset are copied; null to start empty
     */
    public InMemoryTask(
            Processor<byte[], byte[], SinkKey, byte[]> processor,
            String storeName,
            int partition,
            @Nullable InMemoryTask origin) {
        this.processor = processor;
        this.store = Stores.inMemoryKeyValueStore(storeName).get();
        this.context =
                new MockProcessorContext<>(
                        new Properties(), new TaskId(0, partition), new File("unused"));
        if (origin != null) {
            endOffset = origin.endOffset;
            try (KeyValueIterator<Bytes, byte[]> rows = origin.store.all()) {
                rows.forEachRemaining(row -> store.put(row.key, row.value));
            }
        }
        context.addStateStore(store);
        processor.init(context);
    }

    void skipOffsets(long count) {
        endOffset += count;
    }

    /** Returns the offset of the next command. */
    long endOffset() {
        return endOffset;
    }

    /**
     * Processes an encoded command at a log time (Unix ms), and returns the encoded records that it
     * emits.
     */
    public List<byte[]> process(
            Topic<?> topic, byte[] key, byte[] value, long timeMs, Header... headers) {
        context.resetForwards();
        context.setCurrentSystemTimeMs(timeMs);
        context.setRecordMetadata(topic.name(), context.taskId().partition(), endOffset++);
        processor.process(
                new Record<>(key, value, timeMs, RecordMarker.of(topic.name(), value, headers)));
        return context.forwarded().stream().<byte[]>map(out -> out.record().value()).toList();
    }
}
