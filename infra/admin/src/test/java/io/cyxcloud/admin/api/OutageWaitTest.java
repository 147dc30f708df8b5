package io.cyxcloud.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class OutageWaitTest {
    private long nowNs;
    private final List<String> notices = new ArrayList<>();
    private final OutageWait outage = new OutageWait(notices::add, () -> nowNs);

    @Test
    void eachOutageIsReportedOnceAndHasItsOwnLimit() throws Exception {
        for (var failure :
                List.of(AdminException.unavailable("down"), new TimeoutException("down"))) {
            assertThat(outage.retry(() -> 1)).isOne();
            assertThat(attempt(failure)).isEmpty();
            nowNs += OutageWait.OUTAGE_MAX.toNanos() - 1;
            assertThat(attempt(failure)).isEmpty();
        }
        assertThat(notices).hasSize(3).last().asString().contains("waiting", "down");

        nowNs++;
        assertThatThrownBy(() -> attempt(AdminException.unavailable("down")))
                .isInstanceOf(OutageWait.ExpiredException.class)
                .hasMessageContainingAll("down", "cyxcloud status");
    }

    @Test
    void aRejectionOrAFaultIsNoOutage() {
        for (var failure : List.of(AdminException.denied("no"), new IllegalStateException())) {
            assertThatThrownBy(() -> attempt(failure)).isSameAs(failure);
        }
        assertThat(notices).isEmpty();
    }

    private Optional<Object> attempt(RuntimeException failure) throws Exception {
        return outage.attempt(() -> {
            throw failure;
        });
    }
}
