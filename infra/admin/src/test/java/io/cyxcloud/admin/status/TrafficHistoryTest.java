package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.access.RequestTotals;
import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.runtime.metrics.TrafficWindow;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private final TrafficHistory history = new TrafficHistory();
    private final TrafficWindow gateway = new TrafficWindow();

    @Test
    void addsGatewaysAndSplitsAReportBetweenSteps() {
        for (int i = 0; i < 40; i++) {
            serve("b", i < 20 ? 200 : 404, 1_000, 10);
        }
        Traffic first = take();
        history.apply(0, 11_000, first);
        history.apply(0, 11_000, first);
        serve("b", 503, 1_000_000, 0);
        history.apply(1, 14_000, take());
        history.apply(2, 45_000, null);
        history.apply(3, 55_000, null);
        assertThat(history.series().samples())
                .containsExactly(
                        new TrafficHistory.TrafficSample(0, 2, 1, 0, 20, 40, 1_024, 1_024),
                        new TrafficHistory.TrafficSample(
                                10_000, 2.1, 1, 0.1, 20, 40, 1_024, 1 << 20),
                        new TrafficHistory.TrafficSample(40_000, 0, 0, 0, 0, 0, 0, 0));
        assertThat(history.busiest().users())
                .containsExactly(
                        new TrafficHistory.NamedTotals(
                                "alice", new RequestTotals(41, 20, 1, 400, 800)));

        history.apply(4, 60_000 + TrafficHistory.KEPT_MS, null);
        assertThat(history.series().samples()).isEmpty();
        assertThat(history.busiest().users()).isEmpty();
    }

    @Test
    void busyNamesSurviveAFloodOfOthers() {
        serve("large", 200, 1, 1 << 30);
        for (int i = 0; i < 10_000; i++) {
            serve(i % 10 == 0 ? "frequent" : "b" + i, 200, 1, 0);
        }
        Traffic report = take();
        assertThat(report.buckets()).hasSize(16);
        history.apply(0, 10_000, report);
        assertThat(history.busiest().buckets())
                .extracting(TrafficHistory.NamedTotals::name)
                .startsWith("large", "frequent");
    }

    @Test
    void reportsUnloggedRequestsOnceAndNothingWhenIdle() {
        serve("b", 200, 1, 0);
        assertThat(take().unloggedCount()).isOne();
        gateway.watchAccessLog(() -> 3);
        assertThat(take().unloggedCount()).isEqualTo(3);
        assertThat(gateway.take()).isNull();
    }

    private Traffic take() {
        Traffic of = Objects.requireNonNull(gateway.take());
        return new Traffic(
                2_000,
                of.totals(),
                of.latencyCounts(),
                of.buckets(),
                of.users(),
                of.unloggedCount());
    }

    private void serve(String bucket, int status, long us, long bytes) {
        gateway.add(
                new AccessRecord(
                        "", 0, us, "", "", bucket, "", "", status, "", false, bytes, 2 * bytes, "",
                        "", "", false, "", 4, "alice", ""));
    }
}
