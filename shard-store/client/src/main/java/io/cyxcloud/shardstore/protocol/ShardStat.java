package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.Bytes;

/**
 * The size and hash of a stored shard.
 *
 * @param sizeBytes payload size, 0 to {@link ShardLimits#SHARD_SIZE_BYTES_MAX}
 * @param blake3 32-byte BLAKE3 hash of the payload
 */
public record ShardStat(int sizeBytes, Bytes blake3) {
    public ShardStat {
        if (sizeBytes < 0 || sizeBytes > ShardLimits.SHARD_SIZE_BYTES_MAX) {
            throw new IllegalArgumentException("invalid shard size " + sizeBytes);
        }
        if (blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            throw new IllegalArgumentException("BLAKE3 of " + blake3.size() + " bytes");
        }
    }
}
