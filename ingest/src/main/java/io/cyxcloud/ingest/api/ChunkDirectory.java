package io.cyxcloud.ingest.api;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Chooses disks for new chunks and locates existing ones. Thread-safe; calls may block. */
public interface ChunkDirectory {
    /**
     * Returns the class with the scheme that a new stream must use for all its chunks. Does not
     * block.
     */
    default StorageClass fit(StorageClass storageClass) {
        return storageClass;
    }

    /**
     * Chooses the disks for a new chunk, for exactly the given class's scheme.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS} if the cluster lacks k
     *     + m distinct disks within the storage class's limits
     */
    ChunkTarget choose(ChunkId chunk, StorageClass storageClass);

    /**
     * Returns the disks, by shard index, on which a chunk would be placed now, or an empty list if
     * that is unknown. They store the chunk unless the cluster map has changed or a shard was
     * redirected. Needs no query and does not block.
     */
    default List<DiskInfo> predict(ChunkId chunk, StorageClass storageClass) {
        return List.of();
    }

    /**
     * Returns chunk locations in index order, omitting unknown chunks. Positions are looked up in
     * the current generation; see {@link ChunkId}. Linearizable: includes every chunk whose
     * placement was acknowledged before the call.
     */
    List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount);

    /** Returns a view that may return stale locations. See {@link StreamReader#staleOk}. */
    default ChunkDirectory staleOk() {
        return this;
    }

    /**
     * Returns the time used for leases in Unix ms: the best known estimate of the event log's time.
     */
    default long leaseClockMs() {
        return System.currentTimeMillis();
    }

    /** Returns the id of a new stream, which names its chunk partition. */
    default StreamId newStreamId() {
        return StreamId.pinned(UUID.randomUUID(), 1);
    }

    /** Returns the disk's entry in the current cluster map. */
    Optional<DiskInfo> disk(DiskId id);

    /**
     * Checks that a chunk of the class could be placed now.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS} or {@code
     *     STORAGE_FULL}
     */
    default void requireWritable(StorageClass requested) {
        StorageClass storageClass = fit(requested);
        choose(new ChunkId(new StreamId(UUID.randomUUID()), 0), storageClass)
                .requireQuorum(storageClass);
    }
}
