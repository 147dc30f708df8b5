package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DiskSpaceTest {
    @Test
    void alertsOnFullDiskThatIsAlreadyDegraded() {
        MembershipDecider membership =
                new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);

        var _ = membership.onHeartbeat(heartbeat(0, 50, 50, "disk lost"), 1_000);
        assertThat(DiskSpace.alert(membership.map())).isEmpty();

        var _ = membership.onHeartbeat(heartbeat(0, 100, 0, "disk lost; disk full"), 2_000);
        assertThat(DiskSpace.alert(membership.map()).orElseThrow().message())
                .contains("1 of 1 disk is full", "trim-history");

        var _ = membership.onHeartbeat(heartbeat(0, 50, 50, "disk lost"), 3_000);
        assertThat(DiskSpace.alert(membership.map())).isEmpty();
    }

    @Test
    void theAutomaticTrimNeedsMoreThanAFifthOfTheDisks() {
        assertThat(space(2, 95, 5).isUnderPressure(90)).isFalse();
        assertThat(space(3, 95, 5).isUnderPressure(90)).isTrue();
        assertThat(space(14, 85, 15).isUnderPressure(90)).isFalse();
        assertThat(space(14, 10, 0).isUnderPressure(90)).as("the file system is full").isTrue();
    }

    private static DiskSpace space(int count, long usedBytes, long availableBytes) {
        return new DiskSpace(
                IntStream.range(0, 14)
                        .mapToObj(i ->
                                i < count
                                        ? heartbeat(i, usedBytes, availableBytes, "")
                                        : heartbeat(i, 10, 90, ""))
                        .toList());
    }

    static Heartbeat heartbeat(int disk, long usedBytes, long availableBytes, String degraded) {
        return new Heartbeat(
                new DiskId("n" + disk),
                new DiskLocation("dc", "r"),
                new DiskEndpoint("localhost", 1),
                100,
                usedBytes,
                0,
                1,
                1,
                degraded,
                "test",
                1,
                "",
                0,
                0,
                0,
                0,
                usedBytes,
                0,
                0,
                0,
                availableBytes,
                0,
                0);
    }
}
