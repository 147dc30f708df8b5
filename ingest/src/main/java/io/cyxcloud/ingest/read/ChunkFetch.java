package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CodeFamily;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches shard ranges of one chunk. If a shard is missing, corrupt or slow, its range is
 * reconstructed from the same offsets of other shards. One virtual thread runs the fetch and owns
 * its state. Responses arrive through a mailbox.
 *
 * <p>A range is satisfied when its own bytes have arrived, or when the code family can reconstruct
 * it from the ranges received. If a range is not satisfied and no timely read of its own shard is
 * in flight, the fetch reads as many other shards as needed. A failed read of a shard is never
 * retried on the same node, so the fetch always terminates.
 */
public final class ChunkFetch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkFetch.class);

    /** An in-flight read. {@code late} is set once the read has been hedged. */
    private static final class Read {
        final ShardRange range;
        final NodeInfo node;
        final long startedNanos;
        final CompletableFuture<ByteBuf> future;
        boolean late;

        Read(ShardRange range, NodeInfo node, CompletableFuture<ByteBuf> future) {
            this.range = range;
            this.node = node;
            this.startedNanos = System.nanoTime();
            this.future = future;
        }
    }

    private record Piece(ShardRange range, ByteBuf bytes) {}

    /** The bytes or the failure of a read. If both are null, the fetch was cancelled. */
    private record Response(
            @Nullable Read read, @Nullable ByteBuf bytes, @Nullable Throwable failure) {}

    private final ChunkLocation location;
    private final List<ShardRange> neededRanges;
    private final ShardSources sources;
    private final ReaderDependencies parts;
    private final CodeFamily family;

    private final Mailbox<Response> mailbox = new Mailbox<>();
    private final CompletableFuture<ChunkPieces> result = new CompletableFuture<>();
    private boolean delivered; // accessed only by the calling thread
    private final List<Read> inFlight = new ArrayList<>();
    private final List<Piece> pieces = new ArrayList<>();

    /**
     * Creates a fetch.
     *
     * @param neededRanges ranges of distinct shards, in shard order
     * @param bad shards that must not be read
     */
    public ChunkFetch(
            ChunkLocation location,
            List<ShardRange> neededRanges,
            Set<ShardSources.Excluded> bad,
            ReaderDependencies parts) {
        this.location = location;
        this.neededRanges = List.copyOf(neededRanges);
        this.sources = new ShardSources(location, parts.directory(), bad);
        this.parts = parts;
        this.family = location.scheme().family();
    }

    /**
     * Returns the most memory that a fetch of these ranges can use: the widest range from every
     * shard.
     */
    public static long bytesMax(ChunkLocation location, List<ShardRange> neededRanges) {
        int widest = neededRanges.stream().mapToInt(ShardRange::length).max().orElse(0);
        return (long) widest * location.scheme().totalShards();
    }

    public ChunkFetch start() {
        var _ = Thread.ofVirtual().name("fetch-" + chunk()).start(this);
        return this;
    }

    /**
     * Waits for the bytes, which the caller must close. The caller must cancel the fetch even if
     * this method throws because of an interrupt.
     *
     * @throws IngestException {@code UNREADABLE} if too few shards are reachable
     */
    public ChunkPieces await() throws InterruptedIOException {
        try {
            ChunkPieces pieces = result.get();
            delivered = true;
            return pieces;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading shards");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("chunk fetch failed unexpectedly", e.getCause());
        }
    }

    /**
     * Stops the fetch asynchronously and releases the received bytes, unless {@link #await} has
     * already returned them.
     */
    public void cancel() {
        if (delivered) {
            return;
        }
        mailbox.offer(new Response(null, null, null));
        var _ =
                result.whenComplete((fetched, e) -> {
                    if (fetched != null) {
                        fetched.close();
                    }
                });
    }

    @Override
    public void run() {
        try {
            while (!neededRanges.stream().allMatch(this::isSatisfied)) {
                neededRanges.forEach(this::ensureReadsFor);
                if (inFlight.isEmpty()) {
                    throw unreadable();
                }
                long lateNanos = parts.latency().hedgeDelayNanos();
                Response response = mailbox.poll(lateNanos);
                if (response == null) {
                    long now = System.nanoTime();
                    inFlight.forEach(read -> read.late |= now - read.startedNanos >= lateNanos);
                } else if (!accept(response)) {
                    throw new IngestException(
                            IngestException.Kind.UNREADABLE,
                            "the read of " + chunk() + " was cancelled");
                }
            }
            result.complete(assemble());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            result.completeExceptionally(e);
        } catch (IngestException e) {
            result.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            LOG.error("fetch of {} failed unexpectedly", chunk(), e);
            result.completeExceptionally(e);
        } finally {
            for (Response rest : mailbox.close()) {
                ReferenceCountUtil.safeRelease(rest.bytes());
            }
            pieces.forEach(piece -> piece.bytes().release());
            inFlight.forEach(read -> read.future.cancel(false)); // the results are no longer needed
        }
    }

    private boolean isSatisfied(ShardRange needed) {
        return direct(needed) != null
                || family.sources(needed.index(), otherShardsCovering(needed), new BitSet())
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
        if (direct(needed) != null || isReading(needed.index(), needed)) {
            return;
        }
        if (start(needed, sources.likely(needed.index()))) {
            return;
        }
        BitSet expected = otherShardsCovering(needed);
        for (Read read : inFlight) {
            if (!read.late && read.range.spans(needed) && read.range.index() != needed.index()) {
                expected.set(read.range.index());
            }
        }
        if (!startOthers(needed, expected, sources::likely)
                && !start(needed, sources.unlikely(needed.index()))) {
            startOthers(needed, expected, sources::unlikely);
        }
    }

    /**
     * Reads enough additional shards to satisfy the range together with the expected ones. If no
     * set is enough, reads all candidates and returns false.
     */
    private boolean startOthers(
            ShardRange needed, BitSet expected, IntFunction<@Nullable NodeInfo> nodes) {
        BitSet candidates = new BitSet();
        for (int index = 0; index < family.totalShards(); index++) {
            NodeInfo node = nodes.apply(index);
            candidates.set(index, node != null && !isRequested(needed.ofShard(index), node));
        }
        candidates.clear(needed.index());
        Optional<BitSet> enough = family.sources(needed.index(), expected, candidates);
        BitSet started = (BitSet) enough.orElse(candidates).clone();
        started.andNot(expected);
        started.stream().forEach(index -> start(needed.ofShard(index), nodes.apply(index)));
        expected.or(started);
        return enough.isPresent();
    }

    private boolean isReading(int index, ShardRange columns) {
        return inFlight.stream()
                .anyMatch(read ->
                        !read.late && read.range.index() == index && read.range.spans(columns));
    }

    /** Starts a read, unless the node is null or the same read is already in flight. */
    private boolean start(ShardRange range, @Nullable NodeInfo node) {
        if (node == null || isRequested(range, node)) {
            return false;
        }
        ShardId shard = new ShardId(chunk(), range.index());
        var future = parts.transport().get(node, shard, range.offset(), range.length());
        Read read = new Read(range, node, future);
        inFlight.add(read);
        var _ =
                future.whenComplete((bytes, e) -> {
                    if (!mailbox.offer(new Response(read, bytes, e))) {
                        ReferenceCountUtil.safeRelease(bytes);
                    }
                });
        return true;
    }

    private boolean isRequested(ShardRange range, NodeInfo node) {
        return inFlight.stream()
                .anyMatch(read ->
                        read.node.equals(node)
                                && read.range.index() == range.index()
                                && read.range.spans(range));
    }

    /** Processes a response. Returns false if it is the cancellation signal. */
    private boolean accept(Response response) {
        Read read = response.read();
        if (read == null) {
            return false;
        }
        inFlight.remove(read);
        ByteBuf bytes = response.bytes();
        if (bytes != null) {
            parts.latency().recordLatency(System.nanoTime() - read.startedNanos);
            pieces.add(new Piece(read.range, bytes));
            return true;
        }
        report(read, response.failure());
        sources.failed(read.range.index(), read.node);
        return true;
    }

    private void report(Read read, @Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        ShardId shard = new ShardId(chunk(), read.range.index());
        LOG.debug("failed to read {} from {}", shard, read.node.id(), cause);
        if (cause instanceof ShardException e) {
            switch (e.failure()) {
                case NOT_FOUND -> parts.reports().missing(shard, read.node.id());
                case CORRUPT ->
                        parts.reports()
                                .corrupt(shard, read.node.id(), String.valueOf(e.getMessage()));
                case BUSY, DISK_FULL, UNAVAILABLE, TIMEOUT, PROTOCOL, REJECTED -> {}
            }
        }
    }

    /** Returns one buffer per needed range, either as received or reconstructed. */
    private ChunkPieces assemble() {
        List<ByteBuf> out = new ArrayList<>(neededRanges.size());
        try {
            for (ShardRange needed : neededRanges) {
                Piece piece = direct(needed);
                out.add(piece != null ? columns(piece, needed).retainedSlice() : rebuild(needed));
            }
            return new ChunkPieces(neededRanges, out, receivedShards());
        } catch (Throwable e) {
            out.forEach(ByteBuf::release);
            throw e;
        }
    }

    private ByteBuf rebuild(ShardRange needed) {
        @Nullable MemorySegment[] shards =
                new @Nullable MemorySegment[location.scheme().totalShards()];
        for (Piece piece : pieces) {
            if (piece.range().spans(needed)) {
                shards[piece.range().index()] =
                        MemorySegment.ofBuffer(columns(piece, needed).nioBuffer());
            }
        }
        ByteBuf rebuilt = parts.workspace().buffer(needed.length());
        try {
            rebuilt.writerIndex(needed.length());
            MemorySegment[] outputs = {MemorySegment.ofBuffer(rebuilt.nioBuffer())};
            parts.workspace()
                    .code(location.scheme())
                    .reconstruct(shards, new int[] {needed.index()}, outputs);
            return rebuilt;
        } catch (Throwable e) {
            rebuilt.release();
            throw e;
        }
    }

    /** Returns an unretained slice of the piece that covers the range. */
    private static ByteBuf columns(Piece piece, ShardRange needed) {
        ByteBuf bytes = piece.bytes();
        return bytes.slice(
                bytes.readerIndex() + needed.offset() - piece.range().offset(), needed.length());
    }

    /** Returns the indexes of the shards from which bytes were received. */
    private List<Integer> receivedShards() {
        return pieces.stream().map(piece -> piece.range().index()).distinct().sorted().toList();
    }

    private IngestException unreadable() {
        int receivedCount = receivedShards().size();
        int k = location.scheme().readQuorum();
        return new IngestException(
                IngestException.Kind.UNREADABLE,
                "chunk %d of %s: %d of %d shards are readable, %s"
                        .formatted(
                                chunk().index(),
                                chunk().stream(),
                                receivedCount,
                                family.totalShards(),
                                receivedCount < k
                                        ? k + " are needed"
                                        : "which " + family.label() + " cannot decode"));
    }

    private ChunkId chunk() {
        return location.chunk();
    }
}
