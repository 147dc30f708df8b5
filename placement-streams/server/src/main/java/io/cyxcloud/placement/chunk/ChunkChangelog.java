package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Decodes the chunk rows in the chunk store's changelog. Pure. */
public final class ChunkChangelog {
    /** The table byte, the stream id and the chunk index; see {@link ChunkKeys#chunk}. */
    private static final int KEY_BYTES = 1 + 16 + 4;

    private ChunkChangelog() {}

    /** Returns the chunk that a changelog key names; empty for the rows of other tables. */
    public static Optional<ChunkId> chunk(byte @Nullable [] key) {
        if (key == null || key.length != KEY_BYTES || key[0] != 'c') {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(key, 1, KEY_BYTES - 1);
        StreamId stream = new StreamId(new UUID(bytes.getLong(), bytes.getLong()));
        return Optional.of(new ChunkId(stream, bytes.getInt()));
    }

    /** Reconstructs the latest chunk events from a chunk's row. */
    public static List<ChunkEvent> health(ChunkId chunk, byte[] value) {
        return ChunkTransition.restate(chunk, ChunkView.CHUNK.decode(value));
    }

    /**
     * Reconstructs the acknowledgements of a chunk's stored shards, without their hashes, and with
     * the time of the placement.
     *
     * @param unplacedBytes returns the shard size if the row has not folded its placement
     */
    public static List<ShardStored> shards(ChunkId chunk, byte[] value, IntSupplier unplacedBytes) {
        ChunkRow row = ChunkView.CHUNK.decode(value);
        ChunkShape shape = row.shape();
        int size = shape == null ? unplacedBytes.getAsInt() : shape.shardSizeBytes();
        long atMs = shape == null ? 0 : shape.placedMs();
        return row.holders().stream()
                .filter(copy -> copy.state() == ShardState.STORED)
                .map(copy ->
                        new ShardStored(
                                new ShardId(chunk, copy.index()),
                                copy.disk(),
                                size,
                                Bytes.EMPTY,
                                atMs))
                .toList();
    }

    /** Returns whether a chunk's row has folded a placement. */
    public static boolean isPlaced(byte[] value) {
        return ChunkView.CHUNK.decode(value).shape() != null;
    }

    /**
     * Reconstructs a placement from a chunk's row. The row does not have the writer's lease, so the
     * placement gets the longest one allowed.
     *
     * @param value null for a deleted row
     * @return empty if the chunk was never placed, was released, or lacks a disk for some shard
     */
    public static Optional<ChunkPlaced> placement(ChunkId chunk, byte @Nullable [] value) {
        ChunkRow row = value == null ? ChunkRow.EMPTY : ChunkView.CHUNK.decode(value);
        ChunkShape shape = row.shape();
        if (shape == null || row.released()) {
            return Optional.empty();
        }
        List<DiskId> disks = new ArrayList<>();
        List<ShardHolder> assignedFirst =
                row.holders().stream()
                        .sorted(
                                Comparator.comparingInt(ShardHolder::index)
                                        .thenComparing(holder -> !holder.assigned()))
                        .toList();
        for (ShardHolder holder : assignedFirst) {
            if (holder.index() == disks.size() && !disks.contains(holder.disk())) {
                disks.add(holder.disk());
            }
        }
        if (disks.size() != shape.scheme().totalShards()) {
            return Optional.empty();
        }
        return Optional.of(
                new ChunkPlaced(
                        chunk,
                        shape.storageClass(),
                        shape.scheme(),
                        shape.mapEpoch(),
                        shape.lengthBytes(),
                        shape.shardSizeBytes(),
                        disks,
                        shape.placedMs(),
                        shape.placedMs() + StreamManifest.LEASE_MS_MAX,
                        shape.datacenters()));
    }
}
