package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.shards.ByteBudget;
import java.io.InterruptedIOException;
import java.util.List;

/**
 * Reads the stored bytes of a chunk, including its padding, without any key. Shards that are
 * missing or on unresponsive disks are reconstructed. Calls block. Not thread-safe.
 */
public final class ChunkContent {
    private final ChunkLocation location;
    private final StripeLayout layout;
    private final ShardSources sources;
    private final ReaderDependencies parts;

    /**
     * Prepares to read a chunk.
     *
     * @param pack whether the chunk is a single stripe
     */
    public ChunkContent(ChunkLocation location, boolean pack, ReaderDependencies parts) {
        int dataShards = location.scheme().dataShards();
        this.location = onResponsiveDisks(location, parts.directory());
        this.layout =
                pack
                        ? StripeLayout.ofOneStripe(dataShards, location.shardSizeBytes())
                        : StripeLayout.ofStream(dataShards, location.shardSizeBytes());
        this.sources = new ShardSources(this.location, parts.directory());
        this.parts = parts;
    }

    public int paddedBytes() {
        return layout.paddedBytes();
    }

    /**
     * Reads all shards, and from then on uses only those that matched their hash. This replaces the
     * authentication that a reader with the key would do.
     */
    public void excludeUnverifiedShards() {
        new CorruptShardFinder(parts).excludeUnverified(sources);
    }

    /**
     * Copies a range to the start of an array.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code UNREADABLE} or {@code OVERLOADED}
     */
    public void read(int offset, byte[] into, int length) throws InterruptedIOException {
        List<ShardRange> ranges = layout.ranges(offset, offset + length);
        try (ByteBudget.Lease _ =
                        parts.workspace().budget().acquire(ChunkFetch.bytesMax(location, ranges));
                ChunkPieces pieces =
                        new ChunkPieces(
                                ChunkFetch.start(sources, ranges, parts).await(), layout, offset)) {
            pieces.copy(0, into, length);
        }
    }

    private static ChunkLocation onResponsiveDisks(ChunkLocation at, ChunkDirectory directory) {
        return new ChunkLocation(
                at.chunk(),
                at.storageClass(),
                at.scheme(),
                at.lengthBytes(),
                at.shardSizeBytes(),
                at.shards().stream()
                        .filter(shard ->
                                directory
                                        .disk(shard.disk())
                                        .filter(disk -> disk.health().isResponsive())
                                        .isPresent())
                        .toList(),
                at.health(),
                at.datacenters());
    }
}
