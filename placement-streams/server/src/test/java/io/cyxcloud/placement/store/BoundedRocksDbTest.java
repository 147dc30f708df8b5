package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class BoundedRocksDbTest {
    private static final long BUDGET_BYTES = 100L << 20;

    @TempDir private Path directory;

    private RocksDB open(String store) throws RocksDBException {
        BoundedRocksDb setter = new BoundedRocksDb();
        try (Options options = new Options()) {
            options.setCreateIfMissing(true).setTableFormatConfig(new BlockBasedTableConfig());
            setter.setConfig(store, options, Map.of(BoundedRocksDb.BUDGET_CONFIG, BUDGET_BYTES));
            return RocksDB.open(options, directory.resolve(store).toString());
        }
    }

    @Test
    void allStoresShareConfiguredBudget() throws RocksDBException {
        try (RocksDB one = open("one");
                RocksDB other = open("other")) {
            assertThat(other.getLongProperty("rocksdb.block-cache-capacity"))
                    .isEqualTo(BUDGET_BYTES);
            one.put(new byte[1], new byte[2 << 20]);
            assertThat(other.getLongProperty("rocksdb.block-cache-usage")).isGreaterThan(2 << 20);
        }
    }
}
