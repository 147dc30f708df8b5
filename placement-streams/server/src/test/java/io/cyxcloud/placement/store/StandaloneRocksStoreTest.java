package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the replay store with an in-memory map. */
class StandaloneRocksStoreTest {
    private static final int OPERATIONS = Repetitions.of("operations", 13_000, 30_000);
    private static final int KEYS = 3_000;

    /** Every second phase has no scans and writes more rows than the cache holds. */
    private static final int PHASE_OPERATIONS = 6_000;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void behavesLikeSortedMap(@TempDir Path directory) {
        StandaloneRocksStore rows = new StandaloneRocksStore(directory.resolve("rows"));
        MapStore model = new MapStore();
        for (int i = 0; i < OPERATIONS; i++) {
            Bytes key = key();
            boolean scans = i / PHASE_OPERATIONS % 2 == 0;
            switch (random.nextInt(scans ? 0 : 1, 20)) {
                case 0 -> {
                    Bytes other = key();
                    Bytes from = key.compareTo(other) < 0 ? key : other;
                    Bytes to = key.compareTo(other) < 0 ? other : key;
                    assertThat(listed(rows.range(from, to)))
                            .as("-Dseed=%d", seed)
                            .isEqualTo(listed(model.range(from, to)));
                    assertThat(listed(rows.reverseRange(from, to)))
                            .as("backwards, -Dseed=%d", seed)
                            .isEqualTo(listed(model.reverseRange(from, to)));
                }
                case 1, 2, 3 -> {
                    var _ = rows.delete(key);
                    var _ = model.delete(key);
                }
                case 4, 5, 6, 7, 8, 9, 10 ->
                        assertThat(rows.get(key)).as("-Dseed=%d", seed).isEqualTo(model.get(key));
                default -> {
                    byte[] row = new byte[random.nextInt(3) == 0 ? 2_000 : 20];
                    random.nextBytes(row);
                    rows.put(key, row);
                    model.put(key, row);
                }
            }
        }
        rows.close();
        assertThatThrownBy(() -> new StandaloneRocksStore(directory.resolve("rows")))
                .hasMessageContaining("already exists");
    }

    private Bytes key() {
        // Keys are spread over several tables, so that only some of them are being scanned.
        String key = "" + "ovt".charAt(random.nextInt(3)) + random.nextInt(KEYS);
        return Bytes.wrap(key.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> listed(KeyValueIterator<Bytes, byte[]> rows) {
        List<String> found = new ArrayList<>();
        try (rows) {
            while (rows.hasNext()) {
                var row = rows.next();
                found.add(row.key + " " + row.value.length + " " + row.value[0]);
            }
        }
        return found;
    }

    @Test
    void aSmallStoreKeepsFewOfItsRowsInMemory(@TempDir Path parent) {
        var store = StandaloneRocksStore.small(parent.resolve("rows"));
        try {
            for (int i = 0; i < 40_000; i++) {
                store.put(new KeyBuilder('t').number(i).key(), new byte[1_000]);
            }
            store.flush();
            try (var all = store.all()) {
                all.forEachRemaining(row -> assertThat(row.value).hasSize(1_000));
            }
            assertThat(store.nativeBytes()).isLessThan(30 << 20);
        } finally {
            store.discard();
        }
    }
}
