package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import java.util.List;

/**
 * The storage class, erasure code and region that chunks were written with.
 *
 * @param datacenters datacenters that may store the shards; empty for all
 */
public record ChunkCoding(String storageClass, RedundancyScheme scheme, List<String> datacenters) {
    /** Stands in for the coding of a chunk whose placement is lost. */
    public static final ChunkCoding UNKNOWN =
            new ChunkCoding("UNKNOWN", new RedundancyScheme(1, 0, 1, 1), List.of());

    public ChunkCoding {
        datacenters = List.copyOf(datacenters);
    }

    /** Returns the coding of the chunks that are written with these rules. */
    public static ChunkCoding of(StorageClass rules) {
        return new ChunkCoding(rules.name(), rules.scheme(), rules.datacenters());
    }

    /** Returns the placement rules that apply to the chunks. */
    public StorageClass placementRules() {
        return StorageClass.of(storageClass, scheme, datacenters);
    }
}
