package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.BodySink;
import io.cyxcloud.ingest.IngestException;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkSlice;
import io.cyxcloud.ingest.core.ReadPace;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.core.SliceCursor;
import io.cyxcloud.ingest.seal.KeyProvider;
import io.cyxcloud.ingest.shards.ByteBudget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Performs one range read. A few chunks are prefetched while the calling thread decrypts the first and writes it to the sink. That thread owns all state.
 * 
 * <p>Only the first chunk waits for memory. Later chunks are prefetched only if memory is spare, so a read that waits for memory holds none. While memory is scarce, a read that is blocked on its sink also releases its memory.
 */
final class RangeRead {
    private record Planned(ChunkSlice slice, ChunkLocation location, List<ShardRange> needs) {}

    /**
 * An in-flight chunk fetch and its memory reservation.
 */
    private record Ahead(Planned planned, ByteBudget.Lease lease, ChunkFetch fetch) {}

    private final List<StreamManifest> streams;
    private final List<ChunkPlan> plans;
    private final int aheadMax;
    private final KeyProvider keys;
    private final ReaderParts parts;
    private final long offset;
    private final long length;
    private final ReadPace pace;
    private SliceCursor cursor;
    private ChunkLocator locator;
    private long handedBytes;
    private final Deque<Ahead> ahead = new ArrayDeque<>();
    private @Nullable Planned upcoming;

    RangeRead(
            List<StreamManifest> streams,
            long offset,
            long length,
            int aheadMax,
            KeyProvider keys,
            ReaderParts parts) {
        this.streams = List.copyOf(streams);
        this.plans = streams.stream().map(s -> new ChunkPlan(s.sizes(), s.lengthBytes())).toList();
        this.aheadMax = aheadMax;
        this.keys = keys;
        this.parts = parts;
        this.offset = offset;
        this.length = length;
        this.pace = new ReadPace(parts.workspace().budget().isScarce());
        planRest();
    }

    /**
 * Restarts planning after the delivered bytes. No fetch may be in flight.
 */
    private void planRest() {
        cursor = new SliceCursor(plans, offset + handedBytes, length - handedBytes);
        locator = new ChunkLocator(parts.directory(), streams, plans, offset + length);
        upcoming = plan();
    }

    void run(BodySink sink) throws IOException {
        SegmentOpener opener = null;
        int openStream = -1;
        try {
            for (fetchAhead(); !ahead.isEmpty(); fetchAhead()) {
                int stream = ahead.getFirst().planned().slice().streamIndex();
                if (opener == null || stream != openStream) {
                    if (opener != null) {
                        opener.close();
                    }
                    opener =
                            new SegmentOpener(
                                    streams.get(stream),
                                    plans.get(stream),
                                    keys,
                                    parts.workspace());
                    openStream = stream;
                }
                handHead(opener, sink);
            }
        } finally {
            if (opener != null) {
                opener.close();
            }
            dropAhead();
        }
    }

    private void dropAhead() {
        for (Ahead rest : ahead) {
            rest.fetch().cancel();
            rest.lease().close();
        }
        ahead.clear();
    }

    private void fetchAhead() throws InterruptedIOException {
        ByteBudget budget = parts.workspace().budget();
        while (ahead.size() < aheadMax && upcoming != null) {
            long bytes = ChunkFetch.bytesMax(upcoming.location(), upcoming.needs());
            ByteBudget.Lease lease =
                    ahead.isEmpty() ? budget.acquire(bytes) : budget.tryAcquireSpare(bytes);
            if (lease == null) {
                return;
            }
            ahead.add(new Ahead(upcoming, lease, fetch(upcoming, Set.of())));
            upcoming = plan();
        }
    }

    private @Nullable Planned plan() {
        ChunkSlice slice = cursor.next(pace.sliceBytesMax());
        if (slice == null) {
            return null;
        }
        ChunkLocation location = locator.locate(slice.streamIndex(), slice.chunkIndex());
        int chunkBytes = plans.get(slice.streamIndex()).chunkLengthBytes(slice.chunkIndex());
        int sealedBytes = new ChunkGeometry(chunkBytes, 1).sealedBytes();
        int tailBytes = location.lengthBytes() - sealedBytes;
        if (tailBytes < 0) {
            throw new IngestException(
                    IngestException.Kind.CORRUPT,
                    "chunk %s has %d bytes according to its placement but %d according to its manifest".formatted(location.chunk(), location.lengthBytes(), sealedBytes));
        }
        var geometry = new ChunkGeometry(chunkBytes, location.scheme().dataShards(), tailBytes);
        return new Planned(slice, location, geometry.shardRanges(slice.from(), slice.to()));
    }

    private ChunkFetch fetch(Planned planned, Set<ShardSources.Bad> bad) {
        return new ChunkFetch(planned.location(), planned.needs(), bad, parts).start();
    }

    private void handHead(SegmentOpener opener, BodySink sink) throws IOException {
        Ahead head = ahead.getFirst();
        Planned planned = head.planned();
        ChunkSlice slice = planned.slice();
        int segment = ChunkGeometry.segmentOf(slice.from());
        try (ChunkPieces pieces = head.fetch().await()) {
            sink.whenBehind(() -> giveBack(pieces));
            long startNs = System.nanoTime();
            segment = opener.open(slice, pieces, segment, sink);
            sink.whenBehind(() -> {});
            int taken = bytesBefore(segment, slice);
            pace.took(taken, System.nanoTime() - startNs);
            if (pieces.isClosed()) {
                handedBytes += taken;
                planRest();
                return;
            }
        }
        if (segment != SegmentOpener.ALL_OPENED) {
            handAgain(planned, segment, opener, sink);
        }
        handedBytes += slice.to() - slice.from();
        ahead.removeFirst();
        head.lease().close();
    }

    private static int bytesBefore(int segment, ChunkSlice slice) {
        return segment == SegmentOpener.ALL_OPENED
                ? slice.to() - slice.from()
                : Math.max(0, segment * ChunkPlan.SEGMENT_BYTES - slice.from());
    }

    /**
 * Handles backpressure from the sink. If memory is scarce, drops the fetched data, which is fetched again when the sink resumes.
 */
    private void giveBack(ChunkPieces pieces) {
        if (parts.workspace().budget().isScarce()) {
            pieces.close();
            dropAhead();
        }
    }

    /**
 * Handles a tag mismatch that no checksum detected by locating the corrupt shards and fetching again without them.
 */
    private void handAgain(Planned planned, int segment, SegmentOpener opener, BodySink sink)
            throws IOException {
        Set<ShardSources.Bad> bad = new CorruptionTrace(parts).badShards(planned.location());
        ChunkFetch again = fetch(planned, bad);
        try (ChunkPieces pieces = again.await()) {
            if (opener.open(planned.slice(), pieces, segment, sink) == SegmentOpener.ALL_OPENED) {
                return;
            }
        }
        throw new IngestException(
                IngestException.Kind.CORRUPT,
                "segment %d of chunk %s does not match its authentication tag".formatted(segment, planned.location().chunk()));
    }
}
