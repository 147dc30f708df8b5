package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private final AtomicLong localMs = new AtomicLong(1_000);
    private final LogClock clock = new LogClock(localMs::get);

    @Test
    void followsLocalClockUntilLogIsAhead() {
        assertThat(clock.nowMs()).isEqualTo(1_000);
        clock.advanceTo(900);
        assertThat(clock.nowMs()).isEqualTo(1_000);
        clock.advanceTo(5_000);
        localMs.set(1_100);
        assertThat(clock.nowMs()).isEqualTo(5_100);
    }

    @Test
    void neverMovesBackwards() {
        clock.advanceTo(5_000);
        clock.advanceTo(0);
        clock.advanceTo(2_000);
        assertThat(clock.nowMs()).isEqualTo(5_000);
    }
}
