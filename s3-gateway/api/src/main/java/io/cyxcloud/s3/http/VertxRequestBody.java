package io.cyxcloud.s3.http;

import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Passes a request body from the event loop to the handler thread with credit-based flow control.
 * The event loop delivers one buffer per credit, so at most {@link ServerLimits#BODY_BUFFERS_MAX}
 * are queued. No 100 Continue is sent, and a large body gets no credits, before the first read.
 * Used by a single reader thread.
 */
final class VertxRequestBody implements RequestBody {
    private static final int CREDITS_AT_ONCE = ServerLimits.BODY_BUFFERS_MAX / 2;

    private final HttpServerRequest request;
    private final Context context;
    private final AdmissionControl.Permit permit;
    private final long lengthBytes;
    private final boolean expectsContinue;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<ByteBuf> buffers = new ArrayDeque<>();
    private boolean ended;
    private @Nullable Throwable failure;

    // confined to the reader thread
    private Runnable paused = () -> {};
    private boolean started;
    private int creditsOwed;
    private long waitedNs;
    private long waitedBytes;
    private long readBytes;
    private int timeoutMs;

    /** Takes over a request's body. Must be called on its event loop. */
    VertxRequestBody(
            HttpServerRequest request,
            Context context,
            GatewayConfig config,
            AdmissionControl.Permit permit) {
        this.request = request;
        this.context = context;
        this.permit = permit;
        this.lengthBytes = contentLength(request);
        this.timeoutMs = config.bodyTimeoutMs();
        // even for length 0: otherwise botocore mistakes the final response for the next request's
        this.expectsContinue =
                request.version() != HttpVersion.HTTP_1_0 // which has no interim responses
                        && "100-continue".equalsIgnoreCase(request.getHeader("Expect"));
        request.pause();
        request.handler(this::onBuffer);
        request.endHandler(_ -> onEnd(null));
        request.exceptionHandler(this::onEnd);
        if (isDiscarded(request)) {
            request.handler(_ -> {});
            request.resume();
        } else if (!expectsContinue
                && lengthBytes > 0
                && lengthBytes <= ServerLimits.BODY_BUFFER_BYTES_MAX) {
            // A small body arrives with its head. Asking for it later would cost two thread hops.
            started = true;
            request.fetch(ServerLimits.BODY_BUFFERS_MAX);
        }
    }

    /** Returns how many bytes of a request's body may be buffered before the first read. */
    static long unreadBytesMax(HttpServerRequest request) {
        long bufferBytes =
                request.version() == HttpVersion.HTTP_2
                        ? ServerLimits.HTTP2_WINDOW_BYTES
                        : ServerLimits.UNREAD_BYTES_MAX;
        long length = contentLength(request);
        if (length != UNKNOWN_LENGTH) {
            return Math.min(length, bufferBytes);
        }
        return mayBeChunked(request) && !isDiscarded(request) ? bufferBytes : 0;
    }

    /**
     * Over HTTP/2, any request may turn out to have a body. No GET or HEAD reads one, so theirs is
     * dropped as it arrives, and they need no memory in the admission queue.
     */
    private static boolean isDiscarded(HttpServerRequest request) {
        return request.version() == HttpVersion.HTTP_2
                && (request.method().equals(HttpMethod.GET)
                        || request.method().equals(HttpMethod.HEAD))
                && contentLength(request) == UNKNOWN_LENGTH;
    }

    private static long contentLength(HttpServerRequest request) {
        String text = request.getHeader("Content-Length");
        if (text == null) {
            return UNKNOWN_LENGTH;
        }
        try {
            return Math.max(UNKNOWN_LENGTH, Long.parseLong(text.strip()));
        } catch (NumberFormatException e) {
            return UNKNOWN_LENGTH; // the HTTP decoder has already rejected such a request
        }
    }

    @Override
    public long lengthBytes() {
        return lengthBytes;
    }

    /** Chunked encoding and HTTP/2 both mark the end of the body. */
    @Override
    public boolean isSelfDelimiting() {
        return lengthBytes == UNKNOWN_LENGTH && mayBeChunked(request);
    }

    long readBytes() {
        return readBytes;
    }

    /** Returns whether the client may still have body bytes to send. */
    boolean hasMore() {
        boolean none = lengthBytes == 0 || (lengthBytes < 0 && !mayBeChunked(request));
        lock.lock();
        try {
            return !none && !(ended && buffers.isEmpty());
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the client expects a 100 Continue that has not been sent. */
    boolean isAwaitingContinue() {
        return expectsContinue && !started;
    }

    /**
     * Prepares to drain the rest of the body. No 100 Continue is sent, but a client may send the
     * body anyway, as botocore does over TLS.
     */
    void startDraining() {
        timeoutMs = Math.min(timeoutMs, ServerLimits.DISCARD_SILENCE_MS_MAX);
        waitedNs = 0;
        if (!started) {
            started = true;
            fetch(ServerLimits.BODY_BUFFERS_MAX);
        }
    }

    private static boolean mayBeChunked(HttpServerRequest request) {
        return request.version() == HttpVersion.HTTP_2
                || request.headers().getAll("Transfer-Encoding").stream()
                        .anyMatch(coding -> !coding.equalsIgnoreCase("identity"));
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        begin();
        int count;
        lock.lock();
        try {
            ByteBuf head = awaitBuffer();
            if (head == null) {
                permit.setWaiting(false);
                return -1;
            }
            count = Math.min(head.readableBytes(), into.remaining());
            ByteBuffer window = into.slice(into.position(), count);
            head.readBytes(window);
            into.position(into.position() + count);
            if (!head.isReadable()) {
                BodyArrays.recycle(head);
                buffers.remove().release();
                creditsOwed++;
            }
        } finally {
            lock.unlock();
        }
        recordProgress(count);
        if (creditsOwed >= CREDITS_AT_ONCE) {
            fetch(creditsOwed);
            creditsOwed = 0;
        }
        return count;
    }

    @Override
    public void onStall(Runnable next) {
        paused = next;
    }

    private void begin() {
        if (started) {
            return;
        }
        started = true;
        if (expectsContinue) {
            // sent from the same thread as the response, so the two stay in order
            var _ = request.response().writeContinue();
        }
        fetch(ServerLimits.BODY_BUFFERS_MAX);
    }

    private void fetch(int credits) {
        context.runOnContext(_ -> {
            if (!request.isEnded()) {
                request.fetch(credits);
            }
        });
    }

    /** Returns the first non-empty buffer, or null at the end of the body. Requires the lock. */
    private @Nullable ByteBuf awaitBuffer() throws IOException {
        long startNs = System.nanoTime();
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        try {
            while (buffers.isEmpty() && !ended) {
                long waited = waitedNs + System.nanoTime() - startNs;
                if (waited >= timeoutNs) {
                    throw S3Error.REQUEST_TIMEOUT.failure();
                }
                boolean slow = waited >= AdmissionControl.SLOW_CLIENT_NS;
                permit.setWaiting(slow);
                long step =
                        slow
                                ? AdmissionControl.STALLED_CLIENT_NS
                                : AdmissionControl.SLOW_CLIENT_NS - waited;
                if (changed.awaitNanos(Math.min(step, timeoutNs - waited)) <= 0 && slow) {
                    notifyPaused();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } finally {
            waitedNs += System.nanoTime() - startNs;
        }
        if (buffers.isEmpty() && failure != null) {
            throw new ClientGoneException(failure);
        }
        return buffers.peek();
    }

    /** Runs the callback without the lock, so that it cannot block the event loop. */
    private void notifyPaused() {
        lock.unlock();
        try {
            paused.run();
        } finally {
            lock.lock();
        }
    }

    /**
     * Resets the wait time once the client has sent enough bytes. Only waiting counts toward the
     * timeout.
     */
    private void recordProgress(int count) {
        readBytes += count;
        waitedBytes += count;
        if (waitedBytes >= GatewayConfig.BODY_PROGRESS_BYTES_MIN) {
            waitedBytes = 0;
            waitedNs = 0;
            permit.setWaiting(false);
        }
    }

    /** Called on the event loop. */
    private void onBuffer(Buffer buffer) {
        ByteBuf bytes = ((BufferInternal) buffer).getByteBuf();
        lock.lock();
        try {
            if (bytes.isReadable()) {
                buffers.add(bytes);
            } else {
                request.fetch(1); // return the credit that the empty buffer used
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Called on the event loop when the body is complete or the connection fails. */
    private void onEnd(@Nullable Throwable cause) {
        lock.lock();
        try {
            if (!ended) {
                ended = true;
                failure = cause;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
