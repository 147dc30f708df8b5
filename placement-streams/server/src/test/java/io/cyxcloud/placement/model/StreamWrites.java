package io.cyxcloud.placement.model;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Builds the records of a writer that stores a stream of one chunk. Times are Unix ms. */
public final class StreamWrites {
    public static final List<DiskId> DISKS =
            IntStream.range(0, 6).mapToObj(i -> new DiskId("n" + i)).toList();

    private StreamWrites() {}

    /** Returns the placement of the stream's first chunk on {@link #DISKS}. */
    public static ChunkPlaced placed(StreamId stream, long nowMs, long leaseEndMs) {
        return new ChunkPlaced(
                new ChunkId(stream, 0),
                "COMPACT",
                RedundancyScheme.RS_4_2,
                1,
                400,
                100,
                DISKS,
                nowMs,
                leaseEndMs,
                List.of());
    }

    /** Returns the acknowledgement of a shard by the disk that {@link #placed} assigns it to. */
    public static ShardStored stored(StreamId stream, int index, long atMs) {
        return new ShardStored(
                new ShardId(new ChunkId(stream, 0), index),
                DISKS.get(index),
                100,
                Bytes.EMPTY,
                atMs);
    }

    static ObjectVersion version(UUID id, StreamManifest stream, long nowMs) {
        return new ObjectVersion(
                new ObjectIdentity(new VersionId(id), nowMs),
                ObjectContent.withoutParts("e", Map.of(), new Streamed(List.of(stream))),
                ObjectAttributes.DEFAULT.withStorageClass("COMPACT"));
    }
}
