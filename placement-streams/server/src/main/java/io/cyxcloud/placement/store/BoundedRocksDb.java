package io.cyxcloud.placement.store;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/**
 * Configures all RocksDB stores of the process to share one memory budget. Blocks, indexes, filters
 * and write buffers together stay near the budget, regardless of the number of partitions.
 */
public final class BoundedRocksDb {
    static {
        RocksDB.loadLibrary();
        // A compaction occupies a core for about 100 ms, and no request waits for it.
        Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
    }

    public static final long BUDGET_BYTES_MIN = 48L << 20;

    private static final long WRITE_BUFFERS_BYTES_MIN = 16L << 20;

    /** A snapshot waits for a flush, and a scan passes the buffered versions of each row. */
    private static final long WRITE_BUFFERS_BYTES_MAX = 256L << 20;

    /** More than the files of a billion rows. Reopening a file would read its whole filter. */
    private static final int OPEN_FILES_MAX = 16_384;

    /**
     * Smaller than RocksDB's default of 1 MiB, with which the arenas of dozens of small stores
     * would exhaust the budget.
     */
    private static final long ARENA_BYTES = 256L << 10;

    static final double FILTER_BITS_PER_KEY = 10;

    /** The fraction of a write buffer used for its Bloom filter: ten bits per 60-byte row. */
    static final double BUFFER_FILTER_SHARE = 0.02;

    /** RocksDB's default of 64 shards would leave only 750 KiB each. */
    private static final int CACHE_SHARD_BITS = 4;

    /** The part of the cache from which data blocks cannot evict filters and indexes. */
    private static final double CACHE_FILTER_SHARE = 0.5;

    /** The compaction of any key range may rewrite this level as a whole. */
    private static final long BASE_LEVEL_BYTES = 64L << 20;

    /** Files double with each further level, so that a snapshot of a large store links few. */
    private static final long FILE_BYTES_MIN = 8L << 20;

    /** Each snapshot copies the manifest, which otherwise grows with every flush. */
    private static final long MANIFEST_BYTES_MAX = 256L << 10;

    /** More than the databases on one disk. */
    private static final int BLOCKED_THREADS_MAX = 64;

    private static final BloomFilter FILTER = new BloomFilter(FILTER_BITS_PER_KEY);

    /** Budgets by size in bytes. They are shared for the life of the process. */
    private static final Map<Long, Budget> BUDGETS = new ConcurrentHashMap<>();

    /** A block cache that is also charged for write buffers. */
    private record Budget(Cache cache, WriteBufferManager buffers, long buffersBytes) {
        static Budget of(long bytes) {
            Cache cache = new LRUCache(bytes, CACHE_SHARD_BITS, false, CACHE_FILTER_SHARE);
            long buffersBytes =
                    Math.clamp(bytes / 32, WRITE_BUFFERS_BYTES_MIN, WRITE_BUFFERS_BYTES_MAX);
            return new Budget(cache, new WriteBufferManager(buffersBytes, cache), buffersBytes);
        }
    }

    private BoundedRocksDb() {}

    /**
     * Adds background threads wherever work is queued. All databases of the process share these
     * threads, so a flush to a disk that hangs blocks the others. Opening a store undoes it.
     */
    public static void replaceBlockedThreads() {
        Env env = Env.getDefault();
        for (Priority pool : List.of(Priority.HIGH, Priority.LOW)) {
            if (env.getThreadPoolQueueLen(pool) > 0) {
                env.incBackgroundThreadsIfNeeded(BLOCKED_THREADS_MAX, pool);
            }
        }
    }

    /** Returns the options of one store. The caller must close them. */
    static Options options(long budgetBytes) {
        Budget budget = BUDGETS.computeIfAbsent(budgetBytes, Budget::of);
        Options options = new Options();
        // Only leveled compaction can rewrite a key range alone, which a purge needs. The last
        // level holds most rows, so only that is worth the CPU time of compression.
        options.setMaxBytesForLevelBase(BASE_LEVEL_BYTES);
        options.setTargetFileSizeBase(FILE_BYTES_MIN);
        options.setTargetFileSizeMultiplier(2);
        options.setCompressionType(CompressionType.NO_COMPRESSION);
        options.setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
        options.setIncreaseParallelism(Math.clamp(budgetBytes / (512L << 20), 2, 8));
        options.setMaxOpenFiles(OPEN_FILES_MAX);
        options.setTableCacheNumshardbits(2);
        options.setInfoLogLevel(InfoLogLevel.ERROR_LEVEL);
        options.setStatsDumpPeriodSec(0);
        options.setMaxManifestFileSize(MANIFEST_BYTES_MAX);
        BlockBasedTableConfig table = new BlockBasedTableConfig();
        table.setFormatVersion(6); // A newer default would make a rollback rebuild the stores.
        table.setBlockCache(budget.cache);
        table.setCacheIndexAndFilterBlocks(true);
        table.setCacheIndexAndFilterBlocksWithHighPriority(true);
        table.setPinTopLevelIndexAndFilter(true);
        table.setPinL0FilterAndIndexBlocksInCache(true);
        // A lookup that misses the cache reads 4 KiB of each, whatever the size of the file.
        table.setIndexType(IndexType.kTwoLevelIndexSearch);
        table.setPartitionFilters(true);
        table.setFilterPolicy(FILTER);
        options.setTableFormatConfig(table);
        options.setWriteBufferManager(budget.buffers);
        options.setWriteBufferSize(budget.buffersBytes / 4);
        options.setMaxWriteBufferNumber(2);
        options.setMemtablePrefixBloomSizeRatio(BUFFER_FILTER_SHARE);
        options.setMemtableWholeKeyFiltering(true);
        options.setArenaBlockSize(ARENA_BYTES);
        // Preallocating 4 MiB per manifest would use up the reserve on a full disk.
        options.setAllowFAllocate(false);
        return options;
    }
}
