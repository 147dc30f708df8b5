package io.cyxcloud.perf.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChurnVerdictTest {
    @Test
    void ignoresGrowthDuringTheWarmUp() {
        assertThat(isMet(window -> new DiskUse(Math.min(window, 6) * 100L, 100, 100))).isTrue();
    }

    @Test
    void failsIfAnyOnePartKeepsGrowing() {
        assertThat(isMet(window -> new DiskUse(80 + window, 100, 100))).isFalse();
        assertThat(isMet(window -> new DiskUse(10_000, 80 + window, 10_000))).isFalse();
        assertThat(isMet(window -> new DiskUse(100, 100, 80 + window))).isFalse();
    }

    private static boolean isMet(IntFunction<DiskUse> useInWindow) {
        return ChurnVerdict.of(IntStream.rangeClosed(1, 20).mapToObj(useInWindow).toList()).isMet();
    }
}
