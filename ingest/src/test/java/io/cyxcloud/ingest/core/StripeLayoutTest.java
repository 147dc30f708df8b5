package io.cyxcloud.ingest.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StripeLayoutTest {
    /** The cell size is part of the storage format. */
    @ParameterizedTest
    @CsvSource({
        "1, 1088", "4, 320", "8, 192", "10, 128", "12, 128", "16, 128", "17, 64", "255, 64"
    })
    void cellSizeDependsOnlyOnTheDataShards(int dataShards, int cellKib) {
        assertThat(StripeLayout.streamCellBytes(dataShards)).isEqualTo(cellKib << 10);
    }

    @Test
    void agreesWithDealingOutTheBytes() {
        for (int k = 1; k <= 4; k++) {
            for (int shardBytes = 1; shardBytes <= 10; shardBytes++) {
                check(new StripeLayout(k, shardBytes, 3));
                check(StripeLayout.ofOneStripe(k, shardBytes));
            }
        }
    }

    private static void check(StripeLayout layout) {
        List<ShardRange> places = new ArrayList<>();
        for (int base = 0; base < layout.shardBytes(); base += layout.cellBytes()) {
            int end = Math.min(layout.shardBytes(), base + layout.cellBytes());
            for (int shard = 0; shard < layout.dataShards(); shard++) {
                for (int offset = base; offset < end; offset++) {
                    assertThat(layout.shardOf(places.size())).isEqualTo(shard);
                    assertThat(layout.bytesLeftInCell(places.size())).isEqualTo(end - offset);
                    places.add(new ShardRange(shard, offset, 1));
                }
            }
        }
        for (int from = 0; from < places.size(); from++) {
            for (int to = from + 1; to <= places.size(); to++) {
                Set<ShardRange> covered = new HashSet<>();
                for (ShardRange range : layout.ranges(from, to)) {
                    for (int offset = range.offset(); offset < range.end(); offset++) {
                        covered.add(new ShardRange(range.index(), offset, 1));
                    }
                }
                assertThat(covered).isEqualTo(new HashSet<>(places.subList(from, to)));
            }
        }
    }

    @Test
    void rejectsRangesOutsideTheChunk() {
        StripeLayout layout = StripeLayout.ofOneStripe(2, 5);
        assertThatThrownBy(() -> layout.ranges(0, 11))
                .isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> layout.ranges(4, 4)).isInstanceOf(IndexOutOfBoundsException.class);
    }
}
