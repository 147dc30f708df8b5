package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.shards.ByteBudget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads byte ranges of one-stripe chunks, where data shard i is the i-th k-th of the bytes. Calls
 * block and reserve memory from the budget until they return. Thread-safe.
 */
public final class ChunkReader {
    /** Authenticates and consumes the bytes of a range. */
    public interface Verifier<T> {
        /**
         * Processes the bytes, which are valid only during the call.
         *
         * @return null if the bytes are not authentic
         */
        @Nullable T verify(ChunkPieces bytes) throws IOException;
    }

    private final ReaderDependencies parts;

    ChunkReader(ReaderDependencies parts) {
        this.parts = parts;
    }

    /**
     * Reads a range with hedging and reconstruction, and reports missing and corrupt shards. If the
     * verifier rejects the bytes, it is called once more with bytes read without the shards that do
     * not match their hash.
     *
     * @param offset the first byte in the concatenated data shards
     * @throws IngestException {@code UNREADABLE}, {@code CORRUPT} or {@code OVERLOADED}
     */
    public <T> T read(ChunkLocation location, int offset, int lengthBytes, Verifier<T> verifier)
            throws IOException {
        var layout =
                StripeLayout.ofOneStripe(location.scheme().dataShards(), location.shardSizeBytes());
        List<ShardRange> ranges = ranges(layout, offset, lengthBytes);
        var sources = new ShardSources(location, parts.directory());
        try (ByteBudget.Lease _ =
                parts.workspace().budget().acquire(ChunkFetch.bytesMax(location, ranges))) {
            T result = fetch(sources, layout, ranges, offset, verifier);
            if (result == null) {
                new CorruptShardFinder(parts).excludeCorrupt(sources);
                result = fetch(sources, layout, ranges, offset, verifier);
            }
            if (result == null) {
                throw new IngestException(
                        IngestException.Kind.CORRUPT,
                        "%d bytes at offset %d of chunk %s do not match their authentication tag"
                                .formatted(lengthBytes, offset, location.chunk()));
            }
            return result;
        }
    }

    /**
     * Reads a range from the disks that are expected to store it, without reconstruction or
     * reports.
     *
     * @param dataDisks the expected disks of at least the k data shards, by shard index
     * @return null if a disk is unresponsive, fails or takes longer than the hedge delay, or if the
     *     verifier rejects the bytes; the caller then looks up the location and calls {@link #read}
     * @throws IngestException {@code OVERLOADED}
     */
    public <T> @Nullable T tryRead(
            ChunkId chunk,
            List<DiskInfo> dataDisks,
            int shardSizeBytes,
            int offset,
            int lengthBytes,
            Verifier<T> verifier)
            throws IOException {
        var layout = StripeLayout.ofOneStripe(dataDisks.size(), shardSizeBytes);
        List<ShardRange> ranges = ranges(layout, offset, lengthBytes);
        for (ShardRange range : ranges) {
            if (!dataDisks.get(range.index()).health().isResponsive()) {
                return null;
            }
        }
        ShardReads reads = new ShardReads(chunk, parts);
        FetchedRanges fetched = new FetchedRanges(dataDisks.size(), new BitSet());
        try (ByteBudget.Lease _ = parts.workspace().budget().acquire(lengthBytes);
                ChunkPieces pieces = new ChunkPieces(fetched, layout, offset)) {
            for (ShardRange range : ranges) {
                reads.start(range, dataDisks.get(range.index()));
            }
            int receivedCount = 0;
            for (ShardReads.Response response : reads.await()) {
                if (response.bytes() != null) {
                    fetched.put(response.read().range, response.bytes());
                    receivedCount++;
                }
            }
            return receivedCount == ranges.size() ? verifier.verify(pieces) : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading shards");
        } finally {
            reads.close();
        }
    }

    private <T> @Nullable T fetch(
            ShardSources sources,
            StripeLayout layout,
            List<ShardRange> ranges,
            int offset,
            Verifier<T> verifier)
            throws IOException {
        FetchedRanges fetched = ChunkFetch.start(sources, ranges, parts).await();
        try (ChunkPieces pieces = new ChunkPieces(fetched, layout, offset)) {
            return verifier.verify(pieces);
        }
    }

    private static List<ShardRange> ranges(StripeLayout layout, int offset, int lengthBytes) {
        if (offset < 0 || lengthBytes < 1 || lengthBytes > layout.paddedBytes() - offset) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "%d bytes at offset %d are not within %d shards of %d bytes"
                            .formatted(
                                    lengthBytes, offset, layout.dataShards(), layout.shardBytes()));
        }
        return layout.ranges(offset, offset + lengthBytes);
    }
}
