package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.NodeId;

/**
 * A requested move of a shard between two nodes.
 *
 * @param from source node
 * @param to target node
 */
public record ShardMove(int index, NodeId from, NodeId to) {
    public ShardMove {
        if (index < 0 || from.equals(to)) {
            throw new IllegalArgumentException(
                    "invalid move of shard %d from %s to %s".formatted(index, from, to));
        }
    }
}
