package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
