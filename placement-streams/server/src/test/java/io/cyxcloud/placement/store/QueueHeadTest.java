package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.testkit.Seeds;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

class QueueHeadTest {
    private static final Bytes QUEUE = StoreKeys.table('i');

    @Test
    void aSearchStartsWhereTheLastEndedAndMissesNoConcurrentWrite() {
        QueueHead head = new QueueHead(QUEUE);
        var _ = head.advance((_, _) -> key(5));
        Bytes found =
                head.advance((from, _) -> {
                    assertThat(from).isEqualTo(key(5));
                    head.onWritten(key(7));
                    return key(9);
                });
        assertThat(found).isEqualTo(key(7));
    }

    @Test
    void theHeadIsTheFirstRowAfterAnyWrites() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        Rows rows = new Rows(new MapStore());
        NavigableSet<Bytes> model = new TreeSet<>(List.of(StoreKeys.after(QUEUE)));
        for (int i = 0; i < 1_000; i++) {
            Bytes key = key(random.nextInt(5));
            if (model.add(key)) {
                rows.mark(key);
            } else {
                model.remove(key);
                rows.drop(key);
            }
            rows.mark(new KeyBuilder(random.nextBoolean() ? 'h' : 'j').number(i).key());
            assertThat(rows.head(QUEUE)).as("-Dseed=%d", seed).isEqualTo(model.first());
        }
    }

    private static Bytes key(long number) {
        return new KeyBuilder('i').number(number).key();
    }
}
