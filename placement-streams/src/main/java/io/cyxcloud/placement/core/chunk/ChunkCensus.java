package io.cyxcloud.placement.core.chunk;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.state.ChunkRow;
import io.cyxcloud.events.state.ChunkShape;
import io.cyxcloud.events.state.ShardHolder;
import io.cyxcloud.events.state.ShardMove;
import io.cyxcloud.events.state.ShardState;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a chunk's health from its row and the set of unavailable nodes.
 */
public final class ChunkCensus {
    private ChunkCensus() {}

    /**
 * Returns whether a write quorum of shards was ever stored at the same time. Any combination of shards counts.
 */
    public static boolean hasQuorum(ChunkRow row) {
        return row.shape() != null && row.storedMax() >= row.shape().scheme().writeQuorum();
    }

    /**
 * Returns the indexes of the shards stored on nodes that are not down.
 */
    static BitSet left(ChunkRow row, NodesAway away) {
        return stored(
                row.holders().stream()
                        .filter(holder -> !away.down().contains(holder.node()))
                        .toList());
    }

    /**
 * Returns the chunk's health, assuming that no node is draining.
 */
    public static ChunkHealth health(ChunkRow row, Set<NodeId> down) {
        return health(row, NodesAway.down(down));
    }

    /**
 * Returns the chunk's health. Shards on nodes that are down are unavailable.
 */
    public static ChunkHealth health(ChunkRow row, NodesAway away) {
        BitSet left = left(row, away);
        BitSet missing = new BitSet();
        for (ShardHolder holder : row.holders()) {
            boolean isDown = away.down().contains(holder.node());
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
            missing.or(unseen(row));
        }
        missing.andNot(left);
        int leftCount = left.cardinality();
        ShardMove move = row.move();
        boolean isMoving = move != null && isMoving(row, move, away);
        left.andNot(staying(row, away));
        if (move != null && isMoving) {
            left.set(move.index());
        }
        return new ChunkHealth(
                missing.stream().boxed().toList(), leftCount, left.stream().boxed().toList());
    }

    /**
 * Returns how many of the chunk's shards are on this draining node and on no stable node. The chunk depends on the node until this is 0. Returns 0 for a chunk that is released or may never be committed.
 */
    public static int needed(ChunkRow row, NodeId node, NodesAway away) {
        if (row.shape() == null || row.released() || !(hasQuorum(row) || row.overdue())) {
            return 0;
        }
        BitSet here = new BitSet();
        row.holders().stream()
                .filter(holder -> holder.state() == ShardState.STORED)
                .filter(holder -> holder.node().equals(node))
                .forEach(holder -> here.set(holder.index()));
        here.andNot(staying(row, away));
        return here.cardinality();
    }

    /**
 * Returns the duplicate copies that can be deleted, provided that every shard is on a stable node. The source of a move is removed first. Next is the original copy on a node that was unavailable, because its replacement was placed to fit the rest of the chunk.
 */
    public static List<ShardHolder> spare(ChunkRow row, NodesAway away) {
        ChunkShape shape = row.shape();
        if (shape == null
                || row.released()
                || row.holders().size() <= shape.scheme().totalShards()) {
            return List.of();
        }
        Map<Integer, List<ShardHolder>> copies =
                row.holders().stream()
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .filter(holder -> away.stays(holder.node()))
                        .collect(Collectors.groupingBy(ShardHolder::index));
        if (copies.size() < shape.scheme().totalShards()) {
            return List.of();
        }
        return copies.values().stream()
                .flatMap(some -> some.stream().sorted(keptFirst(row.move())).skip(1))
                .toList();
    }

    private static Comparator<ShardHolder> keptFirst(@Nullable ShardMove move) {
        return Comparator.<ShardHolder>comparingInt(copy -> turnToGo(copy, move))
                .thenComparing(ShardHolder::node);
    }

    private static int turnToGo(ShardHolder copy, @Nullable ShardMove move) {
        if (move != null && move.index() == copy.index()) {
            if (copy.node().equals(move.to())) {
                return 0;
            }
            if (copy.node().equals(move.from())) {
                return 3;
            }
        }
        return copy.assigned() ? 2 : 1;
    }

    /**
 * Returns whether the move is pending: its target is stable, and its source is the only stable node with the shard.
 */
    private static boolean isMoving(ChunkRow row, ShardMove move, NodesAway away) {
        return away.stays(move.to())
                && row.holders().stream()
                        .filter(holder -> holder.index() == move.index())
                        .filter(holder -> holder.state() == ShardState.STORED)
                        .map(ShardHolder::node)
                        .filter(away::stays)
                        .toList()
                        .equals(List.of(move.from()));
    }

    /**
 * Returns the chunk's location for readers, or empty if the chunk is not yet placed or is released.
 */
    public static Optional<ChunkLocation> locate(ChunkId chunk, ChunkRow row, NodesAway away) {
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
                                .filter(ChunkCensus::mayHold)
                                .map(holder ->
                                        new ShardLocation(
                                                holder.index(),
                                                holder.node(),
                                                holder.state() == ShardState.STORED))
                                .toList(),
                        health(row, away),
                        shape.datacenters()));
    }

    /**
 * Returns the indexes of the shards that have no shard event yet. The result is empty before the placement.
 */
    static BitSet unseen(ChunkRow row) {
        BitSet unseen = new BitSet();
        if (row.shape() != null) {
            unseen.set(0, row.shape().scheme().totalShards());
        }
        for (ShardHolder holder : row.holders()) {
            if (holder.state() != ShardState.NOT_SEEN) {
                unseen.clear(holder.index());
            }
        }
        return unseen;
    }

    /**
 * Returns the indexes of the shards stored on any node, including nodes that are down.
 */
    static BitSet stored(List<ShardHolder> holders) {
        BitSet indexes = new BitSet();
        for (ShardHolder holder : holders) {
            if (holder.state() == ShardState.STORED) {
                indexes.set(holder.index());
            }
        }
        return indexes;
    }

    /**
 * Returns the indexes of the shards stored on a node that is neither down nor draining.
 */
    private static BitSet staying(ChunkRow row, NodesAway away) {
        return stored(row.holders().stream().filter(holder -> away.stays(holder.node())).toList());
    }

    private static boolean mayHold(ShardHolder holder) {
        return switch (holder.state()) {
            case STORED -> true;
            case NOT_SEEN -> holder.assigned();
            case GONE -> false;
        };
    }
}
