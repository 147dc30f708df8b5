package io.cyxcloud.simulator;

import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.repair.row.RepairRow;
import org.jspecify.annotations.Nullable;

/** Stores the rows that the production folds operate on, by chunk number. Not thread-safe. */
interface SimRowStore {
    /** Returns the chunk partition's row. */
    ChunkRow chunk(int chunk);

    void put(int chunk, ChunkRow row);

    /** Returns the repair row, or null if the chunk is fully redundant. */
    @Nullable RepairRow repair(int chunk);

    void put(int chunk, @Nullable RepairRow row);

    /**
     * Returns true only if the chunk's health certainly equals its last reported health. Returning
     * false is always safe but slower.
     *
     * @param down whether each node is down, by node number
     */
    boolean isHealthUnchanged(int chunk, boolean[] down);

    /** Returns whether any shard may have more than one copy. */
    boolean mayHaveSpare(int chunk);

    /** Returns the number of repair rows. */
    int repairCount();

    /** Returns the number of rows of either kind currently stored as objects. */
    int objectCount();
}
