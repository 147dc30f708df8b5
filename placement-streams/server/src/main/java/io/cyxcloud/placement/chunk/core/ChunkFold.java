package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.PlacementEvent.ShardMoveRequested;
import io.cyxcloud.events.chunk.PlacementEvent.ShardRedirected;
import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.row.ShardMove;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Folds placements and shard events into a chunk's row.
 *
 * <p>The two topics are not ordered relative to each other. Every interleaving produces the same
 * row, because they write different fields. Placements write the shape and the assignments. Shard
 * events write the state of each copy, the retired copies, and the maximum stored count.
 */
public final class ChunkFold {
    private static final Comparator<ShardHolder> ORDER =
            Comparator.comparingInt(ShardHolder::index).thenComparing(ShardHolder::disk);

    private ChunkFold() {}

    public static ChunkRow apply(ChunkRow row, PlacementEvent event) {
        return switch (event) {
            case ChunkPlaced placed -> {
                List<ShardHolder> holders = row.holders();
                for (int i = 0; i < placed.disks().size(); i++) {
                    holders = assign(holders, i, placed.disks().get(i), true);
                }
                ChunkShape shape =
                        new ChunkShape(
                                placed.storageClass(),
                                placed.scheme(),
                                placed.mapEpoch(),
                                placed.lengthBytes(),
                                placed.shardSizeBytes(),
                                placed.placedMs(),
                                placed.datacenters());
                yield new ChunkRow(
                        shape,
                        holders,
                        row.storedMax(),
                        row.released(),
                        row.emittedHealth(),
                        row.overdue(),
                        row.move(),
                        row.level());
            }
            case ShardRedirected moved -> {
                int index = moved.shard().index();
                List<ShardHolder> holders = assign(row.holders(), index, moved.from(), false);
                yield row.withHolders(assign(holders, index, moved.to(), true));
            }
            case ShardMoveRequested moved -> {
                int index = moved.shard().index();
                List<ShardHolder> holders = assign(row.holders(), index, moved.from(), false);
                yield row.withHolders(assign(holders, index, moved.to(), true))
                        .withMove(new ShardMove(index, moved.from(), moved.to()));
            }
            case StreamAbandoned _, PlacementEvent.Reencoding _ -> row;
        };
    }

    /**
     * Applies a shard event. For a released chunk, a confirmed deletion removes the holder from the
     * row.
     */
    public static ChunkRow apply(ChunkRow row, ShardEvent event) {
        if (row.released() && event instanceof ShardDeleted) {
            List<ShardHolder> remaining =
                    row.holders().stream()
                            .filter(holder ->
                                    holder.index() != event.shard().index()
                                            || !holder.disk().equals(event.disk()))
                            .toList();
            return row.withHolders(remaining);
        }
        if (event instanceof ShardRetired && !mayRetire(row, event)) {
            return row;
        }
        List<ShardHolder> holders =
                update(
                        row.holders(),
                        event.shard().index(),
                        event.disk(),
                        old ->
                                switch (event) {
                                    case ShardStored _ -> old.withState(ShardState.STORED);
                                    case ShardMissing _, ShardCorrupt _, ShardDeleted _ ->
                                            old.withState(ShardState.GONE);
                                    case ShardRetired _ -> old.asRetired();
                                });
        ChunkRow after =
                new ChunkRow(
                        row.shape(),
                        holders,
                        Math.max(
                                row.storedMax(),
                                ChunkHealthEvaluator.stored(holders).cardinality()),
                        row.released(),
                        row.emittedHealth(),
                        row.overdue(),
                        row.move(),
                        row.level());
        return after.overdue() ? evaluateOverdue(after) : after;
    }

    /**
     * Updates the overdue flag of a committed chunk whose shards have had time to be acknowledged.
     */
    public static ChunkRow evaluateOverdue(ChunkRow row) {
        if (row.shape() == null || row.released()) {
            return row;
        }
        return row.withOverdue(
                !ChunkHealthEvaluator.hasQuorum(row)
                        || !ChunkHealthEvaluator.unreportedShards(row).isEmpty());
    }

    /**
     * Marks the chunk as released. Its shards are then deleted from every disk that may hold one,
     * whatever their recorded state.
     */
    public static ChunkRow release(ChunkRow row) {
        return new ChunkRow(
                row.shape(),
                row.holders(),
                row.storedMax(),
                true,
                null,
                false,
                row.move(),
                row.level());
    }

    /**
     * Returns whether this disk and at least one other store the shard. It depends only on shard
     * events, so that the interleaving with placements does not affect the row.
     */
    private static boolean mayRetire(ChunkRow row, ShardEvent event) {
        List<DiskId> copies =
                row.holders().stream()
                        .filter(holder -> holder.index() == event.shard().index())
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .map(ShardHolder::disk)
                        .toList();
        return !row.released() && copies.size() > 1 && copies.contains(event.disk());
    }

    private static List<ShardHolder> assign(
            List<ShardHolder> holders, int index, DiskId disk, boolean assigned) {
        return update(holders, index, disk, old -> old.withAssigned(assigned));
    }

    private static List<ShardHolder> update(
            List<ShardHolder> holders, int index, DiskId disk, UnaryOperator<ShardHolder> change) {
        ShardHolder blank = new ShardHolder(index, disk, false, ShardState.NOT_SEEN);
        List<ShardHolder> out = new ArrayList<>(holders.size() + 1);
        ShardHolder old = blank;
        for (ShardHolder holder : holders) {
            if (ORDER.compare(holder, blank) == 0) {
                old = holder;
            } else {
                out.add(holder);
            }
        }
        out.add(change.apply(old));
        out.sort(ORDER);
        return List.copyOf(out);
    }
}
