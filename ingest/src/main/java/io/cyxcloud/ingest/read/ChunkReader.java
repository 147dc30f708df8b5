package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        List<ShardRange> ranges =
                ranges(
                        location.scheme().dataShards(),
                        location.shardSizeBytes(),
                        offset,
                        lengthBytes);
        try (ByteBudget.Lease _ =
                parts.workspace().budget().acquire(ChunkFetch.bytesMax(location, ranges))) {
            T result = fetch(location, ranges, Set.of(), verifier);
            if (result == null) {
                Set<ShardSources.Excluded> bad = new CorruptShardFinder(parts).badShards(location);
                result = fetch(location, ranges, bad, verifier);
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
     * Reads a range from the nodes that are expected to store it, without reconstruction or
     * reports.
     *
     * @param dataNodes the expected nodes of at least the k data shards, by shard index
     * @return null if a node is unresponsive, fails or takes longer than the hedge delay, or if the
     *     verifier rejects the bytes; the caller then looks up the location and calls {@link #read}
     * @throws IngestException {@code OVERLOADED}
     */
    public <T> @Nullable T tryRead(
            ChunkId chunk,
            List<NodeInfo> dataNodes,
            int shardSizeBytes,
            int offset,
            int lengthBytes,
            Verifier<T> verifier)
            throws IOException {
        List<ShardRange> ranges = ranges(dataNodes.size(), shardSizeBytes, offset, lengthBytes);
        for (ShardRange range : ranges) {
            if (!dataNodes.get(range.index()).health().isResponsive()) {
                return null;
            }
        }
        List<CompletableFuture<ByteBuf>> reads = new ArrayList<>(ranges.size());
        try (ByteBudget.Lease _ = parts.workspace().budget().acquire(lengthBytes)) {
            long startNanos = System.nanoTime();
            for (ShardRange range : ranges) {
                NodeInfo node = dataNodes.get(range.index());
                ShardId shard = new ShardId(chunk, range.index());
                reads.add(parts.transport().get(node, shard, range.offset(), range.length()));
            }
            long deadlineNanos = startNanos + parts.latency().hedgeDelayNanos();
            List<ByteBuf> pieces = new ArrayList<>(ranges.size());
            for (CompletableFuture<ByteBuf> read : reads) {
                pieces.add(read.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            }
            parts.latency().recordLatency(System.nanoTime() - startNanos);
            return verifier.verify(new ChunkPieces(ranges, pieces, List.of()));
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading shards");
        } finally {
            for (CompletableFuture<ByteBuf> read : reads) {
                if (!read.cancel(false) && !read.isCompletedExceptionally()) {
                    read.resultNow().release();
                }
            }
        }
    }

    private <T> @Nullable T fetch(
            ChunkLocation location,
            List<ShardRange> ranges,
            Set<ShardSources.Excluded> bad,
            Verifier<T> verifier)
            throws IOException {
        ChunkFetch fetch = new ChunkFetch(location, ranges, bad, parts).start();
        try (ChunkPieces pieces = fetch.await()) {
            return verifier.verify(pieces);
        } finally {
            fetch.cancel();
        }
    }

    private static List<ShardRange> ranges(
            int shardCount, int shardBytes, int offset, int lengthBytes) {
        if (offset < 0
                || lengthBytes < 1
                || (long) offset + lengthBytes > (long) shardCount * shardBytes) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "%d bytes at offset %d are not within %d shards of %d bytes"
                            .formatted(lengthBytes, offset, shardCount, shardBytes));
        }
        return ChunkGeometry.shardRanges(offset, offset + lengthBytes, shardBytes);
    }
}
