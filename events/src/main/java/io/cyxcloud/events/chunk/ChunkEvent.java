package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.ChunkId;
import java.util.List;

/**
 * Events of {@code cyx.chunk-events}: changes in chunk health, derived from placements and
 * acknowledgements.
 */
public sealed interface ChunkEvent {
    ChunkId chunk();

    /** The chunk reached its write quorum for the first time. */
    record QuorumSatisfied(ChunkId chunk, int storedCount) implements ChunkEvent {}

    /** All shards of the chunk are acknowledged by disks that have not failed. */
    record ChunkComplete(ChunkId chunk) implements ChunkEvent {}

    /**
     * The chunk is missing shards: they were lost, their disks failed, or they were not
     * acknowledged in time. Emitted again whenever the numbers change.
     *
     * @param missing indexes of the missing shards; empty if those are back and the rest were never
     *     acknowledged
     * @param availableCount number of available shards
     * @param layout the chunk layout that repair needs
     */
    record ChunkDegraded(
            ChunkId chunk, List<Integer> missing, int availableCount, ChunkLayout layout)
            implements ChunkEvent {
        public ChunkDegraded {
            missing = List.copyOf(missing);
        }
    }

    /**
     * Some available shards must be copied elsewhere, because they exist only on draining disks or
     * on the source disk of a move. Emitted whenever the set changes, including to empty. It is
     * repeated after each ChunkComplete and ChunkDegraded, which otherwise reset the set to empty.
     *
     * @param draining indexes of the shards to copy, ascending
     * @param availableCount number of available shards, including those to copy
     */
    record ShardsDraining(
            ChunkId chunk, List<Integer> draining, int availableCount, ChunkLayout layout)
            implements ChunkEvent {
        public ShardsDraining {
            draining = List.copyOf(draining);
        }
    }

    /**
     * The available shards are not enough to decode the chunk. Accompanies each ChunkDegraded for
     * which this is true.
     */
    record ChunkLost(ChunkId chunk, int availableCount) implements ChunkEvent {}

    /**
     * Alarm: the object is committed, but the log does not show a write quorum for this chunk
     * within the time allowed.
     *
     * @param storedCount highest number of shards acknowledged at one time; 0 if there is no
     *     placement
     */
    record QuorumMissing(ChunkId chunk, int storedCount) implements ChunkEvent {}

    /** The chunk is permanently unreferenced, and its shards are being deleted. */
    record ChunkReleased(ChunkId chunk) implements ChunkEvent {}
}
