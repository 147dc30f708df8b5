package io.cyxcloud.events.repair;

import io.cyxcloud.events.value.DiskId;

/** A shard index and the disk that should store that shard. */
public record ShardTarget(int index, DiskId disk) {}
