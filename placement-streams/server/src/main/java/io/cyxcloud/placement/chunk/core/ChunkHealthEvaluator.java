package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.placement.api.row.ShardMove;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Evaluates a chunk's health from its row and the set of unavailable disks. */
public final class ChunkHealthEvaluator {
    private ChunkHealthEvaluator() {}

    /**
     * Returns whether a write quorum of shards was ever stored at the same time. Any combination of
     * shards counts.
     */
    public static boolean hasQuorum(ChunkRow row) {
        return row.shape() != null && row.storedMax() >= row.shape().scheme().writeQuorum();
    }

    /** Returns whether a placed chunk is below its write quorum and still counts as in flight. */
    public static boolean awaitsQuorum(ChunkRow row) {
        return row.shape() != null && !row.released() && !row.overdue() && !hasQuorum(row);
    }

    /** Returns the indexes of the shards stored on disks that are not down. */
    static BitSet availableShards(ChunkRow row, UnavailableDisks unavailable) {
        return stored(
                row.holders().stream()
                        .filter(holder -> !unavailable.down().contains(holder.disk()))
                        .toList());
    }

    /** Returns the chunk's health. Shards on disks that are down are unavailable. */
    public static ChunkHealth health(ChunkRow row, UnavailableDisks unavailable) {
        BitSet availableShards = availableShards(row, unavailable);
        BitSet missing = new BitSet();
        for (ShardHolder holder : row.holders()) {
            boolean isDown = unavailable.down().contains(holder.disk());
            switch (holder.state()) {
                case STORED -> {
                    if (isDown) {
                        missing.set(holder.index());
                    }
                }
                case GONE -> missing.set(holder.index());
                case NOT_SEEN -> {
                    if (isDown && holder.assigned()) {
                        missing.set(holder.index());
                    }
                }
            }
        }
        if (row.overdue()) {
            missing.or(unreportedShards(row));
        }
        missing.andNot(availableShards);
        int availableCount = availableShards.cardinality();
        ShardMove move = row.move();
        boolean isMoving = move != null && isMoving(row, move, unavailable);
        availableShards.andNot(shardsOnStableDisks(row, unavailable));
        if (move != null && isMoving) {
            availableShards.set(move.index());
        }
        return new ChunkHealth(
                missing.stream().boxed().toList(),
                availableCount,
                availableShards.stream().boxed().toList());
    }

    /**
     * Returns how many of the chunk's shards are on this draining disk and on no stable disk. The
     * chunk depends on the disk until this is 0. Returns 0 for a chunk that is released or may
     * never be committed.
     */
    public static int dependentShardCount(ChunkRow row, DiskId disk, UnavailableDisks unavailable) {
        if (row.shape() == null || row.released() || !(hasQuorum(row) || row.overdue())) {
            return 0;
        }
        BitSet onDisk = new BitSet();
        row.holders().stream()
                .filter(holder -> holder.state() == ShardState.STORED)
                .filter(holder -> holder.disk().equals(disk))
                .forEach(holder -> onDisk.set(holder.index()));
        onDisk.andNot(shardsOnStableDisks(row, unavailable));
        return onDisk.cardinality();
    }

    /**
     * Returns the copies that awaited a replacement when the chunk's health was last emitted. Of a
     * draining disk, these are at most the {@link #dependentShardCount}.
     */
    public static List<ShardHolder> copiesToReplace(ChunkRow row) {
        ChunkHealth health = row.emittedHealth();
        if (health == null) {
            return List.of();
        }
        ShardMove move = row.move();
        List<ShardHolder> copies =
                row.holders().stream()
                        .filter(copy -> copy.state() == ShardState.STORED)
                        .filter(copy ->
                                health.draining().contains(copy.index())
                                        || health.missing().contains(copy.index()))
                        .toList();
        // A shard that the rebalancer moves is listed as draining, although a stable disk has it.
        return move != null && copies.stream().anyMatch(copy -> copy.disk().equals(move.from()))
                ? copies.stream().filter(copy -> copy.index() != move.index()).toList()
                : copies;
    }

