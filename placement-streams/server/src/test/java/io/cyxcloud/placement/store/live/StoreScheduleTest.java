package io.cyxcloud.placement.store.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StoreScheduleTest {
    private static final long HOUR_MS = 3_600_000;

    private final StoreSchedule schedule = new StoreSchedule(Duration.ofDays(1), 0);

    @Test
    void aSnapshotIsDueAfterEnoughWritesOrEnoughTime() {
        long growth = StoreSchedule.SNAPSHOT_GROWTH_BYTES;
        assertThat(schedule.isSnapshotDue(1_000, growth, 0)).isFalse();
        assertThat(schedule.isSnapshotDue(10_000, growth - 1, 0)).isFalse();
        assertThat(schedule.isSnapshotDue(10_000, growth, 0)).isTrue();
        schedule.onSnapshot(10_000, growth);
        assertThat(schedule.isSnapshotDue(20_000, growth + 1, 0)).isFalse();
        assertThat(schedule.isSnapshotDue(310_000, growth + 1, 0)).isTrue();
        assertThat(schedule.isSnapshotDue(-HOUR_MS, growth + 1, 0)).as("clock set back").isTrue();
    }

    @Test
    void aCompactionIsDueAfterHalfTheRetentionEvenAcrossARestart() {
        assertThat(schedule.isCompactionDue(10_000, 1, 1, -11 * HOUR_MS)).isFalse();
        assertThat(schedule.isCompactionDue(10_000, 1, 1, -12 * HOUR_MS)).isTrue();
    }

    @Test
    void aCompactionIsDueOnceABurstHasEnded() {
        long burst = StoreSchedule.BURST_BYTES_MIN;
        long quietMs = 10_000 + StoreSchedule.QUIET_MS;
        assertThat(schedule.isCompactionDue(10_000, burst, burst, 0)).isFalse();
        assertThat(schedule.isCompactionDue(quietMs, burst, 3 * burst, 0)).isFalse();
        assertThat(schedule.isCompactionDue(quietMs, burst, burst, 0)).isTrue();
        schedule.onCompaction(quietMs, quietMs + 1, burst, true);
        assertThat(schedule.isCompactionDue(HOUR_MS, burst + 1, burst, quietMs)).isFalse();
    }

    @Test
    void onlyASuccessfulCompactionPostponesTheSnapshot() {
        schedule.onCompaction(HOUR_MS, HOUR_MS, 1, false);
        assertThat(schedule.isSnapshotDue(HOUR_MS + 1_000, 1, 0)).isTrue();
        schedule.onCompaction(HOUR_MS + 5_000, HOUR_MS + 5_000, 1, true);
        assertThat(schedule.isSnapshotDue(HOUR_MS + 10_000, 2, 0)).isFalse();
    }

    @Test
    void slowCompactionsAreSpacedOut() {
        StoreSchedule brief = new StoreSchedule(Duration.ofSeconds(2), 0);
        brief.onCompaction(0, 6_000, 0, true);
        assertThat(brief.isCompactionDue(59_000, 1, 1, 0)).isFalse();
        assertThat(brief.isCompactionDue(60_000, 1, 1, 0)).isTrue();
    }

    @Test
    void aLargeStoreTakesFewerSnapshotsButItsTailIsBounded() {
        assertThat(schedule.isSnapshotDue(10_000, 15L << 20, 16L << 30)).isFalse();
        assertThat(schedule.isSnapshotDue(10_000, 64L << 20, 1L << 40)).isTrue();
    }
}
