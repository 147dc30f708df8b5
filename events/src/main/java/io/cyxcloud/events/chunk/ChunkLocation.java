package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * The locations of a chunk's shards, according to the placements and acknowledgements in the log.
 *
 * @param shards every disk that was assigned or acknowledged a shard and has not lost it, sorted by
 *     shard index; an index may repeat after a redirect or a repair
 * @param health shard availability of the chunk
 * @param datacenters datacenters that may store the shards; empty for all
 */
public record ChunkLocation(
        ChunkId chunk,
        String storageClass,
        RedundancyScheme scheme,
        int lengthBytes,
        int shardSizeBytes,
        List<ShardLocation> shards,
        ChunkHealth health,
        List<String> datacenters) {
    public ChunkLocation {
        shards = List.copyOf(shards);
        datacenters = List.copyOf(datacenters);
    }

    /** Creates the location of a chunk without a datacenter restriction. */
    public ChunkLocation(
            ChunkId chunk,
            String storageClass,
            RedundancyScheme scheme,
            int lengthBytes,
            int shardSizeBytes,
            List<ShardLocation> shards,
            ChunkHealth health) {
        this(chunk, storageClass, scheme, lengthBytes, shardSizeBytes, shards, health, List.of());
    }

    /** Returns the placement rules that apply to the chunk. */
    public StorageClass placementRules() {
        return StorageClass.of(storageClass, scheme, datacenters);
    }
}
