package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.model.MapStore;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

class DueCounterTest {
    @Test
    void readsEachEntryOnceAndFollowsWritesAndTheClock() {
        Rows rows = new Rows(new MapStore());
        DueCounter counter = rows.countDue(key(1));
        IntStream.range(0, 20_000).forEach(i -> rows.mark(key(i)));
        assertThat(counter.advance(key(7_001))).as("a step is bounded").isFalse();

        IntStream.of(0, 1, 1, 6_000, 8_000).forEach(i -> rows.drop(key(i)));
        rows.mark(key(2));
        assertThat(counter.advance(key(7_001))).isTrue();
        assertThat(counter.count()).isEqualTo(6_998);

        rows.mark(key(1));
        assertThat(counter.advance(key(7_002))).as("does not start again").isTrue();
        assertThat(counter.count()).isEqualTo(7_000);

        assertThat(counter.moveTo(key(11))).isTrue();
        assertThat(counter.count()).isEqualTo(10);
    }

    private static Bytes key(long dueMs) {
        return new KeyBuilder('O').number(dueMs).key();
    }
}
