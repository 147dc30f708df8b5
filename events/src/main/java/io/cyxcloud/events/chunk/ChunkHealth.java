package io.cyxcloud.events.chunk;

import java.util.List;

/**
 * The shard availability of a chunk. A shard is available if a disk acknowledged it, has not lost
 * it since, and has not failed.
 *
 * @param missing ascending indexes of shards that have no available copy although they were
 *     acknowledged, whose disk failed before acknowledging, or that were not acknowledged in time
 * @param availableCount number of available shards; shards that are neither available nor missing
 *     are in flight
 * @param draining ascending indexes of shards that are available only on draining disks or on the
 *     source disk of a move
 */
public record ChunkHealth(List<Integer> missing, int availableCount, List<Integer> draining) {
    public ChunkHealth {
        missing = List.copyOf(missing);
        draining = List.copyOf(draining);
        if (availableCount < draining.size()) {
            throw new IllegalArgumentException(
                    availableCount
                            + " shards are available, but "
                            + draining.size()
                            + " are draining");
        }
    }

    /** Creates the health of a chunk without draining shards. */
    public ChunkHealth(List<Integer> missing, int availableCount) {
        this(missing, availableCount, List.of());
    }

    /**
     * Returns whether both have the same available count and missing shards. Ignores draining
     * shards.
     */
    public boolean hasSameAvailability(ChunkHealth other) {
        return availableCount == other.availableCount && missing.equals(other.missing);
    }

    /** Returns whether the shard is missing or draining, so that another disk must store it. */
    public boolean needsNewCopy(int index) {
        return missing.contains(index) || draining.contains(index);
    }
}
