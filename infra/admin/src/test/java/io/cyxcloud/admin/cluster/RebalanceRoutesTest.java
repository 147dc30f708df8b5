package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.repair.core.balance.ClusterBalance;
import io.cyxcloud.repair.core.pace.LatencyThrottler;
import io.cyxcloud.repair.core.pace.ThrottleLimits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RebalanceRoutesTest {
    private static DiskInfo disk(String id, DiskHealth health) {
        return new DiskInfo(
                new DiskId(id),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("localhost", 1),
                1_000,
                health);
    }

    @Test
    void statusShowsRepairThrottle() {
        LatencyThrottler throttle = new LatencyThrottler(ThrottleLimits.DEFAULT);
        assertThat(RebalanceRoutes.report(throttle)).contains("100 %", "no gateway reads");
        for (int second = 1; second <= 120; second++) {
            throttle.onHeartbeat(heartbeat(second < 90 ? 2_000 : 9_000), 1_000L * second);
        }
        assertThat(RebalanceRoutes.report(throttle))
                .contains("use 13 % of", "at a disk, baseline 2.0 ms");
    }

    private static Heartbeat heartbeat(long gatewayReadP99Us) {
        return new Heartbeat(
                new DiskId("n1"),
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("localhost", 1),
                1_000,
                0,
                0,
                1,
                1,
                "",
                "test",
                1,
                "",
                0,
                0,
                0,
                0,
                0,
                100,
                gatewayReadP99Us,
                0,
                -1,
                0,
                0);
    }

    @Test
    void statusShowsUtilizationOfWritableDisks() {
        ClusterMap map =
                new ClusterMap(
                        1,
                        List.of(
                                disk("n1", DiskHealth.HEALTHY),
                                disk("n2", DiskHealth.HEALTHY),
                                disk("n3", DiskHealth.DRAINING)));
        ClusterBalance balance =
                ClusterBalance.of(
                        map,
                        Map.of(
                                new DiskId("n1"), 300L,
                                new DiskId("n2"), 100L,
                                new DiskId("n3"), 900L));
        assertThat(RebalanceRoutes.report(true, balance))
                .contains("is paused", "use 20.0 %", "up to 10.0 %")
                .containsPattern("n1 +30.0 % +\\+10.0")
                .containsPattern("n2 +10.0 % +-10.0")
                .doesNotContain("n3");
        assertThat(RebalanceRoutes.report(false, balance)).contains("is active");
        assertThat(
                        RebalanceRoutes.json(
                                        true, balance, new LatencyThrottler(ThrottleLimits.of(0.1)))
                                .toString())
                .contains("\"paused\":true", "\"usedShares\":{\"n1\":0.3,\"n2\":0.1}");
    }
}
