package io.cyxcloud.events.repair;

import io.cyxcloud.events.value.NodeId;

/** A shard index and the node that should store that shard. */
public record ShardTarget(int index, NodeId node) {}
