package io.cyxcloud.repair.balance;

import io.cyxcloud.events.query.HeldShard;
import io.cyxcloud.events.query.MetadataAnswer.HeldShardsAnswer;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the chunks on a node cyclically, partition by partition, in bounded steps. Not thread-safe.
 */
final class HeldWalk {
    /**
 * Visits a chunk. Returning false ends the step, and the next step starts at that chunk.
 */
    interface Eye {
        boolean look(ChunkId chunk);
    }

    private final HeldChunks chunks;
    private final NodeId node;
    private int partition;
    private @Nullable ChunkId next;

    HeldWalk(HeldChunks chunks, NodeId node) {
        this.chunks = chunks;
        this.node = node;
    }

    /**
 * Visits at most {@code chunksMax} chunks, each once, and reads at most as many pages as there are partitions.
 * @return whether the scan passed the end of the last partition
 */
    boolean go(int chunksMax, Eye eye) {
        boolean cameRound = false;
        int left = chunksMax;
        int partitions = chunks.partitions();
        for (int page = 0; page < partitions && left > 0; page++) {
            HeldShardsAnswer answer = chunks.held(partition % partitions, node, next, left);
            List<ChunkId> held =
                    answer.shards().stream()
                            .filter(HeldShard::counts)
                            .map(shard -> shard.shard().chunk())
                            .distinct()
                            .toList();
            for (ChunkId chunk : held) {
                if (!eye.look(chunk)) {
                    next = chunk;
                    return cameRound;
                }
            }
            left -= Math.max(1, held.size());
            next = answer.next();
            if (next == null) {
                partition = (partition + 1) % partitions;
                cameRound |= partition == 0;
            }
        }
        return cameRound;
    }
}
