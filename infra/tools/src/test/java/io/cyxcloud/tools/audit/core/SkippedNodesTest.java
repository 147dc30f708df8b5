package io.cyxcloud.tools.audit.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the findings for a node that was skipped as failed, by its state at the end of the audit.
 */
class SkippedNodesTest {
    private static final NodeId NODE = new NodeId("n");

    private static List<NodeId> found(NodeHealth now, boolean inventories) {
        SkippedNodes skipped = new SkippedNodes();
        skipped.add(NODE);
        NodeInfo info =
                new NodeInfo(NODE, new NodeLocation("dc", "r"), new NodeEndpoint("h", 1), 100, now);
        return skipped.findings(new ClusterMap(1, List.of(info)), inventories).stream()
                .map(Finding::node)
                .toList();
    }

    @Test
    void reportsSkippedNodeThatReturned() {
        assertThat(found(NodeHealth.HEALTHY, false)).containsExactly(NODE);
        assertThat(found(NodeHealth.HEALTHY, true)).containsExactly(NODE);
    }

    @Test
    void reportsFailedNodeOnlyForInventoryAudit() {
        assertThat(found(NodeHealth.FAILED, true)).containsExactly(NODE);
        assertThat(found(NodeHealth.FAILED, false)).as("objects do not depend on it").isEmpty();
    }

    @Test
    void ignoresOfflineNode() {
        assertThat(found(NodeHealth.OFFLINE, true)).isEmpty();
    }
}
