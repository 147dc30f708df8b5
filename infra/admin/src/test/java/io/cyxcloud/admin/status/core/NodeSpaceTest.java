package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.placement.membership.core.MembershipDecider;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeSpaceTest {
    @Test
    void alertsOnFullNodeThatIsAlreadyDegraded() {
        MembershipDecider membership =
                new MembershipDecider(ClusterMap.EMPTY, MembershipLimits.DEFAULT, 1);

        var _ = membership.onHeartbeat(heartbeat(0, 50, 50, "disk lost"), 1_000);
        assertThat(NodeSpace.alert(membership.map())).isEmpty();

        var _ = membership.onHeartbeat(heartbeat(0, 100, 0, "disk lost; disk full"), 2_000);
        assertThat(NodeSpace.alert(membership.map()).orElseThrow().message())
                .contains("1 of 1 disks are full", "trim-history");

        var _ = membership.onHeartbeat(heartbeat(0, 50, 50, "disk lost"), 3_000);
        assertThat(NodeSpace.alert(membership.map())).isEmpty();
    }

    @Test
    void theAutomaticTrimNeedsMoreThanAFifthOfTheNodes() {
        assertThat(space(2, 95, 5).isUnderPressure(90)).isFalse();
        assertThat(space(3, 95, 5).isUnderPressure(90)).isTrue();
        assertThat(space(14, 85, 15).isUnderPressure(90)).isFalse();
        assertThat(space(14, 10, 0).isUnderPressure(90)).as("the file system is full").isTrue();
    }

    private static NodeSpace space(int count, long usedBytes, long availableBytes) {
        return new NodeSpace(
                IntStream.range(0, 14)
                        .mapToObj(i ->
                                i < count
                                        ? heartbeat(i, usedBytes, availableBytes, "")
                                        : heartbeat(i, 10, 90, ""))
                        .toList());
    }

    static Heartbeat heartbeat(int node, long usedBytes, long availableBytes, String degraded) {
        return new Heartbeat(
                new NodeId("n" + node),
                new NodeLocation("dc", "r"),
                new NodeEndpoint("localhost", 1),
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
                availableBytes);
    }
}
