package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.HealthVerdict.State;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.disk.RoleReport.RoleReadiness;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RolesFoldTest {
    private static final long NOW_MS = 100_000_000;
    private static final RoleReport SERVER = ready("m1", "gateway", "worker", "repair");

    private final RolesFold fold = new RolesFold();

    @Test
    void needsAGatewayToBeAvailableAndTheOtherRolesToBeHealthy() {
        assertThat(fold.caughtUp(NOW_MS).state()).isEqualTo(State.UNAVAILABLE);
        assertThat(after(ready("a", "gateway")))
                .returns(State.DEGRADED, HealthVerdict::state)
                .returns(2, verdict -> verdict.reasons().size());
        assertThat(after(ready("b", "repair")).reasons())
                .singleElement()
                .asString()
                .startsWith("no worker role is running");
        assertThat(after(ready("c", "worker"))).isEqualTo(HealthVerdict.HEALTHY);
        assertThat(after(ready("a")).reasons())
                .containsExactly(
                        "no gateway role is running and connected to the log: S3 requests fail");
    }

    @Test
    void namesAGatewayThatIsNotReady() {
        List<String> reasons = List.of("the gateway role of m2 is not ready: too few disks");
        var _ = after(SERVER);
        assertThat(after(unready("m2", "gateway")))
                .isEqualTo(new HealthVerdict(State.DEGRADED, reasons));
        assertThat(after(ready("m1", "worker", "repair")))
                .isEqualTo(new HealthVerdict(State.UNAVAILABLE, reasons));
        assertThat(after(unready("m3", "gateway")).reasons())
                .containsExactly(reasons.getFirst() + " (and 1 more)");
    }

    @Test
    void showsTheWarningsOfEveryProcessUntilTheyAreWithdrawn() {
        var _ = after(SERVER);
        assertThat(after(new RoleReport("m2", SERVER.roles(), 0, 0, null, List.of("a fault"))))
                .isEqualTo(new HealthVerdict(State.DEGRADED, List.of("m2: a fault")));
        assertThat(after(ready("m2", "gateway"))).isEqualTo(HealthVerdict.HEALTHY);
    }

    @Test
    void oneReadyWorkerSuffices() {
        var _ = after(SERVER);
        assertThat(after(unready("m2", "worker"))).isEqualTo(HealthVerdict.HEALTHY);
        assertThat(after(ready("m1", "gateway", "repair")).state()).isEqualTo(State.DEGRADED);
    }

    @Test
    void aSilentProcessNoLongerCounts() {
        var _ = after(SERVER);
        long lastMs = NOW_MS + RolesFold.REPORT_AGE_MS_MAX;
        assertThat(fold.caughtUp(lastMs)).isEqualTo(HealthVerdict.HEALTHY);
        assertThat(fold.caughtUp(lastMs + 1).state()).isEqualTo(State.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, 3_600_000})
    void withASkewedClockAReportCountsOnlyIfItArrivedRecently(long skewMs) {
        fold.apply(SERVER, NOW_MS + skewMs, NOW_MS);
        assertThat(fold.caughtUp(NOW_MS).state()).isEqualTo(State.UNAVAILABLE);

        fold.apply(SERVER, NOW_MS + 100 + skewMs, NOW_MS + 100);
        assertThat(fold.caughtUp(NOW_MS + 100)).isEqualTo(HealthVerdict.HEALTHY);
        assertThat(fold.caughtUp(NOW_MS + 20_000).state()).isEqualTo(State.UNAVAILABLE);
    }

    private HealthVerdict after(RoleReport report) {
        fold.apply(report, NOW_MS, NOW_MS);
        return fold.caughtUp(NOW_MS);
    }

    private static RoleReport ready(String process, String... roles) {
        return new RoleReport(
                process,
                Stream.of(roles).map(role -> new RoleReadiness(role, "")).toList(),
                0,
                0,
                null,
                List.of());
    }

    private static RoleReport unready(String process, String role) {
        return new RoleReport(
                process, List.of(new RoleReadiness(role, "too few disks")), 0, 0, null, List.of());
    }
}
