package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * The coding scheme and shard holders of a chunk, which repair needs to rebuild or move shards.
 *
 * @param storageClass name of the storage class, which determines the placement rules
 * @param shardSizeBytes size of each shard in bytes
 * @param holders state of each shard on each disk, sorted by shard index and then by disk
 * @param datacenters datacenters that may store the shards; empty for all
 */
public record ChunkLayout(
        String storageClass,
        RedundancyScheme scheme,
        int shardSizeBytes,
        List<ShardHolder> holders,
        List<String> datacenters) {
    public ChunkLayout {
        holders = List.copyOf(holders);
        datacenters = List.copyOf(datacenters);
    }

    /** Creates the layout of a chunk without a datacenter restriction. */
    public ChunkLayout(
            String storageClass,
            RedundancyScheme scheme,
            int shardSizeBytes,
            List<ShardHolder> holders) {
        this(storageClass, scheme, shardSizeBytes, holders, List.of());
    }

    /** Returns the placement rules that apply to the chunk. */
    public StorageClass placementRules() {
        return StorageClass.of(storageClass, scheme, datacenters);
    }
}
