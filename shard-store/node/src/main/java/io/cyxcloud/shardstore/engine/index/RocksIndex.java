package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.index.ShardIndex.DeadRecord;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A RocksDB shard index without a write-ahead log. Updates lost in a crash are replayed from the
 * segments, starting at the checkpoint. The checkpoint is written in the same batch as the entries
 * it covers, and RocksDB persists batches atomically and in order, so a surviving checkpoint
 * implies that all earlier entries survived.
 *
 * <p>Opening does not read a large index. RocksDB checks each block that it reads, and a failure
 * leaves a marker file. The next open then verifies everything, and replaces a damaged index.
 *
 * <p>Memory is two memtables and the block cache, which also holds the partitions of the filters
 * and block indexes. Thread-safe, but must not be used after {@link #close}.
 */
public final class RocksIndex implements ShardIndex {
    private static final Logger LOG = LoggerFactory.getLogger(RocksIndex.class);
    private static final long MEMTABLE_BYTES = 2L << 20;
    private static final int MEMTABLE_COUNT = 2;
    private static final double MEMTABLE_BLOOM_RATIO = 0.02;
    private static final long READ_ONLY_CACHE_BYTES = 2L << 20;
    private static final double CACHE_FILTER_SHARE = 0.8;

    /** 100 million shards take about 130 files. Reopening one would read its whole filter. */
    private static final long FILE_BYTES = 64L << 20;

    private static final int OPEN_FILES_MAX = 256;

    /** Every few flushes rewrite the first level, which by default has up to 256 MiB. */
    private static final long FIRST_LEVEL_BYTES = 16L << 20;

    /** Opening replays the manifest, which otherwise grows with every flush. */
    private static final long MANIFEST_BYTES_MAX = 1L << 20;

    /** Verifying this much at every open costs less than the replay of one segment. */
    static final long VERIFIED_BYTES_MAX = 4L << 20;

    private static final String SUSPECT_MARKER = "SUSPECT";
    private static final int BLOOM_BITS = 10;
    private static final byte[] EMPTY_VALUE = {};
    private static final byte[] FORMAT = {4};

    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
    private final Path directory;
    private final boolean readOnly;
    private final Cache cache;
    private final Options options;
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final RocksDB db;
    private boolean replacesDamaged;

    private RocksIndex(Path directory, long cacheBytes, boolean readOnly) throws RocksDBException {
        this.directory = directory;
        this.readOnly = readOnly;
        this.cache = new LRUCache(cacheBytes, -1, false, CACHE_FILTER_SHARE);
        BlockBasedTableConfig table =
                new BlockBasedTableConfig()
                        // A newer default would make a rollback rebuild the index.
                        .setFormatVersion(6)
                        .setBlockCache(cache)
                        .setFilterPolicy(bloom)
                        .setCacheIndexAndFilterBlocks(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true);
        this.options =
                new Options()
                        .setCreateIfMissing(!readOnly)
                        .setWriteBufferSize(MEMTABLE_BYTES)
                        .setMaxWriteBufferNumber(MEMTABLE_COUNT)
                        .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO)
                        .setMemtableWholeKeyFiltering(true)
                        .setTargetFileSizeBase(FILE_BYTES)
                        .setMaxBytesForLevelBase(FIRST_LEVEL_BYTES)
                        .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
                        .setMaxOpenFiles(OPEN_FILES_MAX)
                        .setTableCacheNumshardbits(0)
                        // otherwise opening reads the end of many table files
                        .setSkipStatsUpdateOnDbOpen(true)
                        .setKeepLogFileNum(2)
                        // preallocating the manifest would consume the space reserve
                        .setAllowFAllocate(false)
                        .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
                        .setStatsDumpPeriodSec(0)
                        .setTableFormatConfig(table);
        try {
            String path = directory.toString();
            this.db = readOnly ? RocksDB.openReadOnly(options, path) : RocksDB.open(options, path);
        } catch (RocksDBException e) {
            closeOptions();
            throw e;
        }
    }

    /** Opens the index, or replaces it with an empty one if it is damaged. */
    static RocksIndex open(Path directory, long cacheBytes) {
        RocksDB.loadLibrary();
        try {
            RocksIndex index = new RocksIndex(directory, cacheBytes, false);
            try {
                index.verifyIfSmallOrSuspect();
                if (index.checkOrInitFormat()) {
                    return index;
                }
            } catch (RocksDBException e) {
                index.close();
                throw e;
            }
            index.close();
            LOG.warn("index {} has a different format and will be rebuilt", directory);
        } catch (RocksDBException e) {
            if (DiskErrors.isFull(e)) {
                throw new IndexException(e); // the index is intact, and a rebuild would not fit
            }
            LOG.warn("index {} is unreadable and will be rebuilt: {}", directory, e.getMessage());
        }
        RocksIndex created = create(directory, cacheBytes);
        created.replacesDamaged = true;
        return created;
    }

    @Override
    public boolean replacesDamaged() {
        return replacesDamaged;
    }

    /** Replaces any existing index with an empty one. */
    static RocksIndex create(Path directory, long cacheBytes) {
        RocksDB.loadLibrary();
        deleteTree(directory);
        try {
            RocksIndex index = new RocksIndex(directory, cacheBytes, false);
            var _ = index.checkOrInitFormat();
            return index;
        } catch (RocksDBException e) {
            throw new IndexException(e);
        }
    }

    /** Opens the index of a stopped node without modifying it. */
    public static RocksIndex openReadOnly(Path directory) {
        RocksDB.loadLibrary();
        try {
            RocksIndex index = new RocksIndex(directory, READ_ONLY_CACHE_BYTES, true);
            try {
                byte[] format = index.db.get(IndexKeys.FORMAT);
                if (format != null && !Arrays.equals(format, FORMAT)) {
                    throw new RocksDBException(
                            "another version of CyxCloud wrote the index. Use that version, or start the disk, which rebuilds it");
                }
                return index;
            } catch (RocksDBException e) {
                index.close();
                throw e;
            }
        } catch (RocksDBException e) {
            throw new IndexException(e);
        }
    }

    /** Makes the next open verify the whole index. If that is lost, a read fails again. */
    public static void markSuspect(Path directory) {
        try {
            var _ = directory.resolve(SUSPECT_MARKER).toFile().createNewFile();
        } catch (IOException e) {
            LOG.debug("cannot mark index {} as suspect", directory, e);
        }
    }

    private void verifyIfSmallOrSuspect() throws RocksDBException {
        Path marker = directory.resolve(SUSPECT_MARKER);
        if (Files.exists(marker)
                || db.getLongProperty("rocksdb.live-sst-files-size") <= VERIFIED_BYTES_MAX) {
            db.verifyChecksum();
            var _ = marker.toFile().delete(); // A marker that stays only costs time.
        }
    }

    private IndexException failure(RocksDBException cause) {
        if (!readOnly && !DiskErrors.isFull(cause)) {
            markSuspect(directory);
        }
        return new IndexException(cause);
    }

    private boolean checkOrInitFormat() throws RocksDBException {
        if (db.get(IndexKeys.FORMAT) == null && db.get(IndexKeys.CHECKPOINT) == null) {
            // Write the format first, so that every non-empty index has it.
            db.put(unlogged, IndexKeys.FORMAT, FORMAT);
        }
        return Arrays.equals(db.get(IndexKeys.FORMAT), FORMAT);
    }

    @Override
    public Optional<IndexEntry> find(ShardId shard) {
        return value(IndexKeys.shard(shard)).map(IndexEntry::decode);
    }

    @Override
    public Optional<LogPoint> tombstone(ShardId shard) {
        return value(IndexKeys.tombstone(shard)).map(IndexKeys::point);
    }

    @Override
    public List<DeadRecord> deadRecords(ShardId shard) {
        List<DeadRecord> records = new ArrayList<>();
        scan(IndexKeys.deadPrefix(shard), (key, value) -> records.add(IndexKeys.dead(key, value)));
        return records;
    }

    @Override
    public boolean isWipePending(ShardId shard) {
        return value(IndexKeys.wipe(shard)).isPresent();
    }

    @Override
    public List<ShardId> pendingWipes() {
        List<ShardId> shards = new ArrayList<>();
        scan(IndexKeys.WIPES, (key, _) -> shards.add(IndexKeys.shard(key)));
        return shards;
    }

    @Override
    public long checksum() {
        return value(IndexKeys.CHECKSUM).map(IndexKeys::number).orElse(0L);
    }

    @Override
    public void apply(IndexChanges changes) {
        try (WriteBatch batch = new WriteBatch()) {
            for (var change : changes.shards.entrySet()) {
                byte[] key = IndexKeys.shard(change.getKey());
                set(batch, key, change.getValue().map(IndexEntry::encode));
            }
            for (var change : changes.tombstones.entrySet()) {
                byte[] key = IndexKeys.tombstone(change.getKey());
                set(batch, key, change.getValue().map(IndexKeys::encode));
            }
            for (DeadRecord dead : changes.deadAdded) {
                batch.put(IndexKeys.dead(dead), IndexKeys.encode(dead.recordBytes()));
            }
            for (DeadRecord dead : changes.deadRemoved) {
                batch.delete(IndexKeys.dead(dead));
            }
            for (var change : changes.pendingWipes.entrySet()) {
                byte[] key = IndexKeys.wipe(change.getKey());
                set(batch, key, change.getValue() ? Optional.of(EMPTY_VALUE) : Optional.empty());
            }
            for (var change : changes.liveBytes.entrySet()) {
                byte[] key = IndexKeys.live(change.getKey());
                set(batch, key, change.getValue().map(IndexKeys::encode));
            }
            for (var change : changes.obsolete.entrySet()) {
                byte[] key = IndexKeys.obsolete(change.getKey());
                set(batch, key, change.getValue() ? Optional.of(EMPTY_VALUE) : Optional.empty());
            }
            if (changes.checksumChange != 0) {
                batch.put(
                        IndexKeys.CHECKSUM, IndexKeys.encode(checksum() + changes.checksumChange));
            }
            if (changes.checkpoint != null) {
                batch.put(
                        IndexKeys.CHECKPOINT,
                        IndexKeys.encode(changes.checkpoint, changes.reservations));
            }
            db.write(unlogged, batch);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private static void set(WriteBatch batch, byte[] key, Optional<byte[]> value)
            throws RocksDBException {
        if (value.isPresent()) {
            batch.put(key, value.get());
        } else {
            batch.delete(key);
        }
    }

    @Override
    public Optional<LogPoint> checkpoint() {
        return value(IndexKeys.CHECKPOINT).map(IndexKeys::point);
    }

    @Override
    public List<LogPoint> reservations() {
        return value(IndexKeys.CHECKPOINT).map(IndexKeys::reservations).orElse(List.of());
    }

    @Override
    public Map<Long, Long> liveBytes() {
        Map<Long, Long> live = new HashMap<>();
        scan(
                IndexKeys.LIVE,
                (key, value) -> live.put(IndexKeys.segment(key), IndexKeys.number(value)));
        return live;
    }

    @Override
    public Set<Long> obsoleteSegments() {
        Set<Long> segments = new HashSet<>();
        scan(IndexKeys.OBSOLETE, (key, value) -> segments.add(IndexKeys.segment(key)));
        return segments;
    }

    @Override
    public LogPoint published() {
        return value(IndexKeys.PUBLISHED).map(IndexKeys::point).orElse(LogPoint.START);
    }

    @Override
    public void markPublished(LogPoint upTo) {
        putPosition(IndexKeys.PUBLISHED, upTo);
    }

    @Override
    public LogPoint scrubbed() {
        return value(IndexKeys.SCRUBBED).map(IndexKeys::point).orElse(LogPoint.START);
    }

    @Override
    public void markScrubbed(LogPoint upTo) {
        putPosition(IndexKeys.SCRUBBED, upTo);
    }

    private void putPosition(byte[] key, LogPoint point) {
        try {
            db.put(unlogged, key, IndexKeys.encode(point));
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void forEachAfter(Optional<ShardId> after, BiPredicate<ShardId, IndexEntry> visitor) {
        byte[] start = after.map(IndexKeys::shard).orElse(IndexKeys.SHARDS);
        scan(
                IndexKeys.SHARDS,
                start,
                (key, value) ->
                        Arrays.equals(key, start)
                                || visitor.test(IndexKeys.shard(key), IndexEntry.decode(value)));
    }

    @Override
    public void startFlush() {
        flush(false);
    }

    @Override
    public void flush() {
        flush(true);
    }

    private void flush(boolean waiting) {
        try (FlushOptions flushOptions = new FlushOptions().setWaitForFlush(waiting)) {
            db.flush(flushOptions);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        db.close();
        closeOptions();
        unlogged.close();
    }

    private void closeOptions() {
        options.close();
        cache.close();
        bloom.close();
    }

    private Optional<byte[]> value(byte[] key) {
        // RocksDB's JNI layer handles a missing key in get() with a C++ exception, which costs more
        // than the lookup. Every put looks up two missing keys.
        Holder<byte[]> cached = new Holder<>();
        if (!db.keyMayExist(key, cached)) {
            return Optional.empty();
        }
        byte[] value = cached.getValue();
        try {
            return Optional.ofNullable(value != null && value.length > 0 ? value : db.get(key));
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
        scan(
                prefix,
                prefix,
                (key, value) -> {
                    visitor.accept(key, value);
                    return true;
                });
    }

    private void scan(byte[] prefix, byte[] start, BiPredicate<byte[], byte[]> visitor) {
        // The bound stops the iterator from skipping over the deleted keys of later prefixes.
        try (Slice end = new Slice(IndexKeys.successor(prefix));
                ReadOptions bounded = new ReadOptions().setIterateUpperBound(end);
                var entries = db.newIterator(bounded)) {
            entries.seek(start);
            while (entries.isValid() && visitor.test(entries.key(), entries.value())) {
                entries.next();
            }
            entries.status();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private static void deleteTree(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (var tree = Files.walk(directory)) {
            List<Path> deepestFirst = new ArrayList<>(tree.toList());
            deepestFirst.sort(Comparator.reverseOrder());
            for (Path path : deepestFirst) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
