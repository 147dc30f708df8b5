package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.value.ShardId;

/**
 * A durable shard deletion.
 */
public record DeletedShard(ShardId shard, long atMs, LogPoint end) implements DurableChange {}
