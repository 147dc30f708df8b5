package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestartTimesTest {
    @Test
    void judgesTheSlowerRestart() {
        RestartTimes times = new RestartTimes(10, 16, 12, 50);

        assertThat(times.report(5_000_000))
                .contains(
                        "| 5,000,000 objects, after the load | checkpointed |",
                        "| CyxCloud | 10.0 s | 16.0 s | 12.0 s | 50.0 s |")
                .contains("1.60 times as long as when empty (target: at most 1.5, missed)");
    }
}
