package io.cyxcloud.jobs.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobSignalTest {
    @Test
    void jobsThatStartDuringAPollCauseOneMorePoll() throws InterruptedException {
        try (var signal = new JobSignal()) {
            signal.raise();
            signal.raise();

            assertThat(signal.await(Duration.ZERO)).isTrue();
            assertThat(signal.await(Duration.ZERO)).isFalse();
        }
    }
}
