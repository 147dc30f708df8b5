package io.cyxcloud.events.value;

/** Identifies a shard by its chunk and its index, from 0 to k+m-1 with data shards first. */
public record ShardId(ChunkId chunk, int index) {
    public ShardId {
        if (index < 0 || index >= RedundancyScheme.SHARDS_MAX) {
            throw new IllegalArgumentException("shard index " + index + " is not in 0..255");
        }
    }

    /** Returns a stable hash. The sum of these is the checksum of a set of shards. */
    public long checksum() {
        return SplitMix.mix(
                SplitMix.mix(~((long) chunk.index() << Integer.SIZE | index)),
                chunk.stream().value());
    }

    @Override
    public String toString() {
        return chunk + "/" + index;
    }
}
