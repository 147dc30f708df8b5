package io.cyxcloud.placement.streams;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Env;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/**
 * One memory budget for all stores of the process: blocks, indexes, filters and write buffers
 * together stay at about what {@link #BUDGET_CONFIG} says, whatever the number of partitions.
 */
public final class BoundedRocksDb implements RocksDBConfigSetter {
    static {
        RocksDB.loadLibrary();
        // a compaction takes a core for a tenth of a second, and nobody waits for it
        Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
    }

    /** Among Kafka Streams' properties: bytes, as a Long; without it {@link #BUDGET_BYTES_MIN}. */
    public static final String BUDGET_CONFIG = "cyxcloud.stores.budget.bytes";

    public static final long BUDGET_BYTES_MIN = 48L << 20;

    private static final long WRITE_BUFFERS_BYTES = 16L << 20;

    /** A store's own limit; the shared one is what counts. */
    private static final long STORE_BUFFER_BYTES = 4L << 20;

    /** Smaller than RocksDB's 1 MiB: dozens of small stores would take the budget by arenas. */
    private static final long ARENA_BYTES = 256L << 10;

    static final double FILTER_BITS_PER_KEY = 10;

    /** Of a write buffer: ten bits for a row of 60 bytes. */
    static final double BUFFER_FILTER_SHARE = 0.02;

    /**
     * A file's index and filter have to fit into one shard, or each look-up reads them anew; of
     * RocksDB's 64 shards each would have 750 KiB.
     */
    private static final int CACHE_SHARD_BITS = 2;

    /** By their bytes; Kafka Streams makes a setter for each store. */
    private static final Map<Long, Budget> BUDGETS = new ConcurrentHashMap<>();

    /** The cache is charged for write buffers as well. */
    private record Budget(Cache cache, WriteBufferManager buffers) {
        static Budget of(long bytes) {
            Cache cache = new LRUCache(bytes, CACHE_SHARD_BITS, false, 0.2);
            return new Budget(cache, new WriteBufferManager(WRITE_BUFFERS_BYTES, cache));
        }
    }

    @Override
    public void setConfig(String storeName, Options options, Map<String, Object> configs) {
        long bytes = (Long) configs.getOrDefault(BUDGET_CONFIG, BUDGET_BYTES_MIN);
        Budget budget = BUDGETS.computeIfAbsent(bytes, Budget::of);
        BlockBasedTableConfig table = (BlockBasedTableConfig) options.tableFormatConfig();
        table.setBlockCache(budget.cache);
        table.setCacheIndexAndFilterBlocks(true);
        table.setCacheIndexAndFilterBlocksWithHighPriority(true);
        table.setPinTopLevelIndexAndFilter(true);
        table.setPinL0FilterAndIndexBlocksInCache(true);
        table.setFilterPolicy(new BloomFilter(FILTER_BITS_PER_KEY));
        options.setTableFormatConfig(table);
        options.setWriteBufferManager(budget.buffers);
        options.setWriteBufferSize(STORE_BUFFER_BYTES);
        options.setMaxWriteBufferNumber(2);
        options.setMemtablePrefixBloomSizeRatio(BUFFER_FILTER_SHARE);
        options.setMemtableWholeKeyFiltering(true);
        // Kafka Streams leaves the largest file without a filter; each new key is a miss there
        options.setOptimizeFiltersForHits(false);
        options.setArenaBlockSize(ARENA_BYTES);
        options.setAllowFAllocate(false); // 4 MiB per manifest would use up a full disk's reserve
    }

    /** Nothing: cache and buffers are shared for the life of the process. */
    @Override
    public void close(String storeName, Options options) {}
}
