package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.placement.replay.ReplayedPartition;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.placement.topology.ServedPartitions;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Ensures that a fold continues the same log that its store was built from. For the task's thread.
 *
 * <p>The store keeps an anchor for each source: the offset and checksum of the last record applied.
 * A task starts reading at that record, whatever offset its group committed. So a changelog that
 * lost its tail only repeats work, and a source that lost its tail fails to deliver the anchor.
 *
 * <p>A fold of commands then stops, because its decisions would differ from those of a replay. It
 * still serves reads: it has applied every command that was acknowledged. The chunk fold makes no
 * decisions for clients and continues, with deletion on hold.
 */
public final class GuardedProcessor implements Processor<byte[], byte[], SinkKey, byte[]> {
    private static final int ANCHOR_BYTES = Long.BYTES + Integer.BYTES;

    /** One source partition. */
    private static final class Source {
        final TopicPartition partition;
        final Bytes rowKey;
        @Nullable RecordAnchor anchor;

        /** Whether the consumer is at or before the anchor, which it must therefore deliver. */
        boolean awaitsAnchor;

        Source(TopicPartition partition, Bytes rowKey) {
            this.partition = partition;
            this.rowKey = rowKey;
        }
    }

    private final Processor<byte[], byte[], SinkKey, byte[]> fold;
    private final MetadataTable table;
    private final String storeName;
    private final ServedPartitions served;
    private final SourceSeek consumer;
    private final List<String> topics;
    private ProcessorContext<SinkKey, byte[]> context;
    private KeyValueStore<Bytes, byte[]> store;
    private Source[] sources;
    private boolean stopped;

    @SuppressWarnings("NullAway.Init")
    public // init() comes before process()
    GuardedProcessor(
            Processor<byte[], byte[], SinkKey, byte[]> fold,
            MetadataTable table,
            String storeName,
            ServedPartitions served,
            SourceSeek consumer) {
        this.fold = fold;
        this.table = table;
        this.storeName = storeName;
        this.served = served;
        this.consumer = consumer;
        this.topics = ReplayedPartition.topics(table);
    }

    @Override
    public void init(ProcessorContext<SinkKey, byte[]> taskContext) {
        context = taskContext;
        store = taskContext.getStateStore(storeName);
        stopped = false;
        sources = new Source[topics.size()];
        for (int i = 0; i < sources.length; i++) {
            var partition = new TopicPartition(topics.get(i), taskContext.taskId().partition());
            sources[i] = new Source(partition, StoreKeys.anchor(i));
            open(sources[i]);
        }
        fold.init(taskContext);
    }

    @Override
    public void process(Record<byte[], byte[]> record) {
        RecordMetadata at = context.recordMetadata().orElseThrow();
        Source source = sources[topics.indexOf(at.topic())];
        RecordAnchor read = RecordAnchor.of(at.offset(), record.key(), record.value());
        boolean isNew = follows(source, read);
        if (stopped) {
            OpenPartition<?> open = served.open(table, at.partition());
            open.publish(Math.max(open.applied(), at.offset()), null); // Releases waiting reads.
        } else if (isNew) {
            fold.process(record);
            source.anchor = read;
            store.put(source.rowKey, encode(read));
            served.evidence().addConsumed(source.partition, read);
        }
    }

    @Override
    public void close() {
        fold.close();
    }

    private void open(Source source) {
        byte[] row = store.get(source.rowKey);
        if (row == null) {
            var _ = consumer.seek(source.partition, -1);
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(row);
        RecordAnchor anchor = new RecordAnchor(bytes.getLong(), bytes.getInt());
        source.anchor = anchor;
        source.awaitsAnchor = consumer.seek(source.partition, anchor.offset());
        served.evidence().addConsumed(source.partition, anchor);
    }

    /** Returns whether the record follows the anchor, and reports an anchor that is gone. */
    private boolean follows(Source source, RecordAnchor read) {
        RecordAnchor anchor = source.anchor;
        if (anchor == null) {
            return true;
        }
        boolean due = read.offset() == anchor.offset() || source.awaitsAnchor;
        source.awaitsAnchor = read.offset() < anchor.offset();
        if (due && !source.awaitsAnchor && !read.equals(anchor)) {
            served.evidence().report(LogEvidence.replaced(source.partition, anchor));
            stopped = table != MetadataTable.CHUNKS;
        }
        return read.offset() > anchor.offset();
    }

    private static byte[] encode(RecordAnchor anchor) {
        return ByteBuffer.allocate(ANCHOR_BYTES)
                .putLong(anchor.offset())
                .putInt(anchor.checksum())
                .array();
    }
}
