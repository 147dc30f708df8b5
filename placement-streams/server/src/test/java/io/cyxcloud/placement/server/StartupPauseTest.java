package io.cyxcloud.placement.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StartupPauseTest {
    private final AtomicBoolean restored = new AtomicBoolean();
    private final AtomicLong nowNs = new AtomicLong(-5);
    private final StartupPause pause = new StartupPause(restored::get, nowNs::get);

    @Test
    void endsWhenThePartitionsAreRestoredAndDoesNotReturnWithARebalance() {
        assertThat(pause.isActive()).isTrue();
        restored.set(true);
        assertThat(pause.isActive()).isFalse();
        restored.set(false);
        assertThat(pause.isActive()).isFalse();
    }

    @Test
    void endsIfAPartitionIsNeverRestored() {
        nowNs.addAndGet(StartupPause.DURATION_MAX.toNanos() - 1);
        assertThat(pause.isActive()).isTrue();
        nowNs.incrementAndGet();
        assertThat(pause.isActive()).isFalse();
    }
}
