package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppendProgressTest {
    @Test
    void onlyWaitingAppendsCountAsAStall() {
        AppendProgress progress = new AppendProgress();
        progress.began(100);
        progress.began(105);
        progress.began(106);
        progress.ended(107, false);
        assertThat(progress.stall(110)).hasNanos(10);
        progress.ended(120, true);
        assertThat(progress.stall(121)).hasNanos(1);
        progress.ended(130, false);
        assertThat(progress.stall(900)).isZero();
    }
}
