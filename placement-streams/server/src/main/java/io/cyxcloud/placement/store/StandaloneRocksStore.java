package io.cyxcloud.placement.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB store in its own directory, used without Kafka Streams. Writes are durable only after
 * it is closed, so a process that dies earlier must start again. Not thread-safe.
 *
 * <p>Recently read or written rows are cached in a map and written to RocksDB in batches. A fold
 * accesses a few rows often, and a RocksDB call costs more than the rest of its work.
 */
public final class StandaloneRocksStore implements BytesStore {
    private static final long WRITE_BUFFER_BYTES = 16L << 20;
    private static final int FILES_BEFORE_COMPACTION = 8;
    private static final long CACHE_BYTES = 32L << 20;

    /**
     * Small enough for the rows to stay in a core's own cache and to be dropped before the next
     * garbage collection.
     */
    private static final int RECENT_ROWS_MAX = 2_000;

    private static final long RECENT_BYTES_MAX = 16L << 20;

    private final String name;
    private final LRUCache cache = new LRUCache(CACHE_BYTES);
    private final BloomFilter filter = new BloomFilter(BoundedRocksDb.FILTER_BITS_PER_KEY);
    private final Options options;
    private final WriteOptions noWal = new WriteOptions().setDisableWAL(true);
    private final RocksDB db;
    private final BlockedBloomFilter writtenKeys = new BlockedBloomFilter();
    private final Map<Bytes, CachedRow> cachedRows = new HashMap<>();
    private final Map<Byte, NavigableSet<Bytes>> unwrittenByTable = new HashMap<>();
    private long recentBytes;
    private long writes;
    private boolean open = true;

    static {
        RocksDB.loadLibrary();
    }

    /**
     * Creates a store.
     *
     * @param directory the store's directory; it must not exist, but its parent must
     * @throws IllegalStateException if the directory exists or cannot be created
     */
    public StandaloneRocksStore(Path directory) {
        if (Files.exists(directory)) {
            throw new IllegalStateException(directory + " already exists");
        }
        this.name = String.valueOf(directory.getFileName());
        this.options =
                new Options()
                        .setCreateIfMissing(true)
                        .setLevel0FileNumCompactionTrigger(FILES_BEFORE_COMPACTION)
                        .setWriteBufferSize(WRITE_BUFFER_BYTES)
                        .setMemtableWholeKeyFiltering(true)
                        .setMemtablePrefixBloomSizeRatio(BoundedRocksDb.BUFFER_FILTER_SHARE)
                        // Files above the bottom level are soon rewritten.
                        .setCompressionType(CompressionType.NO_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setTableFormatConfig(
                                new BlockBasedTableConfig()
                                        .setBlockCache(cache)
                                        .setFilterPolicy(filter));
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw new IllegalStateException(directory + ": " + e.getMessage(), e);
        }
    }

