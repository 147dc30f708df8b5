package io.cyxcloud.placement.store;

import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * A single-writer store whose remaining write methods are derived from {@code get} and {@code put}.
 */
public interface BytesStore extends KeyValueStore<Bytes, byte[]> {
    @Override
    default byte @Nullable [] putIfAbsent(Bytes key, byte[] value) {
        byte[] before = get(key);
        if (before == null) {
            put(key, value);
        }
        return before;
    }

    /** Every key starts with an ASCII byte, which selects its table. */
    @Override
    default KeyValueIterator<Bytes, byte[]> all() {
        return range(Bytes.wrap(new byte[0]), Bytes.wrap(new byte[] {(byte) 0xFF}));
    }

    @Override
    default void putAll(List<KeyValue<Bytes, byte[]>> rows) {
        rows.forEach(row -> put(row.key, row.value));
    }
}
