package io.cyxcloud.runtime.wiring;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.shardstore.reconcile.MetadataInventory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the shards that the metadata service records for one disk. Thread-safe.
 *
 * @param metadata supplies the current metadata client
 */
public record MetadataShardSource(Supplier<Metadata> metadata, DiskId disk)
        implements MetadataInventory.Source {
    @Override
    public int partitions() {
        return metadata.get().chunkPartitions();
    }

    @Override
    public MetadataInventory.Page held(int partition, @Nullable ChunkId from, int chunksMax) {
        var page = metadata.get().shardsOnDisk(partition, disk, from, chunksMax);
        return new MetadataInventory.Page(page.shards(), page.next(), page.checksum());
    }
}
