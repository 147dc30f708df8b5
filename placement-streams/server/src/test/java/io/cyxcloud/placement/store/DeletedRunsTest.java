package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class DeletedRunsTest {
    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final NavigableSet<Bytes> model = new TreeSet<>();

    @TempDir private Path directory;

    @Test
    void theFirstScanAfterConcurrentBulkDeletionsPassesFewTombstones() throws RocksDBException {
        int count = 40_000;
        // The counters belong to the thread, so any database shows them.
        try (RocksStore store = open();
                RocksDB meter = RocksDB.open(directory.resolve("meter").toString())) {
            IntStream.rangeClosed(0, count + 1).forEach(i -> store.put(key(i).get(), new byte[0]));
            store.flush();
            for (int batch = 0; batch < count / 250; batch++) { // Four requests take turns.
                int first = 1 + batch / 16 * 4_000 + batch % 4 * 1_000 + batch / 4 % 4 * 250;
                IntStream.range(first, first + 250).forEach(i -> store.put(key(i).get(), null));
            }
            for (int i = 2 * count; i < 3 * count; i++) { // Each of these leaves a run of one row.
                store.put(key(i).get(), i % 2 == 0 ? new byte[0] : null);
            }
            meter.setPerfLevel(PerfLevel.ENABLE_COUNT);
            meter.getPerfContext().reset();

            assertThat(scan(store, 0, count + 1)).containsExactly(key(0), key(count + 1));
            assertThat(scan(store, 1, count + 1)).containsExactly(key(count + 1));
            assertThat(meter.getPerfContext().getInternalDeleteSkippedCount()).isLessThan(4_000);
        }
    }

    @Test
    void aRowBehindMoreTombstonesThanASearchPassesIsFound() {
        try (RocksStore store = open()) {
            store.putAll(
                    IntStream.range(1, 12_000)
                            .mapToObj(i -> KeyValue.pair(key(i).get(), i == 1 ? new byte[0] : null))
                            .toList());
            IntStream.range(12_000, 13_000).forEach(i -> store.put(key(i).get(), null));
            assertThat(scan(store, 0, 13_000)).containsExactly(key(1));
        }
    }

    @Test
    void scansAgreeWithASet() {
        try (RocksStore store = open()) {
            for (int step = 1; step < 2_000; step++) {
                int first = random.nextInt(200);
                for (int i = first + random.nextInt(30); i >= first; i--) {
                    model.remove(key(i));
                    store.put(key(i).get(), null);
                }
                Bytes written = key(random.nextInt(200));
                model.add(written);
                if (step % 50 == 0) {
                    store.putAll(List.of(KeyValue.pair(written.get(), new byte[0])));
                } else {
                    store.put(written.get(), new byte[0]);
                }
                if (step % 500 == 0) {
                    store.flush();
                }
                int from = random.nextInt(200);
                int to = from + random.nextInt(200);
                assertThat(scan(store, from, to))
                        .as("seed %d", seed)
                        .isEqualTo(List.copyOf(model.subSet(key(from), true, key(to), true)));
            }
        }
    }

    @Test
    void noRunEverHasARow() {
        DeletedRuns.Search search =
                (from, to) -> {
                    Bytes last = model.tailSet(from, true).floor(to);
                    return random.nextInt(10) == 0
                            ? null
                            : Objects.requireNonNullElse(last, DeletedRuns.NO_ROW);
                };
        DeletedRuns runs = DeletedRuns.NONE;
        for (int step = 0; step < 20_000; step++) {
            Bytes key = key(random.nextInt(20));
            if (random.nextInt(3) == 0) {
                model.add(key);
                runs = runs.withRow(key);
            } else {
                model.remove(key);
                runs = random.nextBoolean() ? runs : runs.withDeleted(key, step, search);
            }
            Bytes from = key(random.nextInt(20));
            assertThat(model.subSet(from, Objects.requireNonNullElse(runs.endOf(from), from)))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    private RocksStore open() {
        return RocksStore.open(directory.resolve("store"), BoundedRocksDb.BUDGET_BYTES_MIN);
    }

    private static List<Bytes> scan(RocksStore store, int from, int to) {
        List<Bytes> keys = new ArrayList<>();
        try (var rows = store.range(key(from), key(to), false)) {
            rows.forEachRemaining(row -> keys.add(row.key));
        }
        return keys;
    }

    /** An odd key is the immediate successor of the one before it. */
    private static Bytes key(int number) {
        return Bytes.wrap(
                ByteBuffer.allocate(Integer.BYTES + number % 2).putInt(number / 2).array());
    }
}
