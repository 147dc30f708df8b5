package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.NodeId;
import java.util.List;

/**
 * A chunk partition's latest view of the unavailable and draining nodes.
 *
 * @param epoch cluster map epoch of this view; 0 before the first update
 * @param nodes failed and offline nodes, sorted
 * @param draining draining nodes, sorted
 */
public record NodesDownRow(long epoch, List<NodeId> nodes, List<NodeId> draining) {
    public static final NodesDownRow NONE = new NodesDownRow(0, List.of(), List.of());

    public NodesDownRow {
        nodes = List.copyOf(nodes);
        draining = List.copyOf(draining);
    }
}
