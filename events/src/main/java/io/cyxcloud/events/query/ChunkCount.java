package io.cyxcloud.events.query;

/**
 * The number of chunks that share a storage class and a health state.
 *
 * @param storageClass name of the storage class
 * @param shardCount shards per chunk at full redundancy
 * @param availableCount available shards per chunk
 * @param lossesSurvived further shard losses that each chunk tolerates in the worst case; -1 if it
 *     is unreadable
 * @param settling whether shards are in flight with none missing, or the write quorum has not been
 *     reached and may never be
 * @param chunkCount number of chunks in this group
 * @param dataBytes total size of the chunks, excluding parity
 */
public record ChunkCount(
        String storageClass,
        int shardCount,
        int availableCount,
        int lossesSurvived,
        boolean settling,
        long chunkCount,
        long dataBytes) {
    public ChunkCount {
        if (availableCount < 0 || availableCount > shardCount) {
            throw new IllegalArgumentException(
                    availableCount
                            + " available shards is out of range for "
                            + shardCount
                            + " shards");
        }
    }
}
