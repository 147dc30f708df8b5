package io.cyxcloud.repair.streams;

import java.util.Map;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/**
 * Gives the repair stores of all partitions one small, shared memory budget. The stores hold only
 * outstanding repairs. They are queried for every stored shard, and Bloom filters serve those
 * lookups.
 */
public final class SmallRocksDb implements RocksDBConfigSetter {
    static {
        RocksDB.loadLibrary();
    }

    private static final long BUDGET_BYTES = 8L << 20;
    private static final long WRITE_BUFFERS_BYTES = 4L << 20;
    private static final long STORE_BUFFER_BYTES = 1L << 20;
    private static final long ARENA_BYTES = 64L << 10;
    private static final double FILTER_BITS_PER_KEY = 10;

    private static final BloomFilter FILTER = new BloomFilter(FILTER_BITS_PER_KEY);

    // Write buffers are also charged to this cache.
    private static final Cache CACHE = new LRUCache(BUDGET_BYTES, -1, false, 0.2);
    private static final WriteBufferManager BUFFERS =
            new WriteBufferManager(WRITE_BUFFERS_BYTES, CACHE);

    @Override
    public void setConfig(String storeName, Options options, Map<String, Object> configs) {
        BlockBasedTableConfig table = (BlockBasedTableConfig) options.tableFormatConfig();
        table.setBlockCache(CACHE);
        table.setCacheIndexAndFilterBlocks(true);
        // After the loss of a large disk, whole filters would not fit into the cache.
        table.setIndexType(IndexType.kTwoLevelIndexSearch);
        table.setPartitionFilters(true);
        table.setFilterPolicy(FILTER);
        options.setTableFormatConfig(table);
        options.setWriteBufferManager(BUFFERS);
        options.setWriteBufferSize(STORE_BUFFER_BYTES);
        options.setMaxWriteBufferNumber(2);
        options.setArenaBlockSize(ARENA_BYTES);
        options.setAllowFAllocate(false); // 4 MiB per manifest would use up a full disk's reserve
    }

    /** Does nothing, because the native objects are shared for the life of the process. */
    @Override
    public void close(String storeName, Options options) {}
}
