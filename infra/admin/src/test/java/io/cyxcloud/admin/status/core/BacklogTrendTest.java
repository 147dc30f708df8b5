package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BacklogTrendTest {
    private final BacklogTrend trend = new BacklogTrend(Backlog.Kind.REPAIR);

    @Test
    void onlyAShrinkingBacklogHasAnEnd() {
        assertThat(outlook(0, 1_000)).isEqualTo("time unknown");
        assertThat(outlook(10, 2_000)).isEqualTo("growing");
        assertThat(outlook(70, 2_000)).isEqualTo("not shrinking");
        assertThat(outlook(130, 1_500)).isEqualTo("3 min to go");
        Backlog unread = trend.observe(OptionalLong.empty(), 131_000);
        assertThat(unread.isEmpty()).isFalse();
        assertThat(unread.secondsLeft()).isEmpty();
    }

    @Test
    void anEndAGapOrAnEarlierClockStartsAnew() {
        var _ = outlook(0, 1_000);
        var _ = outlook(10, 0);
        assertThat(outlook(20, 900)).isEqualTo("time unknown");
        assertThat(outlook(900, 800)).isEqualTo("time unknown");
        assertThat(outlook(100, 700)).isEqualTo("time unknown");
    }

    private String outlook(long second, long amount) {
        return trend.observe(OptionalLong.of(amount), 1_000 * second).outlook();
    }
}
