package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.RedundancyScheme;
import java.util.List;

/**
 * The immutable parameters of a chunk, set by its placement.
 *
 * @param datacenters datacenters that may store the shards; empty for all
 */
public record ChunkShape(
        String storageClass,
        RedundancyScheme scheme,
        long mapEpoch,
        int lengthBytes,
        int shardSizeBytes,
        long placedMs,
        List<String> datacenters) {
    public ChunkShape {
        datacenters = List.copyOf(datacenters);
    }
}
