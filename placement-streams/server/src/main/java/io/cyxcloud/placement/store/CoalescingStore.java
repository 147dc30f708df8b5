package io.cyxcloud.placement.store;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.jspecify.annotations.Nullable;

/**
 * A store that coalesces repeated writes to a key, such as a position, a bucket's size, or a chunk
 * whose shards are being acknowledged. A key reaches RocksDB and the changelog at most twice per
 * transaction: the first value immediately and the last value before the commit. Deletions are
 * written immediately.
 *
 * <p>The underlying store therefore always has the correct keys, and a scan only needs to overlay
 * values. Rows that are written once, as most are, add no work to the commit, which commands wait
 * for.
 *
 * <p>Only the task's thread writes. Any thread may read without locking, and sees for each row a
 * value that it had during the call. This holds because readers check the buffer before the
 * underlying store, and the buffer is cleared only after the underlying store has its values.
 */
public final class CoalescingStore
        extends WrappedStateStore<KeyValueStore<Bytes, byte[]>, Bytes, byte[]>
        implements BytesStore {
    /**
     * The memory limit for tracked keys and buffered values. Exceeding it triggers a flush before
     * the commit.
     */
    static final int BYTES_MAX = 1 << 20;

    /** The heap overhead per key, in addition to its bytes. */
    private static final int ENTRY_BYTES = 100;

    /** The stores with buffered values. A thread's tasks share one transaction. */
    private static final ThreadLocal<Set<CoalescingStore>> DIRTY =
            ThreadLocal.withInitial(LinkedHashSet::new);

    /** The store below the wrappers of Kafka Streams, whose iterators cannot seek. */
    private final KeyValueStore<Bytes, byte[]> innermost;

    private Set<Bytes> written = new HashSet<>();
    private volatile NavigableMap<Bytes, byte[]> buffered = new ConcurrentSkipListMap<>();
    private long bytes;

    CoalescingStore(KeyValueStore<Bytes, byte[]> delegate) {
        super(delegate);
        StateStore inner = delegate;
        while (inner instanceof WrappedStateStore<?, ?, ?> wrapper) {
            inner = wrapper.wrapped();
        }
        innermost = inner instanceof BytesStore own ? own : delegate;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        byte[] value = buffered.get(key);
        return value != null ? value : wrapped().get(key);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        if (value == null) {
            wrapped().put(key, null);
            buffered.remove(key);
            written.remove(key);
        } else if (written.add(key)) {
            wrapped().put(key, value);
            bytes += ENTRY_BYTES + key.get().length;
        } else {
            DIRTY.get().add(this);
            byte[] before = buffered.put(key, value);
            bytes += value.length - (before == null ? 0 : before.length);
        }
        if (bytes > BYTES_MAX) {
            writeBuffered();
        }
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        byte[] before = get(key);
        put(key, null);
        return before;
    }

    /** Both bounds are required, and {@code from} must not exceed {@code to}. */
    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new OverlayIterator(bufferedIn(from, to), innermost.range(from, to));
    }

    /** Both bounds are required, and {@code from} must not exceed {@code to}. */
    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new OverlayIterator(bufferedIn(from, to), wrapped().reverseRange(from, to));
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return new OverlayIterator(new HashMap<>(buffered), wrapped().all());
    }

    @Override
    public long approximateNumEntries() {
        return wrapped().approximateNumEntries();
    }

    /**
     * Writes the buffered values of all of this thread's stores. Kafka Streams calls this for each
     * task before a commit, and then waits for the brokers. Only the first task thus has to wait.
     */
    @Override
    public void flushCache() {
        List.copyOf(DIRTY.get()).forEach(CoalescingStore::writeBuffered);
        writeBuffered();
    }

    private void writeBuffered() {
        buffered.forEach(wrapped()::put);
        clearCache();
    }

    @Override
    public void clearCache() {
        DIRTY.get().remove(this);
        // Allocate new collections, because one in the old generation keeps everything it
        // referenced alive.
        buffered = new ConcurrentSkipListMap<>();
        written = new HashSet<>();
        bytes = 0;
    }

    /**
     * Discards the buffered values, which belong to an aborted transaction. The store may be
     * reopened.
     */
    @Override
    public void close() {
        clearCache();
        super.close();
    }

    private Map<Bytes, byte[]> bufferedIn(Bytes from, Bytes to) {
        return new HashMap<>(buffered.subMap(from, true, to, true));
    }

    private record OverlayIterator(Map<Bytes, byte[]> newer, KeyValueIterator<Bytes, byte[]> rows)
            implements KeyValueIterator<Bytes, byte[]>, Seekable {
        @Override
        public boolean trySeek(Bytes key) {
            return rows instanceof Seekable seekable && seekable.trySeek(key);
        }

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

    /** Wraps each store that another builder creates. */
    public record Builder(StoreBuilder<KeyValueStore<Bytes, byte[]>> delegate)
            implements StoreBuilder<CoalescingStore> {
        @Override
        public CoalescingStore build() {
            return new CoalescingStore(delegate.build());
        }

        @Override
        public Builder withCachingEnabled() {
            throw new UnsupportedOperationException(
                    "CoalescingStore replaces the Kafka Streams cache");
        }

        @Override
        public Builder withCachingDisabled() {
            return this;
        }

        @Override
        public Builder withLoggingEnabled(Map<String, String> config) {
            return new Builder(delegate.withLoggingEnabled(config));
        }

        @Override
        public Builder withLoggingDisabled() {
            return new Builder(delegate.withLoggingDisabled());
        }

        @Override
        public Map<String, String> logConfig() {
            return delegate.logConfig();
        }

        @Override
        public boolean loggingEnabled() {
            return delegate.loggingEnabled();
        }

        @Override
        public String name() {
            return delegate.name();
        }
    }
}
