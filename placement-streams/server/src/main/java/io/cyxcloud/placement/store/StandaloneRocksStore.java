package io.cyxcloud.placement.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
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
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/**
 * A {@link RocksStore} in its own directory, used without Kafka Streams. Writes are durable only
 * after it is closed, so a process that dies earlier must start again. Not thread-safe.
 *
 * <p>Recently read or written rows are cached in a map and written to RocksDB in batches. A fold
 * accesses a few rows often, and a RocksDB call costs more than the rest of its work.
 */
public final class StandaloneRocksStore implements BytesStore {
    private static final long WRITE_BUFFER_BYTES = 16L << 20;
    private static final int FILES_BEFORE_COMPACTION = 8;
    private static final int OPEN_FILES_MAX = 256;
    private static final long CACHE_BYTES = 32L << 20;
    private static final long SMALL_BYTES = 8L << 20;

    /** A compaction holds this much of each input file. RocksDB's default is 2 MiB. */
    private static final long READAHEAD_BYTES = 256L << 10;

    /**
     * Small enough for the rows to stay in a core's own cache and to be dropped before the next
     * garbage collection.
     */
    private static final int RECENT_ROWS_MAX = 2_000;

    private static final long RECENT_BYTES_MAX = 16L << 20;

    private final String name;
    private final LRUCache cache;
    private final BloomFilter filter = new BloomFilter(BoundedRocksDb.FILTER_BITS_PER_KEY);
    private final RocksStore db;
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
        this(directory, WRITE_BUFFER_BYTES, CACHE_BYTES);
    }

    private StandaloneRocksStore(Path directory, long writeBufferBytes, long cacheBytes) {
        if (Files.exists(directory)) {
            throw new IllegalStateException(directory + " already exists");
        }
        this.name = String.valueOf(directory.getFileName());
        this.cache = new LRUCache(cacheBytes);
        Options options =
                new Options()
                        .setLevel0FileNumCompactionTrigger(FILES_BEFORE_COMPACTION)
                        .setWriteBufferSize(writeBufferBytes)
                        .setMaxBytesForLevelBase(2 * FILES_BEFORE_COMPACTION * writeBufferBytes)
                        .setCompactionReadaheadSize(READAHEAD_BYTES)
                        .setMaxOpenFiles(OPEN_FILES_MAX)
                        .setMemtableWholeKeyFiltering(true)
                        .setMemtablePrefixBloomSizeRatio(BoundedRocksDb.BUFFER_FILTER_SHARE)
                        // Files above the bottom level are soon rewritten.
                        .setCompressionType(CompressionType.NO_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setTableFormatConfig(
                                new BlockBasedTableConfig()
                                        .setBlockCache(cache)
                                        // Outside the cache, these would grow with the rows.
                                        .setCacheIndexAndFilterBlocks(true)
                                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                                        .setPartitionFilters(true)
                                        .setFilterPolicy(filter));
        db = new RocksStore(directory, options);
    }

    /** Creates a store with 24 MiB of write buffers and cache, for rows that are mostly scanned. */
    public static StandaloneRocksStore small(Path directory) {
        return new StandaloneRocksStore(directory, SMALL_BYTES, SMALL_BYTES);
    }

    long nativeBytes() {
        return cache.getUsage()
                + db.property("rocksdb.size-all-mem-tables")
                + db.property("rocksdb.estimate-table-readers-mem");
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
        byte[] row = db.get(key.get());
        cachedRows.put(key, new CachedRow(row, false));
        accountCached(row);
        return row;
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
        return db.range(from, to, false);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        flushRange(from, to);
        return db.range(from, to, true);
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
        db.flush();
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
        try {
            if (open) {
                flush();
            }
        } finally {
            discard();
        }
    }

    /** Closes the store without writing its latest rows. */
    public void discard() {
        open = false;
        db.close();
        filter.close();
        cache.close();
    }

    private void accountCached(byte @Nullable [] recentRow) {
        recentBytes += recentRow == null ? 0 : recentRow.length;
        if (cachedRows.size() >= RECENT_ROWS_MAX || recentBytes >= RECENT_BYTES_MAX) {
            flushDirty();
            // Keeping a table's dirty keys sorted pays off only while the table is being scanned.
            unwrittenByTable.clear();
        }
    }

    private void flushDirty() {
        db.putAll(
                cachedRows.entrySet().stream()
                        .filter(entry -> entry.getValue().dirty())
                        .map(entry -> KeyValue.pair(entry.getKey().get(), entry.getValue().row()))
                        .toList());
        cachedRows.clear();
        unwrittenByTable.values().forEach(NavigableSet::clear);
        recentBytes = 0;
    }

    /**
     * A cached row, which is null if the row does not exist. It is dirty until it is written to
     * RocksDB.
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record CachedRow(byte @Nullable [] row, boolean dirty) {}
}
