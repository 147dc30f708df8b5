package io.cyxcloud.placement.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.state.ClockRow;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import org.junit.jupiter.api.Test;

class ClockMonitorTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long T0 = 20_000 * DAY;
    private static final PartitionClock STEADY = new PartitionClock(T0, ClockRow.STEADY);

    @Test
    void leavesASteadyPartitionAloneAndStartsTheClockOfANewOne() {
        assertThat(monitor(7 * DAY).decide(STEADY, T0 + 300_000)).isEmpty();
        assertThat(monitor(7 * DAY).decide(new PartitionClock(0, ClockRow.STEADY), T0))
                .containsInstanceOf(IdleTick.class);
    }

    @Test
    void ticksWhileTheLastTimestampIsFarFromItsOwnClock() {
        assertThat(monitor(7 * DAY).decide(STEADY, T0 + DAY)).containsInstanceOf(IdleTick.class);
        assertThat(monitor(7 * DAY).decide(jumped(9 * HOUR), T0))
                .containsInstanceOf(IdleTick.class);
    }

    @Test
    void confirmsOnlyShortForwardJumpsThatBothClocksShow() {
        assertThat(monitor(7 * DAY).decide(jumped(9 * HOUR), T0 + 9 * HOUR))
                .containsInstanceOf(ConfirmTime.class);
        assertThat(monitor(7 * DAY).decide(jumped(2 * DAY), T0 + 2 * DAY)).isEmpty();
        assertThat(monitor(7 * DAY).decide(jumped(-9 * HOUR), T0 - 9 * HOUR)).isEmpty();
        assertThat(monitor(10 * HOUR).decide(jumped(9 * HOUR), T0 + 9 * HOUR)).isEmpty();
    }

    private static ClockMonitor monitor(long horizonMs) {
        SimulatedPlacement placement = new SimulatedPlacement(1);
        return new ClockMonitor(placement.served(), placement, horizonMs);
    }

    private static PartitionClock jumped(long byMs) {
        return STEADY.apply(new IdleTick(Given.command(1)), T0 + byMs);
    }
}
