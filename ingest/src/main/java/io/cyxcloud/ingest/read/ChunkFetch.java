package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.CodeFamily;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches shard ranges of one chunk. If a shard is missing, corrupt or slow, its range is
 * reconstructed from the same offsets of other shards. {@link #start} sends the reads, and {@link
 * #await} handles their outcomes on the calling thread. Not thread-safe.
 *
 * <p>A range is satisfied when its own bytes have arrived, or when the code family can reconstruct
 * it from the ranges received. If a range is not satisfied and no timely read of its own shard is
 * in flight, the fetch reads as many other shards as needed. A failed read of a shard is never
 * retried on the same disk, so the fetch always terminates.
 */
public final class ChunkFetch {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkFetch.class);

    private record Piece(ShardRange range, ByteBuf bytes) {}

    private final ChunkLocation location;
    private final List<ShardRange> neededRanges;
    private final ShardSources sources;
    private final ReaderDependencies parts;
    private final CodeFamily family;
    private final ShardReads reads;
    private final List<Piece> pieces = new ArrayList<>();
    private final Set<ShardSources.Copy> failed = new HashSet<>();

    /** The needed ranges that were known at the start to need reconstruction. */
    private final List<ShardRange> unavailable = new ArrayList<>();

    private ChunkFetch(
            ShardSources sources, List<ShardRange> neededRanges, ReaderDependencies parts) {
        this.location = sources.location();
        this.neededRanges = neededRanges;
        this.sources = sources;
        this.parts = parts;
        this.family = location.scheme().family();
        this.reads = new ShardReads(location.chunk(), parts);
    }

    /**
     * Starts a fetch, which the caller must await or cancel.
     *
     * @param neededRanges ranges of distinct shards, in shard order
     */
    public static ChunkFetch start(
            ShardSources sources, List<ShardRange> neededRanges, ReaderDependencies parts) {
        ChunkFetch fetch = new ChunkFetch(sources, neededRanges, parts);
        try {
            fetch.startReads();
            return fetch;
        } catch (Throwable e) {
            fetch.cancel();
            throw e;
        }
    }

    /** Returns the memory to reserve for a fetch: the widest range from every shard. */
    public static long bytesMax(ChunkLocation location, List<ShardRange> neededRanges) {
        int widest = 0;
        for (ShardRange range : neededRanges) {
            widest = Math.max(widest, range.length());
        }
        return (long) widest * location.scheme().totalShards();
    }

    /**
     * Waits for the bytes, which the caller must close. May be called once.
     *
     * @throws IngestException {@code UNREADABLE} if too few shards are reachable
     */
    public FetchedRanges await() throws InterruptedIOException {
        try {
            while (!isSatisfied()) {
                if (reads.inFlight().isEmpty()) {
                    throw unreadable();
                }
                for (ShardReads.Response response : reads.await()) {
                    accept(response);
                }
                if (!isSatisfied()) {
                    neededRanges.forEach(this::ensureReadsFor);
                }
            }
            return assemble();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading shards");
        } finally {
            cancel();
        }
    }

    /** Stops the fetch and releases the bytes that {@link #await} has not returned. Idempotent. */
    public void cancel() {
        reads.close();
        for (Piece piece : pieces) {
            piece.bytes().release();
        }
        pieces.clear();
    }

    private void startReads() {
        @Nullable DiskInfo[] disks = new @Nullable DiskInfo[neededRanges.size()];
        for (int i = 0; i < disks.length; i++) {
            disks[i] = sources.best(neededRanges.get(i).index(), true, failed);
            if (disks[i] == null) {
                unavailable.add(neededRanges.get(i));
            }
        }
        for (int i = 0; i < disks.length; i++) {
            var _ = read(neededRanges.get(i), disks[i]);
        }
        for (ShardRange needed : unavailable) {
            ensureReadsFor(needed);
        }
    }

    private boolean isSatisfied() {
        for (ShardRange needed : neededRanges) {
            if (direct(needed) == null && (pieces.isEmpty() || !isReconstructible(needed))) {
                return false;
            }
        }
        return true;
    }

    private boolean isReconstructible(ShardRange needed) {
        return family.sources(needed.index(), otherShardsCovering(needed), new BitSet())
                .isPresent();
    }

    /** Returns the piece read from the range's own shard, or null if it has not arrived. */
    private @Nullable Piece direct(ShardRange needed) {
        for (Piece piece : pieces) {
            if (piece.range().index() == needed.index() && piece.range().spans(needed)) {
                return piece;
            }
        }
        return null;
    }

    /** Returns the other shards whose received bytes cover the range. */
    private BitSet otherShardsCovering(ShardRange needed) {
        BitSet found = new BitSet();
        for (Piece piece : pieces) {
            if (piece.range().spans(needed)) {
                found.set(piece.range().index());
            }
        }
        found.clear(needed.index());
        return found;
    }

    /**
     * Starts enough reads to satisfy the range, assuming that every read that is not late succeeds.
     */
    private void ensureReadsFor(ShardRange needed) {
        if (direct(needed) != null) {
            return;
        }
        BitSet expected = otherShardsCovering(needed);
        for (ShardReads.Read read : reads.inFlight()) {
            if (!read.late && read.range.spans(needed)) {
                expected.set(read.range.index());
            }
        }
        if (!expected.get(needed.index())
                && !read(needed, sources.best(needed.index(), true, failed))
                && !readOthers(needed, expected, true)
                && !read(needed, sources.best(needed.index(), false, failed))) {
            var _ = readOthers(needed, expected, false);
        }
    }

    /**
     * Reads enough additional shards to satisfy the range together with the expected ones. If no
     * set is enough, reads all candidates and returns false.
     */
    private boolean readOthers(ShardRange needed, BitSet expected, boolean likely) {
        BitSet candidates = new BitSet();
        for (int index = 0; index < family.totalShards(); index++) {
            DiskInfo disk = sources.best(index, likely, failed);
            candidates.set(index, disk != null && !isRequested(needed.ofShard(index), disk));
        }
        candidates.clear(needed.index());
        Optional<BitSet> enough = family.sources(needed.index(), expected, candidates);
        BitSet started = (BitSet) enough.orElse(candidates).clone();
        started.andNot(expected);
        for (int index = started.nextSetBit(0); index >= 0; index = started.nextSetBit(index + 1)) {
            var _ = read(needed.ofShard(index), sources.best(index, likely, failed));
        }
        expected.or(started);
        return enough.isPresent();
    }

    /**
     * Starts a read, unless the disk is null or the same read is already in flight. A range is
     * widened to the unavailable ranges that it mostly covers, so that one read serves them all.
     */
    private boolean read(ShardRange range, @Nullable DiskInfo disk) {
        if (disk == null || isRequested(range, disk)) {
            return false;
        }
        int offset = range.offset();
        int end = range.end();
        for (ShardRange other : unavailable) {
            int overlap =
                    Math.min(range.end(), other.end()) - Math.max(range.offset(), other.offset());
            if (overlap > other.length() / 2) {
                offset = Math.min(offset, other.offset());
                end = Math.max(end, other.end());
            }
        }
        reads.start(new ShardRange(range.index(), offset, end - offset), disk);
        return true;
    }

    private boolean isRequested(ShardRange range, DiskInfo disk) {
        for (ShardReads.Read read : reads.inFlight()) {
            if (read.range.index() == range.index()
                    && read.range.spans(range)
                    && read.disk.id().equals(disk.id())) {
                return true;
            }
        }
        return false;
    }

    private void accept(ShardReads.Response response) {
        ShardReads.Read read = response.read();
        ByteBuf bytes = response.bytes();
        if (bytes != null) {
            pieces.add(new Piece(read.range, bytes));
            return;
        }
        var copy = new ShardSources.Copy(read.range.index(), read.disk.id());
        failed.add(copy);
        sources.suspect(copy);
        report(copy, response.failure());
    }

    private void report(ShardSources.Copy copy, @Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        ShardId shard = new ShardId(location.chunk(), copy.index());
        LOG.debug("failed to read {} from {}", shard, copy.disk(), cause);
        if (cause instanceof ShardException e) {
            switch (e.failure()) {
                case NOT_FOUND -> parts.reports().missing(shard, copy.disk());
                case CORRUPT ->
                        parts.reports().corrupt(shard, copy.disk(), String.valueOf(e.getMessage()));
                case BUSY, DISK_FULL, UNAVAILABLE, TIMEOUT, PROTOCOL, REJECTED -> {}
            }
        }
    }

    /** Returns the needed ranges, either as received or reconstructed. */
    private FetchedRanges assemble() {
        FetchedRanges out = new FetchedRanges(family.totalShards(), receivedShards());
        try {
            for (ShardRange needed : neededRanges) {
                Piece piece = direct(needed);
                if (piece != null) {
                    out.put(needed, columns(piece, needed).retain());
                } else if (!out.has(needed.index())) {
                    reconstruct(needed, out);
                }
            }
            return out;
        } catch (Throwable e) {
            out.close();
            throw e;
        }
    }

    /** Reconstructs a range, and in the same pass all missing ranges with the same offsets. */
    private void reconstruct(ShardRange first, FetchedRanges out) {
        @Nullable MemorySegment[] shards = new @Nullable MemorySegment[family.totalShards()];
        for (Piece piece : pieces) {
            if (piece.range().spans(first)) {
                shards[piece.range().index()] =
                        MemorySegment.ofBuffer(columns(piece, first).nioBuffer());
            }
        }
        int[] indexes = new int[neededRanges.size()];
        MemorySegment[] outputs = new MemorySegment[indexes.length];
        int count = 0;
        for (ShardRange needed : neededRanges) {
            if (shards[needed.index()] == null && needed.spans(first) && first.spans(needed)) {
                ByteBuf rebuilt = parts.workspace().buffer(needed.length());
                out.put(needed, rebuilt.writerIndex(needed.length()));
                indexes[count] = needed.index();
                outputs[count++] = MemorySegment.ofBuffer(rebuilt.nioBuffer());
            }
        }
        parts.workspace()
                .code(location.scheme())
                .reconstruct(shards, Arrays.copyOf(indexes, count), Arrays.copyOf(outputs, count));
    }

    /** Returns an unretained slice of the piece that covers the range. */
    private static ByteBuf columns(Piece piece, ShardRange needed) {
        ByteBuf bytes = piece.bytes();
        return bytes.slice(
                bytes.readerIndex() + needed.offset() - piece.range().offset(), needed.length());
    }

    private BitSet receivedShards() {
        BitSet received = new BitSet();
        for (Piece piece : pieces) {
            received.set(piece.range().index());
        }
        return received;
    }

    private IngestException unreadable() {
        int receivedCount = receivedShards().cardinality();
        int k = location.scheme().readQuorum();
        return new IngestException(
                IngestException.Kind.UNREADABLE,
                "chunk %d of %s: %d of %d shards are readable, %s"
                        .formatted(
                                location.chunk().index(),
                                location.chunk().stream(),
                                receivedCount,
                                family.totalShards(),
                                receivedCount < k
                                        ? k + " are needed"
                                        : "which " + family.label() + " cannot decode"));
    }
}
