package io.cyxcloud.events.query;

/**
 * The number of chunks that share a coding and a health state.
 *
 * @param availableCount available shards per chunk
 * @param lossesSurvived further shard losses that each chunk tolerates in the worst case; -1 if it
 *     is unreadable
 * @param settling whether shards are in flight with none missing, or the write quorum has not been
 *     reached and may never be
 * @param chunkCount number of chunks in this group
 * @param dataBytes total size of the chunks, excluding parity
 */
public record ChunkCount(
        ChunkCoding coding,
        int availableCount,
        int lossesSurvived,
        boolean settling,
        long chunkCount,
        long dataBytes) {
    public ChunkCount {
        int shardCount = coding.scheme().totalShards();
        if (availableCount < 0 || availableCount > shardCount) {
            throw new IllegalArgumentException(
                    availableCount
                            + " available shards is out of range for "
                            + shardCount
                            + " shards");
        }
    }

    /** Returns the name of the storage class. */
    public String storageClass() {
        return coding.storageClass();
    }

    /** Returns the shards per chunk at full redundancy. */
    public int shardCount() {
        return coding.scheme().totalShards();
    }
}
