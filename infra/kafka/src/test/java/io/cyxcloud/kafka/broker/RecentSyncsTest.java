package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentSyncsTest {
    private final RecentSyncs syncs = new RecentSyncs();
    private long nowNs;

    private long after(int count, long elapsedMs) {
        for (int i = 0; i < count; i++) {
            long startNs = nowNs;
            nowNs += TimeUnit.MILLISECONDS.toNanos(elapsedMs);
            syncs.add(startNs, nowNs);
        }
        return syncs.sustainedMs(nowNs);
    }

    private long afterPause(long pauseMs) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(pauseMs);
        return syncs.sustainedMs(nowNs);
    }

    @Test
    void slowSyncsCountAfterThreeSecondsWithoutAQuickOne() {
        assertThat(after(99, 8)).isZero();
        assertThat(after(11, 250)).isZero();
        assertThat(after(1, 250)).isEqualTo(250);
        assertThat(after(1, 8)).isEqualTo(8);
    }

    @Test
    void aDiskThatSpinsUpAfterEachPauseIsNotSlow() {
        assertThat(after(1, 9_000)).isZero();
        assertThat(afterPause(60_000)).isZero();
        assertThat(after(1, 9_000)).isZero();
    }

    @Test
    void anIdleJournalForgetsItsSlowSyncs() {
        assertThat(after(2, 2_000)).isEqualTo(2_000);
        assertThat(afterPause(2_000)).isEqualTo(2_000);
        assertThat(afterPause(2_000)).isZero();
    }
}
