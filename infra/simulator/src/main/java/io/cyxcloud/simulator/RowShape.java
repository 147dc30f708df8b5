package io.cyxcloud.simulator;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;

/**
 * Builds rows from the fields and immutable objects that all simulated chunks share. Not
 * thread-safe.
 */
final class RowShape {
    private static final Comparator<ShardHolder> ORDER =
            Comparator.comparingInt(ShardHolder::index).thenComparing(ShardHolder::disk);

    private final long seed;
    private final ChunkShape shape;
    private final CodeTable code;
    private final IntFunction<DiskId> nodeIds;
    private final Map<Integer, ShardHolder> holders = new HashMap<>();

    /** Shared instances, keyed by the mask of missing shards. Few distinct masks occur. */
    private final Map<Integer, ChunkHealth> healths = new HashMap<>();

    RowShape(SimulationPlan plan, long mapEpoch, long nowMs, IntFunction<DiskId> nodeIds) {
        this.seed = plan.seed();
        this.nodeIds = nodeIds;
        this.code = new CodeTable(plan.storageClass().scheme().family());
        this.shape =
                new ChunkShape(
                        plan.storageClass().name(),
                        plan.storageClass().scheme(),
                        mapEpoch,
                        plan.chunkBytes(),
                        plan.shardSizeBytes(),
                        nowMs,
                        List.of());
    }

    int total() {
        return shape.scheme().totalShards();
    }

    CodeTable code() {
        return code;
    }

    ChunkId id(int chunk) {
        return id(seed, chunk);
    }

    static ChunkId id(long seed, int chunk) {
        return new ChunkId(new StreamId(new UUID(seed, chunk)), 0);
    }

    static int number(ChunkId id) {
        return (int) id.stream().value().getLeastSignificantBits();
    }

    /** Returns the node number encoded in a {@link SimNode} id. */
    static int number(DiskId id) {
        return Integer.parseInt(id.value().substring(1));
    }

    /** Builds the row that the folds would produce for these locations and missing shards. */
    ChunkRow row(List<ShardHolder> places, int missing) {
        return new ChunkRow(shape, places, total(), false, health(missing), false);
    }

    ChunkLayout survey(List<ShardHolder> places) {
        return new ChunkLayout(
                shape.storageClass(), shape.scheme(), shape.shardSizeBytes(), places);
    }

    /** Returns whether {@link #row} can reproduce this row from some locations and health. */
    boolean fits(ChunkRow row) {
        ChunkHealth reported = row.emittedHealth();
        return shape.equals(row.shape())
                && row.storedMax() == total()
                && !row.released()
                && !row.overdue()
                && reported != null
                && reported.availableCount() + reported.missing().size() == total();
    }

    ChunkHealth health(int missing) {
        return healths.computeIfAbsent(
                missing, mask -> new ChunkHealth(indexes(mask), total() - Integer.bitCount(mask)));
    }

    static List<Integer> indexes(int mask) {
        List<Integer> indexes = new ArrayList<>();
        for (int remaining = mask; remaining != 0; remaining &= remaining - 1) {
            indexes.add(Integer.numberOfTrailingZeros(remaining));
        }
        return List.copyOf(indexes);
    }

    static int mask(Collection<Integer> indexes) {
        int mask = 0;
        for (int index : indexes) {
            mask |= 1 << index;
        }
        return mask;
    }

    List<ShardHolder> places(ShardTable table, int chunk) {
        List<ShardHolder> places = new ArrayList<>(total() + 2);
        table.forEach(
                chunk,
                (index, node, present, placed) -> places.add(holder(index, node, present, placed)));
        if (places.size() > total()) {
            places.sort(ORDER);
        }
        return List.copyOf(places);
    }

    private ShardHolder holder(int index, int node, boolean present, boolean placed) {
        int key = ((node << 8 | index) << 1 | (present ? 1 : 0)) << 1 | (placed ? 1 : 0);
        return holders.computeIfAbsent(
                key,
                _ ->
                        new ShardHolder(
                                index,
                                nodeIds.apply(node),
                                placed,
                                present ? ShardState.STORED : ShardState.GONE));
    }
}
