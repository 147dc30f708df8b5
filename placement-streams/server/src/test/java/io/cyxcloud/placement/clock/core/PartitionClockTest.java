package io.cyxcloud.placement.clock.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ClockRow;
import io.cyxcloud.testkit.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartitionClockTest {
    private static final long HOUR = 3_600_000;
    private static final long MONTH = 30 * 24 * HOUR;
    private static final long YEAR = 365 * 24 * HOUR;
    private static final long T0 = 56 * YEAR;
    private static final ObjectCommand NOTE = new IdleTick(Given.command(1));
    private static final PartitionClock START =
            new PartitionClock(0, ClockRow.STEADY).apply(NOTE, T0);

    @Test
    void followsTheFirstTimestampAndStepsUpToTheBound() {
        assertThat(START).isEqualTo(new PartitionClock(T0, ClockRow.STEADY));
        assertThat(at(T0 + HOUR)).isEqualTo(new PartitionClock(T0 + HOUR, ClockRow.STEADY));
        assertThat(at(T0 - HOUR)).isEqualTo(START);
        assertThat(at(T0 + HOUR + 1).timeMs()).isEqualTo(T0 + 1);
    }

    @Test
    void aWrongClockOnlyMeasuresElapsedTimeAndItsCorrectionEndsTheJump() {
        for (long errorMs : new long[] {YEAR, -YEAR, -T0}) {
            PartitionClock wrong = at(T0 + errorMs, T0 + errorMs + HOUR, T0 + errorMs + 2 * HOUR);
            assertThat(wrong.timeMs()).isEqualTo(T0 + 1 + 2 * HOUR);
            assertThat(wrong.expiryMs()).isLessThanOrEqualTo(wrong.timeMs());
            assertThat(wrong.alert().orElseThrow().message())
                    .contains(
                            errorMs > 0 ? "365 days ahead of" : "days behind", "log confirm-clock");
            assertThat(wrong.apply(NOTE, T0 + 2 * HOUR + 5))
                    .isEqualTo(new PartitionClock(T0 + 2 * HOUR + 5, ClockRow.STEADY));
        }
    }

    @Test
    void timestampsThatJumpAroundDoNotAddUp() {
        assertThat(at(T0 + YEAR, T0 + 2 * YEAR, Long.MAX_VALUE, -1, T0 + YEAR).timeMs())
                .isEqualTo(T0 + 1);
        long ahead = T0 + YEAR;
        assertThat(at(ahead, ahead + HOUR, ahead, ahead + HOUR).timeMs()).isEqualTo(T0 + 1 + HOUR);
    }

    @Test
    void aConfirmationCountsOnlyIfTheSendersClockAgrees() {
        PartitionClock jumped = at(T0 + MONTH);
        assertThat(jumped.apply(confirm(T0), T0 + MONTH)).isEqualTo(jumped);
        PartitionClock confirmed = jumped.apply(confirm(T0 + MONTH), T0 + MONTH + 7);
        assertThat(confirmed.timeMs()).isEqualTo(T0 + MONTH + 7);
        assertThat(confirmed.alert()).isEmpty();
    }

    @Test
    void anAsOfTimeMeansTheSameStateBeforeAndAfterTheConfirmation() {
        PartitionClock jumped = at(T0 + MONTH, T0 + MONTH + HOUR);
        PartitionClock confirmed = jumped.apply(confirm(T0 + MONTH), T0 + MONTH + HOUR);
        for (PartitionClock clock : List.of(jumped, confirmed)) {
            assertThat(clock.historyMs(T0 - 5)).isEqualTo(T0 - 5);
            assertThat(clock.historyMs(T0 + MONTH - 5)).isEqualTo(T0);
            assertThat(clock.historyMs(T0 + MONTH + 5)).isEqualTo(T0 + 6);
            assertThat(clock.hasPassed(T0 + MONTH + HOUR - 1)).isTrue();
            assertThat(clock.hasPassed(T0 + MONTH + HOUR)).isFalse();
        }
    }

    @Test
    void historyTimeNeverDecreases() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        PartitionClock clock = START;
        long stampMs = T0;
        for (int i = 0; i < 20_000; i++) {
            long rangeMs = random.nextInt(5) == 0 ? MONTH : 2 * HOUR;
            stampMs += random.nextLong(-rangeMs, rangeMs);
            boolean confirms = random.nextInt(9) == 0;
            PartitionClock next = clock.apply(confirms ? confirm(stampMs) : NOTE, stampMs);
            assertThat(next.historyMs() - clock.historyMs())
                    .as("-Dseed=%d", seed)
                    .isBetween(0L, confirms ? Long.MAX_VALUE : HOUR);
            assertThat(PartitionClock.of(next.historyMs(), next.row())).isEqualTo(next);
            clock = next;
        }
        assertThat(clock.row().jumps()).hasSize(PartitionClock.JUMPS_MAX);
    }

    private static ConfirmTime confirm(long timeMs) {
        return new ConfirmTime(Given.command(2), timeMs);
    }

    private static PartitionClock at(long... stamps) {
        PartitionClock clock = START;
        for (long stampMs : stamps) {
            clock = clock.apply(NOTE, stampMs);
        }
        return clock;
    }
}
