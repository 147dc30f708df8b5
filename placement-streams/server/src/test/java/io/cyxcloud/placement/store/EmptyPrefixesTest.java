package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmptyPrefixesTest {
    @TempDir private Path directory;

    @Test
    void lookupsInTablesThatOnlyOtherBucketsUseStopReachingRocksDb() {
        String unused = "WdAAV";
        try (RocksStore store = RocksStore.open(directory, BoundedRocksDb.BUDGET_BYTES_MIN)) {
            unused.chars().forEach(table -> store.put(key(table, 2, 0), new byte[0]));
            for (int number = 0; number < 2_000; number++) {
                for (int table : unused.chars().toArray()) {
                    assertThat(store.get(key(table, 1, number))).isNull();
                }
                store.put(key('o', 1, number), null);
            }
            assertThat(store.missCount())
                    .isLessThan((long) unused.length() * EmptyPrefixes.MISSES_PER_PROBE);
        }
    }

    @Test
    void aRowBehindManyDeletedOnesIsFound() {
        try (RocksStore store = RocksStore.open(directory, BoundedRocksDb.BUDGET_BYTES_MIN)) {
            store.put(key('W', 1, 1_000), new byte[0]);
            for (int number = 0; number < 1_000; number++) {
                store.put(key('W', 1, number), null);
                assertThat(store.get(key('W', 1, number))).isNull();
                store.put(key('o', 1, number), null);
                assertThat(store.get(key('W', 1, 1_000))).isNotNull();
            }
        }
    }

    @Test
    void lookupsAgreeWithAMap() {
        long seed = Long.getLong("seed", System.nanoTime());
        Random random = new Random(seed);
        Map<Bytes, byte[]> model = new HashMap<>();
        try (RocksStore store = RocksStore.open(directory, BoundedRocksDb.BUDGET_BYTES_MIN)) {
            for (int step = 0; step < 30_000; step++) {
                byte[] key = key('a' + random.nextInt(2), random.nextInt(4), random.nextInt(2));
                assertThat(store.get(key))
                        .as("seed %d", seed)
                        .isEqualTo(model.get(Bytes.wrap(key)));
                if (random.nextInt(20) == 0) {
                    byte[] value = random.nextInt(3) == 0 ? new byte[] {(byte) step} : null;
                    model.put(Bytes.wrap(key), value);
                    if (random.nextInt(4) == 0) {
                        store.putAll(List.of(KeyValue.pair(key, value)));
                    } else {
                        store.put(key, value);
                    }
                }
            }
        }
    }

    private static byte[] key(int table, int bucket, int number) {
        return new KeyBuilder((char) table).uuid(new UUID(0, bucket)).number(number).key().get();
    }
}
