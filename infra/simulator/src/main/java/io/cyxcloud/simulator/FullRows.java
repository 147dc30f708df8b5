package io.cyxcloud.simulator;

import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.repair.row.RepairRow;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Stores every row as an object, which takes a few kilobytes per chunk. */
final class FullRows implements SimRowStore {
    private final IntFunction<ChunkRow> placed;
    private final Map<Integer, ChunkRow> chunks = new HashMap<>();
    private final Map<Integer, RepairRow> repairs = new HashMap<>();

    /**
     * Creates the initial state.
     *
     * @param placed returns the row of a chunk as first placed
     */
    FullRows(IntFunction<ChunkRow> placed) {
        this.placed = placed;
    }

    @Override
    public ChunkRow chunk(int chunk) {
        return chunks.computeIfAbsent(chunk, placed::apply);
    }

    @Override
    public void put(int chunk, ChunkRow row) {
        chunks.put(chunk, row);
    }

    @Override
    public @Nullable RepairRow repair(int chunk) {
        return repairs.get(chunk);
    }

    @Override
    public void put(int chunk, @Nullable RepairRow row) {
        if (row == null) {
            repairs.remove(chunk);
        } else {
            repairs.put(chunk, row);
        }
    }

    @Override
    public boolean isHealthUnchanged(int chunk, boolean[] down) {
        return false;
    }

    @Override
    public boolean mayHaveSpare(int chunk) {
        return true;
    }

    @Override
    public int repairCount() {
        return repairs.size();
    }

    @Override
    public int objectCount() {
        return chunks.size() + repairs.size();
    }
}