    /**
     * Returns the duplicate copies that can be deleted, provided that every shard is on a stable
     * disk. The source of a move is removed first. Next is the original copy on a disk that was
     * unavailable, because its replacement was placed to fit the rest of the chunk.
     */
    public static List<ShardHolder> surplusCopies(ChunkRow row, UnavailableDisks unavailable) {
        ChunkShape shape = row.shape();
        if (shape == null
                || row.released()
                || row.holders().size() <= shape.scheme().totalShards()) {
            return List.of();
        }
        Map<Integer, List<ShardHolder>> copies =
                row.holders().stream()
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .filter(holder -> unavailable.isStable(holder.disk()))
                        .collect(
                                Collectors.groupingBy(
                                        ShardHolder::index, TreeMap::new, Collectors.toList()));
        if (copies.size() < shape.scheme().totalShards()) {
            return List.of();
        }
        return copies.values().stream()
                .flatMap(shardCopies -> shardCopies.stream().sorted(keptFirst(row.move())).skip(1))
                .toList();
    }

    private static Comparator<ShardHolder> keptFirst(@Nullable ShardMove move) {
        return Comparator.<ShardHolder>comparingInt(copy -> removalPriority(copy, move))
                .thenComparing(ShardHolder::disk);
    }

    private static int removalPriority(ShardHolder copy, @Nullable ShardMove move) {
        if (move != null && move.index() == copy.index()) {
            if (copy.disk().equals(move.to())) {
                return 0;
            }
            if (copy.disk().equals(move.from())) {
                return 3;
            }
        }
        return copy.assigned() ? 2 : 1;
    }

    /**
     * Returns whether the move is pending: its target is stable, and its source is the only stable
     * disk with the shard.
     */
    private static boolean isMoving(ChunkRow row, ShardMove move, UnavailableDisks unavailable) {
        return unavailable.isStable(move.to())
                && row.holders().stream()
                        .filter(holder -> holder.index() == move.index())
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .map(ShardHolder::disk)
                        .filter(unavailable::isStable)
                        .toList()
                        .equals(List.of(move.from()));
    }

    /**
     * Returns the chunk's location for readers, or empty if the chunk is not yet placed or is
     * released.
     */
    public static Optional<ChunkLocation> locate(
            ChunkId chunk, ChunkRow row, UnavailableDisks unavailable) {
        ChunkShape shape = row.shape();
        if (shape == null || row.released()) {
            return Optional.empty();
        }
        return Optional.of(
                new ChunkLocation(
                        chunk,
                        shape.storageClass(),
                        shape.scheme(),
                        shape.lengthBytes(),
                        shape.shardSizeBytes(),
                        row.holders().stream()
                                .filter(ChunkHealthEvaluator::mayHold)
                                .map(holder ->
                                        new ShardLocation(
                                                holder.index(),
                                                holder.disk(),
                                                holder.state() == ShardState.STORED))
                                .toList(),
                        health(row, unavailable),
                        shape.datacenters()));
    }

    /**
     * Returns the indexes of the shards that have no shard event yet. The result is empty before
     * the placement.
     */
    static BitSet unreportedShards(ChunkRow row) {
        BitSet unreportedShards = new BitSet();
        if (row.shape() != null) {
            unreportedShards.set(0, row.shape().scheme().totalShards());
        }
        for (ShardHolder holder : row.holders()) {
            if (holder.state() != ShardState.NOT_SEEN) {
                unreportedShards.clear(holder.index());
            }
        }
        return unreportedShards;
    }

    /** Returns the indexes of the shards stored on any disk, including disks that are down. */
    static BitSet stored(List<ShardHolder> holders) {
        BitSet indexes = new BitSet();
        for (ShardHolder holder : holders) {
            if (holder.state() == ShardState.STORED) {
                indexes.set(holder.index());
            }
        }
        return indexes;
    }

    /** Returns the indexes of the shards stored on a disk that is neither down nor draining. */
    private static BitSet shardsOnStableDisks(ChunkRow row, UnavailableDisks unavailable) {
        return stored(
                row.holders().stream()
                        .filter(holder -> unavailable.isStable(holder.disk()))
                        .toList());
    }

    private static boolean mayHold(ShardHolder holder) {
        return switch (holder.state()) {
            case STORED -> true;
            case NOT_SEEN -> holder.assigned();
            case GONE -> false;
        };
    }
}
