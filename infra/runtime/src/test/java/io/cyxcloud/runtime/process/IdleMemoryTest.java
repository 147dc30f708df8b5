package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IdleMemoryTest {
    private static final long IDLE = IdleMemory.BUSY_BYTES_MIN - 1;
    private static final long BUSY = IdleMemory.RELEASE_BYTES_MIN;

    @Test
    void collectsOnceAfterEachBusyPeriod() {
        assertThat(decisions(BUSY, IDLE, BUSY, IDLE, IDLE, IDLE, IDLE, BUSY, IDLE, IDLE))
                .containsExactly(
                        false, false, false, false, true, false, false, false, false, true);
    }

    @Test
    void ignoresIdleAllocationsAndShortBursts() {
        assertThat(decisions(LongStream.generate(() -> IDLE).limit(100).toArray()))
                .containsOnly(false);
        assertThat(decisions(IdleMemory.BUSY_BYTES_MIN, IDLE, IDLE, IDLE)).containsOnly(false);
    }

    private static List<Boolean> decisions(long... allocatedBytes) {
        try (IdleMemory memory = new IdleMemory()) {
            return LongStream.of(allocatedBytes).mapToObj(memory::isReleaseDue).toList();
        }
    }
}
