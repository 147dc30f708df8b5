package io.cyxcloud.placement.streams;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.jspecify.annotations.Nullable;

/**
 * A store in which a row that changes again and again (a position, a bucket's size, a chunk whose
 * shards are acknowledged) reaches RocksDB and the changelog twice a transaction: its first value
 * at once, its last before the commit. Deletions go through at once.
 *
 * <p>So the store below always has the right keys, and a scan only has to replace values; and rows
 * that are written once, as most are, leave nothing to do for the commit, which commands wait for.
 *
 * <p>The task's thread writes. Any thread reads, without waiting for it, and gets of each row a
 * value that it had during the call: what is held back is looked at before the store below, and let
 * go of after that has it.
 */
final class CoalescingStore extends WrappedStateStore<KeyValueStore<Bytes, byte[]>, Bytes, byte[]>
        implements BytesStore {
    /** Of remembered keys and held values; then all is written, commit or not. */
    static final int BYTES_MAX = 1 << 20;

    /** What the heap takes for a key beside its bytes. */
    private static final int ENTRY_BYTES = 100;

    private Set<Bytes> written = new HashSet<>();
    private volatile NavigableMap<Bytes, byte[]> held = new ConcurrentSkipListMap<>();
    private long bytes;

    CoalescingStore(KeyValueStore<Bytes, byte[]> below) {
        super(below);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        byte[] value = held.get(key);
        return value != null ? value : wrapped().get(key);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        if (value == null) {
            wrapped().put(key, null);
            held.remove(key);
            written.remove(key);
        } else if (written.add(key)) {
            wrapped().put(key, value);
            bytes += ENTRY_BYTES + key.get().length;
        } else {
            byte[] before = held.put(key, value);
            bytes += value.length - (before == null ? 0 : before.length);
        }
        if (bytes > BYTES_MAX) {
            flushCache();
        }
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        byte[] before = get(key);
        put(key, null);
        return before;
    }

    /** Both ends are to be given, in order. */
    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new Scan(heldIn(from, to), wrapped().range(from, to));
    }

    /** Both ends are to be given, in order. */
    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new Scan(heldIn(from, to), wrapped().reverseRange(from, to));
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return new Scan(new HashMap<>(held), wrapped().all());
    }

    @Override
    public long approximateNumEntries() {
        return wrapped().approximateNumEntries();
    }

    /** Kafka Streams calls it before each commit, inside the transaction. */
    @Override
    public void flushCache() {
        held.forEach(wrapped()::put);
        clearCache();
    }

    @Override
    public void clearCache() {
        // new ones: what has grown old keeps alive whatever it ever pointed to
        held = new ConcurrentSkipListMap<>();
        written = new HashSet<>();
        bytes = 0;
    }

    /** What is held now is of a transaction that was given up; the store may be opened again. */
    @Override
    public void close() {
        clearCache();
        super.close();
    }

    private Map<Bytes, byte[]> heldIn(Bytes from, Bytes to) {
        return new HashMap<>(held.subMap(from, true, to, true));
    }

    private record Scan(Map<Bytes, byte[]> newer, KeyValueIterator<Bytes, byte[]> rows)
            implements KeyValueIterator<Bytes, byte[]> {
        @Override
        public boolean hasNext() {
            return rows.hasNext();
        }

        @Override
        public KeyValue<Bytes, byte[]> next() {
            KeyValue<Bytes, byte[]> row = rows.next();
            byte[] value = newer.get(row.key);
            return value == null ? row : KeyValue.pair(row.key, value);
        }

        @Override
        public Bytes peekNextKey() {
            return rows.peekNextKey();
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    /** Builds one around each store that another builds. */
    record Builder(StoreBuilder<KeyValueStore<Bytes, byte[]>> below)
            implements StoreBuilder<CoalescingStore> {
        @Override
        public CoalescingStore build() {
            return new CoalescingStore(below.build());
        }

        @Override
        public Builder withCachingEnabled() {
            throw new UnsupportedOperationException("it takes the place of the cache");
        }

        @Override
        public Builder withCachingDisabled() {
            return this;
        }

        @Override
        public Builder withLoggingEnabled(Map<String, String> config) {
            return new Builder(below.withLoggingEnabled(config));
        }

        @Override
        public Builder withLoggingDisabled() {
            return new Builder(below.withLoggingDisabled());
        }

        @Override
        public Map<String, String> logConfig() {
            return below.logConfig();
        }

        @Override
        public boolean loggingEnabled() {
            return below.loggingEnabled();
        }

        @Override
        public String name() {
            return below.name();
        }
    }
}
