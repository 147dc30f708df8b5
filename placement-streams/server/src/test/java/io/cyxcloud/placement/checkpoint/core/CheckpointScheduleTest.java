package io.cyxcloud.placement.checkpoint.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule.Growth;
import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule.Reason;
import io.cyxcloud.placement.checkpoint.core.CheckpointSchedule.Times;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckpointScheduleTest {
    private static final CheckpointSchedule SCHEDULE = new CheckpointSchedule(10_000, 4 << 20);
    private static final Growth NO_GROWTH = new Growth(0, 0, 0);
    private static final Times IDLE = new Times(900_000, 100_000, 120_000, 110_000);

    @Test
    void writesAtLeastTwoCheckpointsPerRetentionWindow() {
        assertThat(CheckpointSchedule.of(60_000, 10_000, 1).intervalMs()).isEqualTo(5_000);
        assertThat(CheckpointSchedule.of(2_000, 10_000, 1).intervalMs()).isEqualTo(2_000);
    }

    @Test
    void continuesUntilTheOlderCheckpointHasClosedTheSegmentOfTheLastChange() {
        assertThat(due(new Times(109_999, 100_500, 100_000, 90_000), NO_GROWTH)).isEmpty();
        assertThat(due(new Times(110_000, 100_500, 100_000, 90_000), NO_GROWTH))
                .contains(Reason.AGE);
        assertThat(due(new Times(130_000, 109_000, 120_000, 110_000), NO_GROWTH))
                .contains(Reason.AGE);
        assertThat(due(IDLE, NO_GROWTH)).isEmpty();
    }

    @Test
    void aCheckpointFromAWrongClockDoesNotSuspendTheSchedule() {
        assertThat(due(new Times(200_000, 190_000, 9_010_000, 9_000_000), NO_GROWTH))
                .contains(Reason.AGE);
    }

    @Test
    void theGrowthThatACheckpointCausesDoesNotCauseAnother() {
        Growth quarter = new Growth(1 << 20, 0, 0);
        assertThat(due(IDLE, quarter)).isEmpty();
        assertThat(due(new Times(121_000, 120_500, 120_000, 110_000), quarter))
                .contains(Reason.LOG_GROWTH);
        assertThat(due(IDLE, new Growth(64 << 20, 0, 0))).contains(Reason.LOG_GROWTH);
    }

    @Test
    void aChangelogMayGrowAsLongAsTheCheckpoint() {
        assertThat(due(IDLE, new Growth(0, 2_000_000, 3_000_000))).isEmpty();
        assertThat(due(IDLE, new Growth(0, 3_000_000, 3_000_000)))
                .contains(Reason.CHANGELOG_GROWTH);
    }

    @Test
    void repairsTheBackupOfAnIdleCluster() {
        assertThat(SCHEDULE.due(false, false, IDLE, NO_GROWTH)).contains(Reason.NO_BASE);
        assertThat(SCHEDULE.due(true, true, IDLE, NO_GROWTH)).contains(Reason.DAMAGED);
    }

    private static Optional<Reason> due(Times times, Growth growth) {
        return SCHEDULE.due(true, false, times, growth);
    }
}
