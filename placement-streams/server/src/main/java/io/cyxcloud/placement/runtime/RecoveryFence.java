package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.streams.processor.api.Record;

/** Stores a partition's latest fence; see {@link RecoveryHeader}. Confined to the task's thread. */
record RecoveryFence(Rows rows) {
    /** The row is not cached, because a growth copies it into new partitions. */
    boolean rejects(Record<byte[], byte[]> record) {
        OptionalLong known = RecoveryHeader.find(record.headers());
        byte[] fence = known.isPresent() ? rows.findBytes(StoreKeys.recoveryFence()) : null;
        // Times do not order recoveries: a restore may not know the previous one.
        return fence != null && known.getAsLong() != ByteBuffer.wrap(fence).getLong();
    }

    /** Stores the record if it is a fence. */
    void apply(String topic, Record<byte[], byte[]> record) {
        byte[] value = record.value();
        if (value != null
                && value.length == 0
                && RecordMarker.isPresent(record.headers(), topic, value)) {
            RecoveryHeader.find(record.headers()).ifPresent(this::store);
        }
    }

    private void store(long recoveredMs) {
        rows.putBytes(
                StoreKeys.recoveryFence(),
                ByteBuffer.allocate(Long.BYTES).putLong(recoveredMs).array());
    }
}
