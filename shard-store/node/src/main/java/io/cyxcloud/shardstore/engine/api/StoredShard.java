package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;

/**
 * A durable shard write.
 *
 * @param sizeBytes payload size
 * @param blake3 the sender's hash of the payload
 * @param atMs time at which the node accepted the shard, in Unix ms
 * @param end see {@link DurableChange#end}
 */
public record StoredShard(ShardId shard, int sizeBytes, Bytes blake3, long atMs, LogPoint end)
        implements DurableChange {}
