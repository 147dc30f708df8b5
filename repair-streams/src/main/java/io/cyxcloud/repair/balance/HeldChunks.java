package io.cyxcloud.repair.balance;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists the chunks that have shards on a disk, and locates chunks. All calls block. */
public interface HeldChunks {
    /** Returns the number of chunk partitions. */
    int partitions();

    /**
     * Returns one ordered page of the shards that a disk holds.
     *
     * @param from the first chunk, or null to start at the beginning
     * @param chunksMax 1 to 1000
     */
    HeldShardsResponse held(int partition, DiskId disk, @Nullable ChunkId from, int chunksMax);

    /** Returns the chunk's location, or empty if the chunk is no longer referenced. */
    Optional<ChunkLocation> locate(ChunkId chunk);

    /** Like {@link #locate}, but may miss recent changes, and so does not wait for the log. */
    default Optional<ChunkLocation> locateStale(ChunkId chunk) {
        return locate(chunk);
    }

    /** Returns an implementation that queries the metadata service. */
    static HeldChunks of(Metadata metadata) {
        return new HeldChunks() {
            @Override
            public int partitions() {
                return metadata.chunkPartitions();
            }

            @Override
            public HeldShardsResponse held(
                    int partition, DiskId disk, @Nullable ChunkId from, int chunksMax) {
                return metadata.shardsOnDisk(partition, disk, from, chunksMax);
            }

            @Override
            public Optional<ChunkLocation> locate(ChunkId chunk) {
                return metadata.chunks(chunk.stream(), chunk.index(), 1).stream()
                        .filter(found -> found.chunk().equals(chunk))
                        .findFirst();
            }

            @Override
            public Optional<ChunkLocation> locateStale(ChunkId chunk) {
                return metadata.staleOk().chunks(chunk.stream(), chunk.index(), 1).stream()
                        .filter(found -> found.chunk().equals(chunk))
                        .findFirst();
            }
        };
    }
}
