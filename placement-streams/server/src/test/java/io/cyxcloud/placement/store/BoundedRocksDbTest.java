package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoundedRocksDbTest {
    private static final long BUDGET_BYTES = 100L << 20;

    @TempDir private Path directory;

    private RocksStore open(String store) {
        return RocksStore.open(directory.resolve(store), BUDGET_BYTES);
    }

    @Test
    void allStoresShareConfiguredBudget() {
        try (RocksStore one = open("one");
                RocksStore other = open("other")) {
            assertThat(other.property("rocksdb.block-cache-capacity")).isEqualTo(BUDGET_BYTES);
            one.put(new byte[1], new byte[2 << 20]);
            assertThat(other.property("rocksdb.block-cache-usage")).isGreaterThan(2 << 20);
        }
    }
}
