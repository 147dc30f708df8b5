package io.cyxcloud.repair.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.repair.row.RepairRow;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the start of the grace period. The scenario files cover the rest of the fold. */
class RepairFoldTest {
    private static final ChunkId CHUNK = new ChunkId(new StreamId(new UUID(1, 2)), 0);
    private static final ChunkLayout SURVEY =
            new ChunkLayout("STANDARD", RedundancyScheme.RS_10_4, 100, List.of());

    private static RepairRow applyDegraded(
            @Nullable RepairRow row, long eventMs, long nowMs, int... gone) {
        List<Integer> missing = Arrays.stream(gone).boxed().toList();
        RepairRow after =
                RepairFold.apply(
                        row,
                        new ChunkDegraded(CHUNK, missing, 14 - gone.length, SURVEY),
                        eventMs,
                        nowMs);
        assertThat(after).isNotNull();
        return after;
    }

    @Test
    void gracePeriodFollowsCurrentlyMissingShards() {
        RepairRow first = applyDegraded(null, 1_000, 1_000, 3);
        assertThat(first.sinceMs()).isEqualTo(1_000);
        RepairRow both = applyDegraded(first, 2_000, 2_000, 3, 4);
        assertThat(both.sinceMs()).isEqualTo(1_000);
        assertThat(applyDegraded(both, 3_000, 3_000, 4).sinceMs()).isEqualTo(1_000);
        assertThat(applyDegraded(first, 3_000, 3_000, 4).sinceMs()).isEqualTo(3_000);
    }

    @Test
    void aBackoffByAClockThatWasMinutesAheadEnds() {
        RepairLimits limits = RepairLimits.DEFAULT;
        RepairRow row = applyDegraded(null, 0, 0, 3).withEnded(List.of(), 125_000, 125_000);

        assertThat(RepairFold.withoutFutureTimes(row, limits, 120_000)).isEqualTo(row);
        assertThat(RepairFold.withoutFutureTimes(row, limits, 1_000).dueMs()).isEqualTo(1_000);
    }

    @Test
    void futureTimestampDoesNotDelayRepair() {
        for (long eventMs : new long[] {-1, 0, 4_000, 9_000_000}) {
            RepairRow row = applyDegraded(null, eventMs, 5_000, 3);
            assertThat(row.sinceMs()).isEqualTo(Math.min(eventMs, 5_000));
            assertThat(row.dueMs()).isEqualTo(5_000);
            RepairRow other = applyDegraded(row, eventMs, 6_000, 4);
            assertThat(other.sinceMs()).isEqualTo(Math.min(eventMs, 6_000));
            assertThat(other.dueMs()).isEqualTo(6_000);
        }
    }
}
