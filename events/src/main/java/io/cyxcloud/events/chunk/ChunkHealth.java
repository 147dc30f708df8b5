package io.cyxcloud.events.chunk;

import java.util.List;

/**
 * The shard availability of a chunk. A shard is available if a node acknowledged it, has not lost it since, and has not failed.
 * @param missing ascending indexes of shards that have no available copy although they were acknowledged, whose node failed before acknowledging, or that were not acknowledged in time
 * @param leftCount number of available shards; shards that are neither available nor missing are in flight
 * @param leaving ascending indexes of shards that are available only on draining nodes or on the source node of a move
 */
public record ChunkHealth(List<Integer> missing, int leftCount, List<Integer> leaving) {
    public ChunkHealth {
        missing = List.copyOf(missing);
        leaving = List.copyOf(leaving);
        if (leftCount < leaving.size()) {
            throw new IllegalArgumentException(
                    leftCount + " shards are available, but " + leaving.size() + " are draining");
        }
    }

    /**
 * Creates the health of a chunk without draining shards.
 */
    public ChunkHealth(List<Integer> missing, int leftCount) {
        this(missing, leftCount, List.of());
    }

    /**
 * Returns whether both have the same available count and missing shards. Ignores draining shards.
 */
    public boolean hasNumbersOf(ChunkHealth other) {
        return leftCount == other.leftCount && missing.equals(other.missing);
    }

    /**
 * Returns whether the shard is missing or draining, so that another node must store it.
 */
    public boolean isWanted(int index) {
        return missing.contains(index) || leaving.contains(index);
    }
}
