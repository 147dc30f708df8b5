package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SampleHistoryTest {
    private static final long T = 1_000_000;

    @Test
    void keepsOneHourOfSamples() {
        SampleHistory history = new SampleHistory();
        for (int i = 0; i <= SampleHistory.SAMPLES_MAX; i++) {
            history.add(sample(T + i * SampleHistory.INTERVAL_MS));
            history.add(sample(T + i * SampleHistory.INTERVAL_MS + 1));
        }
        assertThat(history.samples()).hasSize(SampleHistory.SAMPLES_MAX);
        assertThat(history.samples().getFirst().atMs()).isEqualTo(T + SampleHistory.INTERVAL_MS);
    }

    private static Sample sample(long atMs) {
        return new Sample(atMs, 0, 0, 0, 0);
    }
}
