package io.cyxcloud.events.state;

import io.cyxcloud.events.value.NodeId;
import java.util.List;

/**
 * A chunk partition's latest view of the unavailable and draining nodes.
 * @param epoch cluster map epoch of this view; 0 before the first update
 * @param nodes failed and offline nodes, sorted
 * @param leaving draining nodes, sorted
 */
public record DownRow(long epoch, List<NodeId> nodes, List<NodeId> leaving) {
    public static final DownRow NONE = new DownRow(0, List.of(), List.of());

    public DownRow {
        nodes = List.copyOf(nodes);
        leaving = List.copyOf(leaving);
    }
}
