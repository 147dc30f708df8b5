package io.cyxcloud.placement.model;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/** An in-memory {@link KeyValueStore} backed by a sorted map. */
public final class MapStore implements KeyValueStore<Bytes, byte[]> {
    private final NavigableMap<Bytes, byte[]> rows = new ConcurrentSkipListMap<>();
    private final AtomicLong rowsRead = new AtomicLong();

    /** If set, receives the table of each lookup, and of each write. */
    @Nullable StringBuffer lookups;

    @Nullable StringBuffer writes;

    /** Runs once, before the next lookup. */
    Runnable beforeLookup = () -> {};

    private final String name;
    private Runnable beforeDelete = () -> {};

    public MapStore() {
        this("map");
    }

    public MapStore(String name) {
        this.name = name;
    }

    /** Sets a hook that runs before each deletion. */
    public void beforeDelete(Runnable before) {
        beforeDelete = before;
    }

    /** Returns the number of rows read so far by iterators and lookups. */
    public long rowsRead() {
        return rowsRead.get();
    }

    /** Returns all rows as strings, for comparison. */
    public List<String> dump() {
        List<String> out = new ArrayList<>();
        rows.forEach((key, row) ->
                out.add(key + "=" + io.cyxcloud.events.value.Bytes.copyOf(row).toHex()));
        return out;
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        if (value == null) {
            beforeDelete.run();
        }
        if (writes != null) {
            writes.append((char) key.get()[0]);
        }
        rows.compute(key, (_, _) -> value);
    }

    @Override
    public byte @Nullable [] putIfAbsent(Bytes key, byte[] value) {
        return rows.putIfAbsent(key, value);
    }

    @Override
    public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
        entries.forEach(entry -> rows.put(entry.key, entry.value));
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        byte[] before = rows.get(key);
        put(key, null);
        return before;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        Runnable hook = beforeLookup;
        beforeLookup = () -> {};
        hook.run();
        rowsRead.incrementAndGet();
        if (lookups != null) {
            lookups.append((char) key.get()[0]);
        }
        return rows.get(key);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new Rows(rows.subMap(from, true, to, true).entrySet().iterator(), rowsRead);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new Rows(
                rows.subMap(from, true, to, true).descendingMap().entrySet().iterator(), rowsRead);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return new Rows(rows.entrySet().iterator(), rowsRead);
    }

    @Override
    public long approximateNumEntries() {
        return rows.size();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {}

    @Override
    public void close() {}

    @Override
    public void flush() {}

    @Override
    public boolean persistent() {
        return false;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    private record Rows(Iterator<Map.Entry<Bytes, byte[]>> rows, AtomicLong rowsRead)
            implements KeyValueIterator<Bytes, byte[]> {
        @Override
        public boolean hasNext() {
            return rows.hasNext();
        }

        @Override
        public KeyValue<Bytes, byte[]> next() {
            rowsRead.incrementAndGet();
            Map.Entry<Bytes, byte[]> row = rows.next();
            return KeyValue.pair(row.getKey(), row.getValue());
        }

        @Override
        public Bytes peekNextKey() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
