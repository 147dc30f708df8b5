package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.NodeId;

/**
 * A node that stores a shard or was assigned to store it.
 *
 * @param acknowledged whether the node confirmed that the shard is durable
 */
public record ShardLocation(int index, NodeId node, boolean acknowledged) {}
