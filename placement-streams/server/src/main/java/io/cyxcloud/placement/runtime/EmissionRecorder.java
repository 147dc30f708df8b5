package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.store.StoreKeys;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;

import java.nio.ByteBuffer;

/**
 * Forwards a fold's events to their sink, and stores the offset of the last command that produced
 * any. When the task next opens, the log monitor checks that the event topic still has these
 * events. Confined to the task's thread.
 */
public final class EmissionRecorder extends ContextualProcessor<SinkKey, byte[], SinkKey, byte[]> {
    private final Topic<?> events;
    private final String storeName;
    private final LogEvidence evidence;
    private KeyValueStore<Bytes, byte[]> store;

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    EmissionRecorder(Topic<?> events, String storeName, LogEvidence evidence) {
        this.events = events;
        this.storeName = storeName;
        this.evidence = evidence;
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> context) {
        super.init(context);
        store = context.getStateStore(storeName);
        byte[] row = store.get(StoreKeys.lastEmitted());
        evidence.addEmitted(
                new TopicPartition(events.name(), context.taskId().partition()),
                row == null ? -1 : ByteBuffer.wrap(row).getLong());
    }

    @Override
    public void process(Record<SinkKey, byte[]> event) {
        long offset = context().recordMetadata().orElseThrow().offset();
        store.put(StoreKeys.lastEmitted(), ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        context().forward(event);
    }
}
