package io.cyxcloud.repair.balance;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.query.MetadataResponse.HeldShardsResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the chunks on a disk cyclically, partition by partition, in bounded steps. Not thread-safe.
 */
final class DiskChunkScan {
    /** Visits a chunk. Returning false ends the step, and the next step starts at that chunk. */
    interface Visitor {
        boolean visit(ChunkId chunk);
    }

    private final HeldChunks chunks;
    private final DiskId disk;
    private int partition;
    private @Nullable ChunkId next;

    DiskChunkScan(HeldChunks chunks, DiskId disk) {
        this.chunks = chunks;
        this.disk = disk;
    }

    /**
     * Visits at most {@code chunksMax} chunks, each once, and reads at most as many pages as there
     * are partitions.
     *
     * @return whether the scan passed the end of the last partition
     */
    boolean advance(int chunksMax, Visitor visitor) {
        boolean wrapped = false;
        int remaining = chunksMax;
        int partitions = chunks.partitions();
        for (int page = 0; page < partitions && remaining > 0; page++) {
            HeldShardsResponse response =
                    chunks.held(partition % partitions, disk, next, remaining);
            List<ChunkId> held =
                    response.shards().stream()
                            .filter(HeldShard::isExpected)
                            .map(shard -> shard.shard().chunk())
                            .distinct()
                            .toList();
            for (ChunkId chunk : held) {
                if (!visitor.visit(chunk)) {
                    next = chunk;
                    return wrapped;
                }
            }
            remaining -= Math.max(1, held.size());
            next = response.next();
            if (next == null) {
                partition = (partition + 1) % partitions;
                wrapped |= partition == 0;
            }
        }
        return wrapped;
    }
}
