package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CapacityForecastTest {
    private static CapacityForecast daily(long... used) {
        return CapacityForecast.of(
                IntStream.range(0, used.length)
                        .mapToObj(day -> new CapacityForecast.Usage(day * 86_400_000L, used[day]))
                        .toList(),
                1_000);
    }

    @Test
    void ignoresASampleThatLacksADisk() {
        assertThat(daily(100, 110, 20, 130, 140, 150).daysLeft()).isEqualTo(100);
    }

    @Test
    void needsEnoughSamplesAndGrowth() {
        assertThat(daily(1, 2, 3).growthBytesPerDay()).isNull();
        assertThat(daily(9, 8, 7, 6).daysLeft()).isNull();
    }
}
