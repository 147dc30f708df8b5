package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRates;
import io.cyxcloud.admin.status.core.NodeStatus;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusReportTest {
    @Test
    void unhealthyNodesThatAreNotListedAreCounted() {
        List<NodeStatus> nodes =
                IntStream.range(0, 13)
                        .mapToObj(i ->
                                new NodeInfo(
                                        new NodeId("n" + i),
                                        new NodeLocation("dc1", "r1"),
                                        new NodeEndpoint("127.0.0.1", 7_000 + i),
                                        100,
                                        NodeHealth.FAILED))
                        .map(info -> new NodeStatus(info, null, 0, false))
                        .toList();
        ClusterStatus status =
                new ClusterStatus(
                        0,
                        ClusterMap.EMPTY,
                        nodes,
                        null,
                        null,
                        null,
                        List.of(),
                        0,
                        0,
                        new LogRates(0, 0),
                        CheckpointStatus.NONE,
                        null,
                        List.of(),
                        HealthVerdict.of(List.of(), List.of()),
                        HealthVerdict.HEALTHY);
        assertThat(StatusReport.text(status)).contains("and 3 more that are not healthy");
    }
}
