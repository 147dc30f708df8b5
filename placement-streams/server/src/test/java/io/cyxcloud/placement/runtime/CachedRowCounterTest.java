package io.cyxcloud.placement.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.store.Rows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

class CachedRowCounterTest {
    private static final int ROWS = 2_345;

    private final MapStore store = new MapStore();
    private final Rows rows = new Rows(store);
    private final OpenPartition<Void> open = new OpenPartition<>(0, -1, null);
    private final List<Counting> tallies = new ArrayList<>();
    private final CachedRowCounter<Integer> counts =
            new CachedRowCounter<>(
                    open,
                    rows,
                    'c',
                    () -> {
                        tallies.add(new Counting());
                        return tallies.getLast();
                    });
    private Runnable atEachRow = () -> {};

    private final class Counting implements CachedRowCounter.Tally<Integer> {
        private int count;

        @Override
        public void add(Bytes key, byte[] row) {
            atEachRow.run();
            count++;
        }

        @Override
        public Integer counts() {
            return count;
        }
    }

    @Test
    void allRowsOfTheTableAreCountedAndNoOthers() throws Exception {
        fill();
        put("b-before");
        put("d-after");
        assertThat(counts.take(soon())).isEqualTo(ROWS);
    }

    @Test
    void cachesCountsToLimitScanningToATenthOfTheTime() throws Exception {
        fill();
        // 47 ms in total, so the result is cached for nine times as long
        atEachRow = CachedRowCounterTest::takeAWhile;
        assertThat(counts.take(soon())).isEqualTo(ROWS);
        put("c-new");
        assertThat(counts.take(soon())).isEqualTo(ROWS);
        assertThat(tallies).hasSize(1);
    }

    @Test
    void scanThatOutlastsAQueryResumesWithTheNext() throws Exception {
        fill();
        long expiredDeadline = System.nanoTime() - 1;
        assertThatThrownBy(() -> counts.take(expiredDeadline)).isInstanceOf(TimeoutException.class);
        for (int queries = 0; queries < 10 && tallies.getFirst().count < ROWS; queries++) {
            try {
                assertThat(counts.take(justTooLate())).isEqualTo(ROWS);
            } catch (TimeoutException e) {
                assertThat(tallies.getFirst().count).isLessThan(ROWS);
            }
        }
        assertThat(counts.take(soon())).isEqualTo(ROWS);
        assertThat(tallies).hasSize(1);
    }

    @Test
    void closedPartitionRejectsQueries() throws Exception {
        fill();
        assertThat(counts.take(soon())).isEqualTo(ROWS);
        open.close();
        assertThatThrownBy(() -> counts.take(soon())).isInstanceOf(NotServedException.class);
    }

    private void fill() {
        for (int i = 0; i < ROWS; i++) {
            put("c-" + i);
        }
    }

    private void put(String key) {
        store.put(Bytes.wrap(key.getBytes(StandardCharsets.UTF_8)), new byte[1]);
    }

    private static void takeAWhile() {
        long until = System.nanoTime() + 20_000;
        while (System.nanoTime() < until) {
            Thread.onSpinWait();
        }
    }

    private static long soon() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    }

    /** Returns a deadline that allows only for acquiring the free permit and one scan step. */
    private static long justTooLate() {
        return System.nanoTime() + 1;
    }
}
