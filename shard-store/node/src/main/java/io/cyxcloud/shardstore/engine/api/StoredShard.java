package io.cyxcloud.shardstore.engine.api;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.RecordHeader;

/**
 * A durable shard write.
 *
 * @param sizeBytes payload size
 * @param blake3 verified hash of the payload
 * @param atMs time at which the node accepted the shard, in Unix ms
 * @param end the log position just after the shard's record
 */
public record StoredShard(ShardId shard, int sizeBytes, Bytes blake3, long atMs, LogPoint end)
        implements DurableChange {
    static StoredShard of(RecordHeader header, LogPoint at) {
        return new StoredShard(
                header.shard(),
                header.sizeBytes(),
                header.blake3(),
                header.atMs(),
                at.plus(header.recordBytes()));
    }
}
