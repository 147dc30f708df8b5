package io.cyxcloud.s3.http;

import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.request.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes a response body with backpressure. Once {@link ServerLimits#RESPONSE_BYTES_PENDING_MAX}
 * bytes are queued on the connection, the writer blocks. It fails if nothing is sent within the
 * pause timeout, or within the body timeout while other requests need its place. Used by a single
 * writer thread.
 */
final class ResponseSink implements BodySink {
    /** Larger buffers are split, so that a slow client's progress is visible. */
    private static final int PIECE_BYTES_MAX = 256 << 10;

    /** A smaller response fits into the receive buffer of a client that is not reading. */
    private static final int LARGE_BYTES_MIN = 64 << 10;

    private static final long POLL_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final HttpServerResponse response;
    private final long declaredBytes;
    private final long bodyTimeoutNs;
    private final long pauseTimeoutNs;
    private final AdmissionControl.Permit permit;
    private final Runnable writeHeaders;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition sent = lock.newCondition();
    private long pendingBytes;
    private boolean disconnected;

    // confined to the writer thread
    private Runnable onStall = () -> {};
    private long writtenBytes;
    private boolean started;

    /**
     * Creates a sink.
     *
     * @param writeHeaders sets the status and headers before the first byte is written
     */
    ResponseSink(
            HttpServerResponse response,
            long declaredBytes,
            GatewayConfig config,
            AdmissionControl.Permit permit,
            Runnable writeHeaders) {
        this.response = response;
        this.declaredBytes = declaredBytes;
        this.bodyTimeoutNs = TimeUnit.MILLISECONDS.toNanos(config.bodyTimeoutMs());
        this.pauseTimeoutNs = TimeUnit.MILLISECONDS.toNanos(config.pauseTimeoutMs());
        this.permit = permit;
        this.writeHeaders = writeHeaders;
    }

    /** Returns the number of bytes handed to the connection. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** Returns whether a client that pauses can hold up this response. */
    boolean isLarge() {
        return writtenBytes > LARGE_BYTES_MIN;
    }

    boolean isUnbounded() {
        return declaredBytes == Reply.Content.UNBOUNDED;
    }

    /** Returns whether the headers may have been sent, which rules out an error response. */
    boolean hasStarted() {
        return started;
    }

    @Override
    public void write(ByteBuf bytes) throws IOException {
        try {
            if (bytes.readableBytes() > declaredBytes - writtenBytes) {
                throw new IOException("the response body exceeds its declared length");
            }
            begin();
            while (bytes.isReadable()) {
                writePiece(piece(bytes));
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void onBackpressure(Runnable next) {
        onStall = next;
    }

    /**
     * Ends the response.
     *
     * @throws IOException if fewer bytes were written than declared
     */
    void finish() throws IOException {
        if (writtenBytes != declaredBytes && !isUnbounded()) {
            throw new IOException(
                    "wrote %d of %d declared bytes".formatted(writtenBytes, declaredBytes));
        }
        begin();
        var _ = response.end();
        if (isLarge()) {
            awaitPendingBelow(1, 0); // The permit accounts for the queued bytes.
        }
    }

    private void begin() {
        if (!started) {
            started = true;
            writeHeaders.run();
        }
    }

    /**
     * Returns the next piece. HTTP/2 gets a garbage-collected copy, because it fails the write of a
     * reset stream while some of the data is still waiting to be encrypted. A pooled buffer could
     * hold another request's data by then.
     */
    private ByteBuf piece(ByteBuf bytes) {
        int size = Math.min(bytes.readableBytes(), PIECE_BYTES_MAX);
        return response.streamId() < 0
                ? bytes.readRetainedSlice(size)
                : Unpooled.unreleasableBuffer(Unpooled.buffer(size, size).writeBytes(bytes, size));
    }

    private void writePiece(ByteBuf piece) throws IOException {
        int size = piece.readableBytes();
        try {
            awaitPendingBelow(ServerLimits.RESPONSE_BYTES_PENDING_MAX, size);
            response.write(BufferInternal.buffer(piece))
                    .onComplete(written -> {
                        piece.release();
                        onSent(size, written.failed());
                    });
        } catch (IOException | RuntimeException e) {
            piece.release();
            throw e instanceof IOException io ? io : new ClientGoneException(e);
        }
        writtenBytes += size;
    }

    /** Blocks until fewer than {@code limitBytes} are queued, and then counts {@code size} more. */
    private void awaitPendingBelow(long limitBytes, int size) throws IOException {
        lock.lock();
        try {
            long pausedNs = 0;
            long seen = pendingBytes;
            while (pendingBytes >= limitBytes && !disconnected) {
                if (pausedNs >= pauseTimeoutNs
                        || (pausedNs >= bodyTimeoutNs && permit.isNeededByOthers())) {
                    throw new ClientGoneException("the client stopped reading the response");
                }
                permit.setWaiting(pausedNs >= AdmissionControl.SLOW_CLIENT_NS);
                long step = Math.clamp(pausedNs / 8, AdmissionControl.SLOW_CLIENT_NS, POLL_NS_MAX);
                pausedNs += step - sent.awaitNanos(step);
                if (pendingBytes < seen) {
                    seen = pendingBytes;
                    pausedNs = 0;
                } else if (pausedNs >= AdmissionControl.STALLED_CLIENT_NS) {
                    notifyStall();
                }
            }
            permit.setWaiting(false);
            if (disconnected && size > 0) {
                throw new ClientGoneException("the client disconnected");
            }
            pendingBytes += size;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } finally {
            lock.unlock();
        }
    }

    /** Runs the callback without the lock, so that it cannot block the event loop. */
    private void notifyStall() {
        lock.unlock();
        try {
            onStall.run();
        } finally {
            lock.lock();
        }
    }

    /** Called on the event loop. */
    private void onSent(int size, boolean failed) {
        lock.lock();
        try {
            pendingBytes -= size;
            disconnected |= failed;
            sent.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
