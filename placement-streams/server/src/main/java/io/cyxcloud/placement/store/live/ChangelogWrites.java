package io.cyxcloud.placement.store.live;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Follows the changelog records in one producer's transactions, and moves the positions of their
 * stores at each commit. Confined to the producer's stream thread, except for the callbacks.
 */
public final class ChangelogWrites {
    /** The records of one store in the open transaction. */
    private static final class Written {
        long count;
        byte @Nullable [] lastKey;
        byte @Nullable [] lastValue;

        /** Written by the producer's network thread, which acknowledges a partition in order. */
        volatile long lastOffset = -1;
    }

    private final LiveStores stores;
    private final Map<OpenStore, Written> transaction = new HashMap<>();

    public ChangelogWrites(LiveStores stores) {
        this.stores = stores;
    }

    /** Notes a record that is about to be sent, and returns the callback to send it with. */
    public Callback onSend(
            TopicPartition partition, ProducerRecord<byte[], byte[]> record, Callback callback) {
        OpenStore store = stores.find(partition);
        if (store == null) {
            return callback;
        }
        Written written = transaction.computeIfAbsent(store, _ -> new Written());
        written.count++;
        written.lastKey = record.key();
        written.lastValue = record.value();
        return (metadata, failure) -> {
            written.lastOffset = failure == null ? metadata.offset() : -1;
            callback.onCompletion(metadata, failure);
        };
    }

    /** Call it when a transaction has committed, which implies that all callbacks have run. */
    public void onCommitted() {
        transaction.forEach((store, written) -> {
            int checksum = ChangelogPosition.checksum(written.lastKey, written.lastValue);
            store.onCommitted(written.count, written.lastOffset, checksum);
        });
        transaction.clear();
    }

    /** Call it when a transaction begins, to forget the records of one that did not commit. */
    public void onBegin() {
        transaction.clear();
    }
}
