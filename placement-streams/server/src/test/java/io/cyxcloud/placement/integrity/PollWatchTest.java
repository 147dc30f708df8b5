package io.cyxcloud.placement.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollWatchTest {
    @Test
    void aStallLastsFromAMissedIntervalToTheNextPoll() {
        PollWatch watch = new PollWatch(Duration.ofNanos(10), 0);
        watch.onPoll(5);
        assertThat(watch.isStalled(15)).isFalse();
        assertThat(watch.isStalled(16)).isTrue();
        assertThat(watch.isStalled(17)).isTrue();
        watch.onPoll(18);
        assertThat(watch.isStalled(19)).isFalse();
    }
}
