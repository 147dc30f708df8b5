package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkSlice;
import io.cyxcloud.ingest.core.ReadSliceSizer;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.core.SliceCursor;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.shards.ByteBudget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Performs one range read. A few chunks are prefetched while the calling thread decrypts the first
 * and writes it to the sink. That thread owns all state.
 *
 * <p>Only the first chunk waits for memory. Later chunks are prefetched only if memory is spare, so
 * a read that waits for memory holds none. While memory is scarce, a read that is blocked on its
 * sink also releases its memory.
 */
final class RangeRead {
    private record PlannedChunk(
            ChunkSlice slice, ChunkLocation location, List<ShardRange> ranges) {}

    /** An in-flight chunk fetch and its memory reservation. */
    private record Prefetch(PlannedChunk planned, ByteBudget.Lease lease, ChunkFetch fetch) {}

    private final List<StreamManifest> streams;
    private final List<ChunkPlan> plans;
    private final int prefetchesMax;
    private final KeyProvider keys;
    private final ReaderDependencies parts;
    private final long offset;
    private final long length;
    private final ReadSliceSizer sliceSizer;
    private SliceCursor cursor;
    private ChunkLocator locator;
    private long deliveredBytes;
    private final Deque<Prefetch> prefetches = new ArrayDeque<>();
    private @Nullable PlannedChunk upcoming;

    RangeRead(
            List<StreamManifest> streams,
            long offset,
            long length,
            int prefetchesMax,
            KeyProvider keys,
            ReaderDependencies parts) {
        this.streams = List.copyOf(streams);
        this.plans = streams.stream().map(s -> new ChunkPlan(s.sizes(), s.lengthBytes())).toList();
        this.prefetchesMax = prefetchesMax;
        this.keys = keys;
        this.parts = parts;
        this.offset = offset;
        this.length = length;
        this.sliceSizer = new ReadSliceSizer(parts.workspace().budget().isScarce());
        planRest();
    }

    /** Restarts planning after the delivered bytes. No fetch may be in flight. */
    private void planRest() {
        cursor = new SliceCursor(plans, offset + deliveredBytes, length - deliveredBytes);
        locator = new ChunkLocator(parts.directory(), streams, plans, offset + length);
        upcoming = plan();
    }

    void run(BodySink sink) throws IOException {
        SegmentDecryptor decryptor = null;
        int openStream = -1;
        try {
            for (fetchAhead(); !prefetches.isEmpty(); fetchAhead()) {
                int stream = prefetches.getFirst().planned().slice().streamIndex();
                if (decryptor == null || stream != openStream) {
                    if (decryptor != null) {
                        decryptor.close();
                    }
                    decryptor =
                            new SegmentDecryptor(
                                    streams.get(stream),
                                    plans.get(stream),
                                    keys,
                                    parts.workspace());
                    openStream = stream;
                }
                deliverFirst(decryptor, sink);
            }
        } finally {
            if (decryptor != null) {
                decryptor.close();
            }
            cancelPrefetches();
        }
    }

    private void cancelPrefetches() {
        for (Prefetch rest : prefetches) {
            rest.fetch().cancel();
            rest.lease().close();
        }
        prefetches.clear();
    }

    private void fetchAhead() throws InterruptedIOException {
        ByteBudget budget = parts.workspace().budget();
        while (prefetches.size() < prefetchesMax && upcoming != null) {
            long bytes = ChunkFetch.bytesMax(upcoming.location(), upcoming.ranges());
            ByteBudget.Lease lease =
                    prefetches.isEmpty() ? budget.acquire(bytes) : budget.tryAcquireSpare(bytes);
            if (lease == null) {
                return;
            }
            prefetches.add(new Prefetch(upcoming, lease, fetch(upcoming, Set.of())));
            upcoming = plan();
        }
    }

    private @Nullable PlannedChunk plan() {
        ChunkSlice slice = cursor.next(sliceSizer.sliceBytesMax());
        if (slice == null) {
            return null;
        }
        ChunkLocation location = locator.locate(slice.streamIndex(), slice.chunkIndex());
        int chunkBytes = plans.get(slice.streamIndex()).chunkLengthBytes(slice.chunkIndex());
        int encryptedBytes = new ChunkGeometry(chunkBytes, 1).encryptedBytes();
        int tailBytes = location.lengthBytes() - encryptedBytes;
        if (tailBytes < 0) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "chunk %s has %d bytes according to its placement but %d according to its manifest"
                            .formatted(location.chunk(), location.lengthBytes(), encryptedBytes));
        }
        var geometry = new ChunkGeometry(chunkBytes, location.scheme().dataShards(), tailBytes);
        return new PlannedChunk(slice, location, geometry.shardRanges(slice.from(), slice.to()));
    }

    private ChunkFetch fetch(PlannedChunk planned, Set<ShardSources.Excluded> bad) {
        return new ChunkFetch(planned.location(), planned.ranges(), bad, parts).start();
    }

    private void deliverFirst(SegmentDecryptor decryptor, BodySink sink) throws IOException {
        Prefetch head = prefetches.getFirst();
        PlannedChunk planned = head.planned();
        ChunkSlice slice = planned.slice();
        int segment = ChunkGeometry.segmentOf(slice.from());
        try (ChunkPieces pieces = head.fetch().await()) {
            sink.onBackpressure(() -> releaseMemory(pieces));
            long startNs = System.nanoTime();
            segment = decryptor.decrypt(slice, pieces, segment, sink);
            sink.onBackpressure(() -> {});
            int consumedBytes = bytesBefore(segment, slice);
            sliceSizer.recordConsumed(consumedBytes, System.nanoTime() - startNs);
            if (pieces.isClosed()) {
                deliveredBytes += consumedBytes;
                planRest();
                return;
            }
        }
        if (segment != SegmentDecryptor.ALL_DECRYPTED) {
            retryWithoutCorruptShards(planned, segment, decryptor, sink);
        }
        deliveredBytes += slice.to() - slice.from();
        prefetches.removeFirst();
        head.lease().close();
    }

    private static int bytesBefore(int segment, ChunkSlice slice) {
        return segment == SegmentDecryptor.ALL_DECRYPTED
                ? slice.to() - slice.from()
                : Math.max(0, segment * ChunkPlan.SEGMENT_BYTES - slice.from());
    }

    /**
     * Handles backpressure from the sink. If memory is scarce, drops the fetched data, which is
     * fetched again when the sink resumes.
     */
    private void releaseMemory(ChunkPieces pieces) {
        if (parts.workspace().budget().isScarce()) {
            pieces.close();
            cancelPrefetches();
        }
    }

    /**
     * Handles a tag mismatch that no checksum detected by locating the corrupt shards and fetching
     * again without them.
     */
    private void retryWithoutCorruptShards(
            PlannedChunk planned, int segment, SegmentDecryptor decryptor, BodySink sink)
            throws IOException {
        Set<ShardSources.Excluded> bad =
                new CorruptShardFinder(parts).badShards(planned.location());
        ChunkFetch again = fetch(planned, bad);
        try (ChunkPieces pieces = again.await()) {
            if (decryptor.decrypt(planned.slice(), pieces, segment, sink)
                    == SegmentDecryptor.ALL_DECRYPTED) {
                return;
            }
        }
        throw new IngestException(
                IngestException.Kind.CORRUPT,
                "segment %d of chunk %s does not match its authentication tag"
                        .formatted(segment, planned.location().chunk()));
    }
}