    /** Returns the number of puts and deletes so far. */
    public long writeCount() {
        return writes;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        CachedRow known = cachedRows.get(key);
        if (known != null) {
            return known.row();
        }
        if (!writtenKeys.mightContain(key.get())) {
            return null;
        }
        try {
            byte[] row = db.get(key.get());
            cachedRows.put(key, new CachedRow(row, false));
            accountCached(row);
            return row;
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        writes++;
        CachedRow before = cachedRows.put(key, new CachedRow(value, true));
        if (before == null || !before.dirty()) {
            writtenKeys.add(key.get());
            NavigableSet<Bytes> unwritten = unwrittenByTable.get(key.get()[0]);
            if (unwritten != null) {
                unwritten.add(key);
            }
        }
        accountCached(value);
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        put(key, null);
        return null; // No caller uses the previous value.
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        flushRange(from, to);
        return new Range(db.newIterator(), from, to, false);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        flushRange(from, to);
        return new Range(db.newIterator(), from, to, true);
    }

    /** Ensures that RocksDB has all dirty rows in the key range. */
    private void flushRange(Bytes from, Bytes to) {
        byte table = from.get().length == 0 ? 0 : from.get()[0];
        boolean singleTable =
                table == to.get()[0] || (to.get().length == 1 && to.get()[0] == table + 1);
        NavigableSet<Bytes> unwritten = singleTable ? unwrittenByTable.get(table) : null;
        if (unwritten == null || !unwritten.subSet(from, true, to, true).isEmpty()) {
            flushDirty();
        }
        if (singleTable) {
            unwrittenByTable.computeIfAbsent(table, _ -> new TreeSet<>());
        }
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return range(Bytes.wrap(new byte[0]), Bytes.wrap(new byte[] {(byte) 0xFF}));
    }

    @Override
    public long approximateNumEntries() {
        return writes;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {}

    /** Blocks until all rows are in SST files. */
    @Override
    public void flush() {
        flushDirty();
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            db.flush(wait);
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        open = false;
        try {
            flush();
        } finally {
            db.close();
            noWal.close();
            options.close();
            filter.close();
            cache.close();
        }
    }

    private void accountCached(byte @Nullable [] recentRow) {
        recentBytes += recentRow == null ? 0 : recentRow.length;
        if (cachedRows.size() >= RECENT_ROWS_MAX || recentBytes >= RECENT_BYTES_MAX) {
            flushDirty();
            // Keeping a table's dirty keys sorted pays off only while the table is being scanned.
            unwrittenByTable.clear();
        }
    }

    /**
     * Writes the dirty rows in key order, which lets RocksDB start each insert from the previous
     * position.
     */
    private void flushDirty() {
        List<Map.Entry<Bytes, CachedRow>> dirty =
                cachedRows.entrySet().stream()
                        .filter(entry -> entry.getValue().dirty())
                        .sorted((a, b) ->
                                Arrays.compareUnsigned(a.getKey().get(), b.getKey().get()))
                        .toList();
        try (WriteBatch batch = new WriteBatch()) {
            for (Map.Entry<Bytes, CachedRow> entry : dirty) {
                byte[] row = entry.getValue().row();
                if (row == null) {
                    batch.delete(entry.getKey().get());
                } else {
                    batch.put(entry.getKey().get(), row);
                }
            }
            db.write(noWal, batch);
        } catch (RocksDBException e) {
            throw failed(e);
        }
        cachedRows.clear();
        unwrittenByTable.values().forEach(NavigableSet::clear);
        recentBytes = 0;
    }

    private static IllegalStateException failed(RocksDBException e) {
        return new IllegalStateException(e.getMessage(), e);
    }

    /**
     * A cached row, which is null if the row does not exist. It is dirty until it is written to
     * RocksDB.
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record CachedRow(byte @Nullable [] row, boolean dirty) {}

    /** Iterates over an inclusive key range in either direction. */
    private static final class Range implements KeyValueIterator<Bytes, byte[]> {
        private final RocksIterator rows;
        private final Bytes from;
        private final Bytes to;
        private final boolean backwards;

        Range(RocksIterator rows, Bytes from, Bytes to, boolean backwards) {
            this.rows = rows;
            this.from = from;
            this.to = to;
            this.backwards = backwards;
            if (backwards) {
                rows.seekForPrev(to.get());
            } else {
                rows.seek(from.get());
            }
        }

        @Override
        public boolean hasNext() {
            if (!rows.isValid()) {
                return false;
            }
            Bytes key = Bytes.wrap(rows.key());
            return backwards ? key.compareTo(from) >= 0 : key.compareTo(to) <= 0;
        }

        @Override
        public KeyValue<Bytes, byte[]> next() {
            if (!rows.isValid()) {
                throw new NoSuchElementException();
            }
            KeyValue<Bytes, byte[]> row = KeyValue.pair(Bytes.wrap(rows.key()), rows.value());
            if (backwards) {
                rows.prev();
            } else {
                rows.next();
            }
            return row;
        }

        @Override
        public Bytes peekNextKey() {
            return Bytes.wrap(rows.key());
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
