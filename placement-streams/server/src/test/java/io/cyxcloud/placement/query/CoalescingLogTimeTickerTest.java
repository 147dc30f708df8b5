package io.cyxcloud.placement.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that concurrent readers share one in-flight tick per partition. */
class CoalescingLogTimeTickerTest {
    @Test
    void sharesInFlightTickAndThenAppendsNewOne() {
        List<Integer> sent = new ArrayList<>();
        List<CompletableFuture<Long>> ticks = new ArrayList<>();
        LogTimeTicker shared =
                new CoalescingLogTimeTicker(partition -> {
                    sent.add(partition);
                    ticks.add(new CompletableFuture<>());
                    return ticks.getLast();
                });
        CompletableFuture<Long> first = shared.appendTick(1);
        assertThat(shared.appendTick(1)).isSameAs(first);
        assertThat(shared.appendTick(2)).isNotSameAs(first);
        assertThat(sent).containsExactly(1, 2);
        ticks.getFirst().complete(5L);
        assertThat(shared.appendTick(1)).isNotSameAs(first);
        assertThat(sent).containsExactly(1, 2, 1);
    }
}
