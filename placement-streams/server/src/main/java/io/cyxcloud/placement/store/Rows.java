package io.cyxcloud.placement.store;

import io.cyxcloud.events.codec.AvroCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the rows in one partition's store. Only the task's thread writes. Any thread may
 * read within {@link io.cyxcloud.placement.runtime.OpenPartition#read}.
 */
public final class Rows {
    /** Most rows have about 100 bytes, and a few times that when decoded. */
    private static final int CACHED_ROWS_MAX = 10_000;

    private static final long CACHED_BYTES_MAX = 4 << 20;

    private static final int QUEUES_MAX = 10_000;

    /** A decoded row, empty if the row does not exist, and its encoded size. */
    private record CachedRow(Optional<Object> row, int bytes) {}

    private final KeyValueStore<Bytes, byte[]> store;
    private volatile @Nullable DigestScan digestScan;
    private volatile @Nullable Predicate<Bytes> hidden;
    private @Nullable ObjIntConsumer<Bytes> writeListener;
    private final Map<Bytes, CachedRow> cache = new ConcurrentHashMap<>();
    private final AtomicLong cachedBytes = new AtomicLong();
    private final NavigableMap<Bytes, QueueHead> queues = new ConcurrentSkipListMap<>();
    private @Nullable Bytes lastFound;
    private @Nullable DueCounter dueCounter;

    public Rows(KeyValueStore<Bytes, byte[]> store) {
        this.store = store;
    }

    public <T> @Nullable T find(AvroCodec<T> codec, Bytes key) {
        byte[] row = store.get(key);
        return row == null ? null : codec.decode(row);
    }

    /**
     * Like {@link #find}, but caches the result. Use it for rows that most commands and reads need.
     * A key must always be read with the same codec.
     */
    @SuppressWarnings("unchecked") // The cached value was decoded by the same codec.
    public <T> @Nullable T findCached(AvroCodec<T> codec, Bytes key) {
        CachedRow known = cache.get(key);
        if (known == null) {
            if (cache.size() >= CACHED_ROWS_MAX || cachedBytes.get() >= CACHED_BYTES_MAX) {
                return find(codec, key);
            }
            // The atomic load ensures that a concurrent writer's invalidation comes after it.
            known = cache.computeIfAbsent(key, _ -> loadForCache(codec, key));
        }
        return (T) known.row().orElse(null);
    }

    private CachedRow loadForCache(AvroCodec<?> codec, Bytes key) {
        byte[] row = store.get(key);
        if (row == null) {
            return new CachedRow(Optional.empty(), 0);
        }
        cachedBytes.addAndGet(row.length);
        return new CachedRow(Optional.of(codec.decode(row)), row.length);
    }

    /** Writes a row with an empty value. */
    public void mark(Bytes key) {
        write(key, new byte[0]);
    }

    public <T> void put(AvroCodec<T> codec, Bytes key, T row) {
        write(key, codec.encode(row));
    }

    public byte @Nullable [] findBytes(Bytes key) {
        return store.get(key);
    }

    /** Returns whether a row exists. Repeating a hit costs nothing. Only for the task's thread. */
    public boolean exists(Bytes key) {
        if (!key.equals(lastFound)) {
            lastFound = store.get(key) == null ? null : key;
        }
        return lastFound != null;
    }

    /** Writes a row, or drops it for null. */
    public void putBytes(Bytes key, byte @Nullable [] row) {
        write(key, row);
    }

    public void drop(Bytes key) {
        write(key, null);
    }

    /** Returns the last applied offset of a source topic, or -1 if there is none. */
    public long position(int source) {
        byte[] offset = store.get(StoreKeys.position(source));
        return offset == null ? -1 : ByteBuffer.wrap(offset).getLong();
    }

    /** Returns the checksum of the record at a source topic's position, which must exist. */
    public int positionChecksum(int source) {
        return ByteBuffer.wrap(store.get(StoreKeys.position(source))).getInt(Long.BYTES);
    }

    /** Stores the offset and checksum of the last record applied from a source topic. */
    public void putPosition(int source, long offset, int checksum) {
        ByteBuffer row = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
        write(StoreKeys.position(source), row.putLong(offset).putInt(checksum).array());
    }

    /** Returns the log time of the last command in Unix ms, or 0 if none is stored. */
    public long timeMs() {
        byte[] row = store.get(StoreKeys.time());
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    public void putTimeMs(long timeMs) {
        write(StoreKeys.time(), ByteBuffer.allocate(Long.BYTES).putLong(timeMs).array());
    }

    /** Registers the digest scan that is notified of row changes. Null unregisters it. */
    public void setDigestScan(@Nullable DigestScan scan) {
        digestScan = scan;
    }

    /** Registers and returns the one counter that follows all writes, also those of a growth. */
    public DueCounter countDue(Bytes first) {
        dueCounter = new DueCounter(this, first);
        return dueCounter;
    }

    /** Makes the scans that begin from now on skip some keys. Null shows all. */
    public void setHidden(@Nullable Predicate<Bytes> isHidden) {
        hidden = isHidden;
    }

    /** Registers the receiver of each changed key and its new size. Null unregisters it. */
    public void setWriteListener(@Nullable ObjIntConsumer<Bytes> listener) {
        writeListener = listener;
    }

    /**
     * Returns where to start a scan of a queue, whose rows are mostly deleted in key order.
     *
     * @param prefix of the queue's keys; it must not be a prefix of another queue's
     */
    public Bytes head(Bytes prefix) {
        if (queues.size() >= QUEUES_MAX && !queues.containsKey(prefix)) {
            return prefix;
        }
        return queues.computeIfAbsent(prefix, QueueHead::new)
                .advance((from, end) ->
                        list(from, end, 1, (key, _) -> key).stream().findAny().orElse(end));
    }

    /** Returns a key at or before the {@link #head}, without reading the store. */
    public Bytes lastHead(Bytes prefix) {
        QueueHead queue = queues.get(prefix);
        return queue == null ? prefix : queue.last();
    }

    public boolean isEmpty(Bytes prefix) {
        boolean[] empty = {true};
        scan(
                prefix,
                StoreKeys.after(prefix),
                (_, _) -> {
                    empty[0] = false;
                    return false;
                });
        return empty[0];
    }

    /**
     * Visits the rows from {@code from} (inclusive) to {@code end} (exclusive) until the visitor
     * returns false.
     */
    public void scan(Bytes from, Bytes end, BiPredicate<Bytes, byte[]> visitor) {
        scanWithHidden(from, end, skippingHidden(visitor));
    }

    private BiPredicate<Bytes, byte[]> skippingHidden(BiPredicate<Bytes, byte[]> visitor) {
        Predicate<Bytes> isHidden = hidden;
        return isHidden == null
                ? visitor
                : (key, row) -> isHidden.test(key) || visitor.test(key, row);
    }

    /** Like {@link #scan}, but ignores {@link #setHidden}. */
    public void scanWithHidden(Bytes from, Bytes end, BiPredicate<Bytes, byte[]> visitor) {
        visit(from, end, visitor, () -> null);
    }

    /** Like {@link #scan}, but when the visitor stops, continues at a later key if there is one. */
    public void scanSeeking(
            Bytes from,
            Bytes end,
            BiPredicate<Bytes, byte[]> visitor,
            Supplier<@Nullable Bytes> resumeAt) {
        visit(from, end, skippingHidden(visitor), resumeAt);
    }

    private void visit(
            Bytes from,
            Bytes end,
            BiPredicate<Bytes, byte[]> visitor,
            Supplier<@Nullable Bytes> resumeAt) {
        for (Bytes start = from; start.compareTo(end) < 0; ) {
            try (KeyValueIterator<Bytes, byte[]> rows = store.range(start, end)) {
                do {
                    Bytes next = isStopped(rows, end, visitor) ? resumeAt.get() : null;
                    start = next == null ? end : next;
                } while (start.compareTo(end) < 0
                        && rows instanceof Seekable seekable
                        && seekable.trySeek(start));
            }
        }
    }

    /** Visits rows, and returns whether the visitor has stopped before their end. */
    private static boolean isStopped(
            KeyValueIterator<Bytes, byte[]> rows, Bytes end, BiPredicate<Bytes, byte[]> visitor) {
        while (rows.hasNext()) {
            KeyValue<Bytes, byte[]> row = rows.next();
            if (row.key.compareTo(end) < 0 && !visitor.test(row.key, row.value)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Decodes the first rows from {@code from} (inclusive) to {@code end} (exclusive).
     *
     * @param countMax at least 1
     */
    public <T> List<T> list(
            Bytes from, Bytes end, int countMax, BiFunction<Bytes, byte[], T> decode) {
        List<T> found = new ArrayList<>();
        scan(from, end, (key, row) -> found.add(decode.apply(key, row)) && found.size() < countMax);
        return found;
    }

    /** Like {@link #scan}, but in descending key order. */
    public void scanBackward(Bytes from, Bytes end, BiPredicate<Bytes, byte[]> visitor) {
        if (from.compareTo(end) >= 0) {
            return;
        }
        BiPredicate<Bytes, byte[]> ofVisible = skippingHidden(visitor);
        try (KeyValueIterator<Bytes, byte[]> rows = store.reverseRange(from, end)) {
            while (rows.hasNext()) {
                KeyValue<Bytes, byte[]> row = rows.next();
                if (row.key.compareTo(end) < 0 && !ofVisible.test(row.key, row.value)) {
                    return;
                }
            }
        }
    }

    private void write(Bytes key, byte @Nullable [] row) {
        if (writeListener != null) {
            writeListener.accept(key, row == null ? 0 : row.length);
        }
        DigestScan active = digestScan;
        if (active != null && active.hasPassed(key)) {
            active.onRowChanged(key, store.get(key), row);
        }
        if (dueCounter != null && dueCounter.hasPassed(key)) {
            dueCounter.onChanged((row == null ? 0 : 1) - (store.get(key) == null ? 0 : 1));
        }
        store.put(key, row); // Unlike delete(), this does not read the row first.
        if (row != null) {
            Map.Entry<Bytes, QueueHead> queue = queues.floorEntry(key);
            if (queue != null) {
                queue.getValue().onWritten(key);
            }
        } else if (key.equals(lastFound)) {
            lastFound = null;
        }
        CachedRow outdated = cache.remove(key);
        if (outdated != null) {
            cachedBytes.addAndGet(-outdated.bytes());
        }
    }
}
