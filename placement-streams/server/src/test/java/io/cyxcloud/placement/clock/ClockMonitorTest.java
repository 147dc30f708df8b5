package io.cyxcloud.placement.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ClockRow;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClockMonitorTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long T0 = 20_000 * DAY;
    private static final PartitionClock STEADY = new PartitionClock(T0, ClockRow.STEADY);

    private static final Duration STARTING = Duration.ZERO;
    private static final Duration RUNNING = Duration.ofHours(1);

    @Test
    void leavesASteadyPartitionAloneAndStartsTheClockOfANewOne() {
        assertThat(monitor().decide(STEADY, 7 * DAY, T0 + 300_000, STARTING)).isEmpty();
        assertThat(monitor().decide(new PartitionClock(0, ClockRow.STEADY), 7 * DAY, T0, STARTING))
                .containsInstanceOf(IdleTick.class);
    }

    @Test
    void ticksWhileTheLastTimestampIsFarFromItsOwnClock() {
        assertThat(monitor().decide(STEADY, 7 * DAY, T0 + DAY, STARTING))
                .containsInstanceOf(IdleTick.class);
        assertThat(monitor().decide(jumped(9 * HOUR), 7 * DAY, T0, STARTING))
                .containsInstanceOf(IdleTick.class);
    }

    @Test
    void aRunningInstanceConfirmsOnlyShortForwardJumpsThatBothClocksShow() {
        assertThat(settle(7 * DAY, STEADY, T0 + 9 * HOUR, RUNNING).alert()).isEmpty();
        assertThat(settle(7 * DAY, STEADY, T0 + 2 * DAY, RUNNING).alert()).isPresent();
        assertThat(settle(7 * DAY, STEADY, T0 - 9 * HOUR, RUNNING).alert()).isPresent();
        assertThat(settle(10 * HOUR, STEADY, T0 + 9 * HOUR, RUNNING).alert()).isPresent();
    }

    @Test
    void logTimeCatchesUpAfterANightOrAHolidayWithAnyHistoryWindow() {
        for (long historyWindowMs : new long[] {0, 7 * DAY}) {
            for (long stopMs : new long[] {HOUR + 1, 9 * HOUR, 21 * DAY, 60 * DAY}) {
                PartitionClock clock = settle(historyWindowMs, STEADY, T0 + stopMs, STARTING);
                assertThat(clock.alert()).isEmpty();
                assertThat(clock.expiryMs()).isEqualTo(T0 + stopMs);
            }
        }
    }

    @Test
    void aStartWithAWrongClockExpiresNothingAndItsCorrectionEndsTheHoliday() {
        for (long errorMs : new long[] {61 * DAY, 3_650 * DAY, -2 * DAY, -T0}) {
            PartitionClock wrong = settle(7 * DAY, STEADY, T0 + errorMs, STARTING);
            assertThat(wrong.alert()).isPresent();
            assertThat(wrong.timeMs()).isEqualTo(T0 + 1);

            PartitionClock corrected = settle(7 * DAY, wrong, T0 + 21 * DAY, Duration.ofMinutes(5));
            assertThat(corrected.alert()).isEmpty();
            assertThat(corrected.timeMs()).isEqualTo(T0 + 21 * DAY);
        }
    }

    @Test
    void aRestartDoesNotConfirmAJumpThatHasBeenReportedForHours() {
        PartitionClock clock = STEADY;
        for (int hours = 0; hours <= 2; hours++) {
            clock = settle(7 * DAY, clock, T0 + 21 * DAY + hours * HOUR, RUNNING);
        }
        assertThat(settle(7 * DAY, clock, clock.brokerMs(), STARTING).alert()).isPresent();
    }

    /** Folds the monitor's commands until it has no more, on a machine with one clock. */
    private static PartitionClock settle(
            long historyWindowMs, PartitionClock before, long nowMs, Duration servedFor) {
        ClockMonitor monitor = monitor();
        PartitionClock clock = before;
        for (int step = 0; step < 3; step++) {
            Optional<ObjectCommand> command =
                    monitor.decide(clock, historyWindowMs, nowMs, servedFor);
            if (command.isEmpty()) {
                return clock;
            }
            clock = clock.apply(command.get(), nowMs);
        }
        throw new AssertionError("the monitor keeps sending commands at " + clock);
    }

    private static ClockMonitor monitor() {
        SimulatedPlacement placement = new SimulatedPlacement(1);
        return new ClockMonitor(placement.served(), placement, Duration.ofDays(60));
    }

    private static PartitionClock jumped(long byMs) {
        return STEADY.apply(new IdleTick(Given.command(1)), T0 + byMs);
    }
}
