package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;

/** A durable shard deletion. */
public record DeletedShard(ShardId shard, long atMs, LogPoint end) implements DurableChange {}
