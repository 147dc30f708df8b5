package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.testkit.IoCounters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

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

    @Test
    void aScanPassesNoTombstoneOutsideItsRange() throws RocksDBException {
        Bytes live = Bytes.wrap(new byte[] {50});
        // The counters belong to the thread, so any database shows them.
        try (RocksStore store = open("one");
                RocksDB meter = RocksDB.open(directory.resolve("meter").toString())) {
            for (byte key = 0; key < 100; key++) {
                store.put(new byte[] {key}, key == 50 ? new byte[0] : null);
            }
            meter.setPerfLevel(PerfLevel.ENABLE_COUNT);
            meter.getPerfContext().reset();
            for (boolean backward : List.of(false, true)) {
                try (var rows = store.range(live, live, backward)) {
                    assertThat(rows.next().key).isEqualTo(live);
                    assertThat(rows.hasNext()).isFalse();
                }
            }
            assertThat(meter.getPerfContext().getInternalDeleteSkippedCount()).isZero();

            try (var rows = store.range(live, Bytes.wrap(new byte[] {60}), true)) {
                assertThat(rows.hasNext()).isTrue();
            }
            assertThat(meter.getPerfContext().getInternalDeleteSkippedCount()).isEqualTo(10);
        }
    }

    @Test
    void aLookupReadsLittleOfAFilterThatExceedsTheCache() throws IOException {
        try (RocksStore store = RocksStore.open(directory, 256 << 10)) {
            store.putAll(
                    IntStream.range(0, 200_000)
                            .mapToObj(i -> KeyValue.pair(key(2 * i), new byte[1]))
                            .toList());
            store.compact(List.of(KeyRange.of(key(0), key(400_000))));
            long before = IoCounters.bytesReadByThread();
            for (int i = 0; i < 100; i++) {
                assertThat(store.get(key(4_000 * i + 1))).isNull();
            }
            assertThat(IoCounters.bytesReadByThread() - before).isLessThan(100 * (32 << 10));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedRowsThatScansKeepPassingAreCompacted(boolean backward) {
        int last = 100_000;
        try (RocksStore store = open("one")) {
            IntStream.rangeClosed(0, last).forEach(i -> store.put(key(i), new byte[1]));
            store.compact(List.of(KeyRange.of(key(0), key(last))));
            store.putAll(
                    IntStream.range(1, last)
                            .mapToObj(i -> KeyValue.pair(key(i), (byte[]) null))
                            .toList());

            Optional<KeyRange> gap = Optional.empty();
            for (int scan = 0; scan < 1_000 && gap.isEmpty(); scan++) {
                try (var rows = store.range(Bytes.wrap(key(0)), Bytes.wrap(key(last)), backward)) {
                    assertThat(rows).toIterable().hasSize(2);
                }
                gap = store.takeSlowGap();
            }

            assertThat(gap).contains(KeyRange.of(key(0), key(last)));
            store.compact(List.of(gap.orElseThrow()));
            assertThat(store.hasManyDeletedRows(gap.orElseThrow())).isFalse();
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
