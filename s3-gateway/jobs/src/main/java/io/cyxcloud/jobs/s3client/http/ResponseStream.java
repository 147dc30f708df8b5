package io.cyxcloud.jobs.s3client.http;

import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads an HTTP response from a thread that may block. Not thread-safe. */
public final class ResponseStream extends InputStream {
    static final int IDLE_SECONDS_MAX = 180;

    /**
     * Spares a small response any further switch of threads. Also, a server that rejects an upload
     * may close the connection, which fails a response that is not read yet.
     */
    private static final int BUFFERS_AHEAD = 8;

    private static final int BUFFERS_PER_FETCH = BUFFERS_AHEAD / 2;
    private static final int ERROR_BYTES_MAX = 64 << 10;

    /** Lets the event loop deliver what has already arrived. */
    private static final int DISCARD_MS = 10;

    private final Context context;
    private final HttpClientResponse response;

    /** Holds the requested buffers, and then the end or a failure. An empty buffer is the end. */
    private final BlockingQueue<Future<Buffer>> arrived = new LinkedBlockingQueue<>();

    private volatile boolean complete;
    private Buffer current = Buffer.buffer();
    private int position;
    private int takenCount;
    private boolean ended;

    /** Call it on the response's event loop, before the first buffer arrives. */
    ResponseStream(Context context, HttpClientResponse response) {
        this.context = context;
        this.response = response;
        response.pause()
                .handler(buffer -> {
                    if (buffer.length() > 0) {
                        arrived.add(Future.succeededFuture(buffer));
                    } else {
                        response.fetch(1);
                    }
                })
                .exceptionHandler(failure -> {
                    complete = true;
                    arrived.add(Future.failedFuture(failure));
                })
                .endHandler(_ -> {
                    complete = true;
                    arrived.add(Future.succeededFuture(Buffer.buffer()));
                });
        response.fetch(BUFFERS_AHEAD);
    }

    /** Opens a request on an event loop, and sends it without a body. */
    public static ResponseStream send(Context context, Supplier<Future<HttpClientRequest>> open)
            throws IOException {
        Promise<ResponseStream> opened = Promise.promise();
        context.runOnContext(_ -> {
            var _ =
                    open.get()
                            .compose(request ->
                                    request.exceptionHandler(_ -> {})
                                            .send()
                                            .map(response -> new ResponseStream(context, response)))
                            .onComplete(opened);
        });
        return await(opened.future());
    }

    /**
     * Returns this response if its status is 2xx. Otherwise closes it, and throws {@link
     * RejectedRequestException}.
     */
    public ResponseStream requireSuccess() throws IOException {
        if (response.statusCode() / 100 == 2) {
            return this;
        }
        try (this) {
            throw RejectedRequestException.of(response.statusCode(), readNBytes(ERROR_BYTES_MAX));
        }
    }

    /** Returns the headers, with their octets decoded by {@link HeaderText}. */
    public Headers headers() {
        return Headers.of(
                response.headers().entries().stream()
                        .map(field ->
                                Map.entry(field.getKey(), HeaderText.decode(field.getValue())))
                        .toList());
    }

    /** Returns the next unread bytes without copying them, or null at the end. */
    @Nullable Buffer next() throws IOException {
        if (!fill()) {
            return null;
        }
        Buffer rest = current.slice(position, current.length());
        position = current.length();
        return rest;
    }

    /** Waits for a network operation, which its connection's idle timeout limits. */
    public static <T> T await(Future<T> operation) throws IOException {
        try {
            return operation
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2L * IDLE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    e.getCause() == null
                            ? "timed out"
                            : TlsFailures.explain(e).orElse(e.getCause().getMessage()),
                    e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException();
    }

    @Override
    public int read() throws IOException {
        return fill() ? current.getUnsignedByte(position++) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, current.length() - position);
        current.getBytes(position, position + count, into, offset);
        position += count;
        return count;
    }

    private boolean fill() throws IOException {
        if (!ended && position == current.length()) {
            if (++takenCount % BUFFERS_PER_FETCH == 0) {
                context.runOnContext(_ -> {
                    if (!complete) {
                        response.fetch(BUFFERS_PER_FETCH);
                    }
                });
            }
            try {
                Future<Buffer> next = arrived.poll(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
                if (next == null) {
                    throw new IOException("the server stopped sending");
                }
                current = await(next);
            } catch (InterruptedException e) {
                throw interrupted();
            }
            position = 0;
            ended = current.length() == 0;
        }
        return !ended;
    }

    @Override
    public void close() {
        if (!complete) {
            context.runOnContext(_ -> discard(context.owner(), response, () -> complete));
        }
    }

    /**
     * Abandons a response, on its event loop. A paused one may have arrived in full, and Vert.x
     * 5.1.6 may have given its connection to another request, so it is drained first.
     */
    public static void discard(Vertx vertx, HttpClientResponse response, BooleanSupplier hasEnded) {
        if (hasEnded.getAsBoolean()) {
            return;
        }
        response.handler(_ -> {}).resume();
        var _ =
                vertx.setTimer(
                        DISCARD_MS,
                        _ -> {
                            if (!hasEnded.getAsBoolean()) {
                                var _ = response.request().connection().close();
                            }
                        });
    }
}
