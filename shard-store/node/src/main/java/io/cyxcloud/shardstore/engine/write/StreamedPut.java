package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.LatencyWindow;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordCodec;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives one shard in pieces and passes them to the committer. The first piece is always passed
 * on by itself, so that its future reports whether the disk accepts the shard. Later pieces are
 * copied into a {@linkplain CoalescingBuffers pooled buffer} if one is free.
 *
 * <p>Thread-safe. Futures complete in order, and never while this object's lock is held.
 */
public final class StreamedPut implements ShardReceiver {
    /** The parts of the engine that all of its uploads share. */
    public record Context(
            Committer committer,
            CoalescingBuffers buffers,
            WriteGate gate,
            InstantSource clock,
            LatencyWindow latencies) {}

    private final Context context;
    private final ShardId id;
    private final int lengthBytesMax;
    private final Reservation reservation;
    // All guarded by this.
    private final int[] crcs;
    private int lengthBytes;
    private @Nullable ByteBuffer buffer;
    private @Nullable CompletableFuture<Void> lastQueued;
    private boolean holdsSlot;
    private boolean finished;
    private @Nullable ShardException endedWith;

    /**
     * Creates an upload of 1 to {@code lengthBytesMax} bytes. It uses no resources until written.
     */
    public StreamedPut(Context context, ShardId id, int lengthBytesMax) {
        this.context = context;
        this.id = id;
        this.lengthBytesMax = lengthBytesMax;
        this.reservation = new Reservation(PendingRecord.Purpose.PUT, lengthBytesMax);
        this.crcs = new int[ShardLimits.blockCount(lengthBytesMax)];
    }

    @Override
    public CompletableFuture<Void> write(ShardSlice piece) {
        StreamedPut slowest = context.buffers.slowestHolder();
        if (slowest != null) {
            slowest.flush();
        }
        try {
            return accept(piece);
        } catch (ShardException e) {
            piece.blocks().release();
            end(e);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Takes over the piece's reference, unless it throws. */
    private synchronized CompletableFuture<Void> accept(ShardSlice piece) {
        requireOpen();
        ByteBuf bytes = piece.blocks();
        int pieceBytes = bytes.readableBytes();
        if (pieceBytes == 0
                || pieceBytes > lengthBytesMax - lengthBytes
                || (long) piece.firstBlock() * ShardLimits.BLOCK_SIZE_BYTES != lengthBytes) {
            throw new ShardException(
                    ShardFailure.REJECTED,
                    id
                            + ": a piece of "
                            + pieceBytes
                            + " bytes at block "
                            + piece.firstBlock()
                            + " cannot follow "
                            + lengthBytes
                            + " of at most "
                            + lengthBytesMax
                            + " bytes");
        }
        boolean first = lengthBytes == 0;
        if (first) {
            context.gate.acquireUpload();
            holdsSlot = true;
        }
        int[] pieceCrcs = piece.checksums().values();
        System.arraycopy(pieceCrcs, 0, crcs, piece.firstBlock(), pieceCrcs.length);
        CompletableFuture<Void> done;
        if (first || !coalesce(bytes)) {
            done = queue(bytes);
        } else {
            done =
                    lastQueued == null || lastQueued.isDone()
                            ? CompletableFuture.completedFuture(null)
                            : queue(Unpooled.EMPTY_BUFFER);
            bytes.release();
        }
        lengthBytes += pieceBytes;
        return done;
    }

    /** Copies a piece into the buffer. Returns false, with the buffer flushed, if it did not. */
    private boolean coalesce(ByteBuf bytes) {
        int pieceBytes = bytes.readableBytes();
        if (buffer != null && buffer.remaining() < pieceBytes) {
            flush();
        }
        if (buffer == null && pieceBytes <= CoalescingBuffers.BUFFER_BYTES / 2) {
            buffer = context.buffers.acquire(this);
        }
        ByteBuffer target = buffer;
        if (target == null) {
            return false;
        }
        bytes.getBytes(bytes.readerIndex(), target.slice(target.position(), pieceBytes));
        target.position(target.position() + pieceBytes);
        if (!target.hasRemaining()) {
            flush();
        }
        return true;
    }

    private CompletableFuture<Void> queue(ByteBuf bytes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!context.committer.enqueue(new PendingPiece(this, reservation, bytes, done))) {
            throw Committer.shuttingDown();
        }
        lastQueued = done;
        return done;
    }

    /** Passes the buffer to the committer, which returns it to the pool. */
    private synchronized void flush() {
        ByteBuffer full = buffer;
        if (full == null) {
            return;
        }
        buffer = null;
        // Only the last piece can end inside a page. Whole pages are written without a copy.
        full.put(new byte[RecordCodec.roundUpToPage(full.position()) - full.position()]);
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ = done.whenComplete((_, _) -> context.buffers.release(full));
        PendingPiece piece =
                new PendingPiece(this, reservation, Unpooled.wrappedBuffer(full.flip()), done);
        if (!context.committer.enqueue(piece)) {
            // The closed committer rejects the commit too.
            piece.complete(Committer.shuttingDown());
        }
    }

    @Override
    public CompletableFuture<Void> finish(Bytes blake3) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            context.committer.enqueue(seal(blake3, done));
        } catch (ShardException e) {
            end(e);
            return CompletableFuture.failedFuture(e);
        }
        long startNanos = System.nanoTime();
        var _ = done.thenRun(() -> context.latencies.record(System.nanoTime() - startNanos));
        return done;
    }

    private synchronized PendingRecord seal(Bytes blake3, CompletableFuture<Void> done) {
        requireOpen();
        if (lengthBytes == 0 || blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            throw new ShardException(
                    ShardFailure.REJECTED,
                    "invalid size or hash for a shard of " + lengthBytes + " bytes");
        }
        flush();
        finished = true;
        PendingRecord record =
                new PendingRecord(
                        PendingRecord.Purpose.PUT,
                        new RecordHeader(
                                RecordKind.SHARD,
                                id,
                                lengthBytes,
                                blake3,
                                context.clock.millis(),
                                true),
                        Unpooled.EMPTY_BUFFER,
                        Arrays.copyOf(crcs, ShardLimits.blockCount(lengthBytes)),
                        context.gate::releaseUpload,
                        done);
        record.setReservation(reservation);
        return record;
    }

    @Override
    public void abort() {
        ShardException failure = reservation.failure();
        end(
                failure != null
                        ? failure
                        : new ShardException(ShardFailure.REJECTED, "the upload was aborted"));
    }

    private synchronized void end(ShardException reason) {
        if (finished || endedWith != null) {
            return;
        }
        endedWith = reason;
        if (buffer != null) {
            context.buffers.release(buffer);
            buffer = null;
        }
        if (holdsSlot) {
            context.gate.releaseUpload();
            // A closed log has dropped its reservations.
            var _ =
                    context.committer.enqueue(
                            new PendingPiece(this, reservation, null, new CompletableFuture<>()));
        }
    }

    private void requireOpen() {
        if (finished) {
            throw new ShardException(
                    ShardFailure.REJECTED, "the upload of " + id + " has finished");
        }
        ShardException failure = endedWith != null ? endedWith : reservation.failure();
        if (failure != null) {
            throw failure;
        }
    }
}
