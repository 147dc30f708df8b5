package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * Tracks which commands of a partition have their events in the log. Confined to the task's thread.
 *
 * <p>Commands whose events were in the log before the store was created are folded again, but their
 * events are not emitted a second time. The store also keeps the offset of the last command that
 * emitted events. When the task opens, the log monitor checks that the topic still has them.
 */
final class EmittedCommands {
    private final Topic<?> events;
    private final int partition;
    private final Rows rows;
    private final EmittedOffsets log;
    private boolean loaded;
    private long upTo;

    /**
     * Creates a tracker.
     *
     * @param log queried once in the life of a store, at its first command
     */
    EmittedCommands(Topic<?> events, FoldContext context, EmittedOffsets log) {
        this.events = events;
        this.partition = context.partition();
        this.rows = context.rows();
        this.log = log;
        context.evidence()
                .addEmitted(
                        new TopicPartition(events.name(), partition),
                        offset(StoreKeys.lastEmitted()));
    }

    /**
     * Returns whether the command's events are already in the log. Call it before the command's
     * rows are written.
     */
    boolean isAlreadyEmitted(long offset) {
        if (!loaded) {
            long emittedOffset = rows.position(0) < 0 ? log.sourceOffset(events, partition) : -1;
            if (emittedOffset >= 0) {
                putOffset(StoreKeys.emittedUpTo(), emittedOffset);
            }
            upTo = offset(StoreKeys.emittedUpTo());
            loaded = true;
        }
        return offset <= upTo;
    }

    /** Stores the command's offset if its outputs include events. */
    void onEmitted(long offset, List<Output> outputs) {
        if (outputs.stream().anyMatch(output -> output.topic().equals(events))) {
            putOffset(StoreKeys.lastEmitted(), offset);
        }
    }

    private long offset(Bytes key) {
        byte[] row = rows.findBytes(key);
        return row == null ? -1 : ByteBuffer.wrap(row).getLong();
    }

    private void putOffset(Bytes key, long offset) {
        rows.putBytes(key, ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
    }
}
