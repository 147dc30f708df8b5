package io.cyxcloud.server.console.http;

import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.console.core.ProxiedRequest;
import io.cyxcloud.server.console.http.Authenticator.SignedIn;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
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

/** Reads the gateway's response to a GET from a thread that may block. Not thread-safe. */
final class GatewayBody extends InputStream {
    private static final int ERROR_BYTES_MAX = 64 << 10;

    private final Context context;
    private final HttpClientResponse response;

    /** Holds one requested buffer, and then the end or a failure. An empty buffer is the end. */
    private final BlockingQueue<Future<Buffer>> arrived = new LinkedBlockingQueue<>();

    private volatile boolean complete;
    private Buffer current = Buffer.buffer();
    private int position;
    private boolean ended;

    private GatewayBody(Context context, HttpClientResponse response) {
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
                .exceptionHandler(failure -> arrived.add(Future.failedFuture(failure)))
                .endHandler(_ -> {
                    complete = true;
                    arrived.add(Future.succeededFuture(Buffer.buffer()));
                });
    }

    /**
     * Sends a GET. Throws {@link AdminException} with S3's status and message if it is rejected.
     */
    static GatewayBody get(
            Context context, GatewayClient gateway, SignedIn user, ProxiedRequest request)
            throws IOException {
        Promise<GatewayBody> opened = Promise.promise();
        // On the event loop, so that the response is paused before its first buffer arrives.
        context.runOnContext(_ -> {
            var _ =
                    gateway.open(user, request, Map.of())
                            .compose(upstream ->
                                    upstream.exceptionHandler(_ -> {})
                                            .send()
                                            .map(response -> new GatewayBody(context, response)))
                            .onComplete(opened);
        });
        GatewayBody body = await(opened.future());
        if (body.response.statusCode() == 200) {
            return body;
        }
        try (body) {
            XmlElement error = XmlElement.parse(body.readNBytes(ERROR_BYTES_MAX), "Error");
            throw new AdminException(
                    body.response.statusCode(),
                    "cannot read %s/%s: %s"
                            .formatted(
                                    request.bucket(), request.key(), error.childText("Message")));
        }
    }

    /** Waits for a network operation, which its connection's idle timeout limits. */
    static <T> T await(Future<T> operation) throws IOException {
        try {
            return operation
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2L * ConsoleLimits.IDLE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e.getMessage(), e);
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
            context.runOnContext(_ -> {
                if (!complete) {
                    response.fetch(1);
                }
            });
            try {
                Future<Buffer> next =
                        arrived.poll(ConsoleLimits.IDLE_SECONDS_MAX, TimeUnit.SECONDS);
                if (next == null) {
                    throw new IOException("the gateway stopped sending");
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
            var _ = response.request().reset();
        }
    }
}
