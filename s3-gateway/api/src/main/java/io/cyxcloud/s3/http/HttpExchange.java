package io.cyxcloud.s3.http;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.ErrorDocument;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestTarget;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.s3.request.RequestListener;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP request and its response. Runs on the request's virtual thread. */
final class HttpExchange {
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
    private static final int USER_AGENT_CHARS_MAX = 256;
    private static final int DENIAL_CHARS_MAX = 1_024;

    /** RFC 9113's NO_ERROR: the response is complete and the rest of the request is not needed. */
    private static final long RESET_NO_ERROR = 0;

    /** RFC 9113's INTERNAL_ERROR. */
    private static final long RESET_INTERNAL_ERROR = 2;

    /** The time that the client has to read the queued part of an aborted response. */
    private static final int ABORT_FLUSH_MS = 2_000;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Peer peer;
    private final VertxRequestBody body;
    private final GatewayConfig config;
    private final AdmissionControl.Permit permit;
    private final String requestId;
    private final String hostId;
    private final RequestListener listener;
    private final long startNs = System.nanoTime();
    private final RequestContext context;
    private @Nullable ResponseSink sink;
    private @Nullable KeepAlive keepAlive;
    private @Nullable S3Error error;
    private boolean aborted;
    private long documentBytes;

    HttpExchange(
            HttpServerRequest request,
            Peer peer,
            VertxRequestBody body,
            GatewayConfig config,
            AdmissionControl.Permit permit,
            ResponseIds ids,
            RequestListener listener) {
        this.request = request;
        this.response = request.response();
        this.peer = peer;
        this.body = body;
        this.config = config;
        this.permit = permit;
        this.requestId = ids.requestId();
        this.context = new RequestContext(requestId, this::keepAlive);
        this.hostId = ids.hostId();
        this.listener = listener;
    }

    /**
     * Waits for admission, and handles the request to completion. Throws only
     * RejectedExecutionException, if the server has stopped.
     */
    void run(S3Dispatcher dispatcher) {
        if (!permit.awaitAdmission(config.queueTimeoutMs())) {
            reject(S3Error.SLOW_DOWN.failure());
            return;
        }
        listener.onStarted(requestId);
        try {
            send(dispatcher.dispatch(RequestHeads.of(request), body, peer, context));
        } catch (ClientGoneException e) {
            LOG.debug("{} {}: {}", requestId, request.method(), e.getMessage());
            abort();
        } catch (RejectedExecutionException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        } finally {
            context.end();
        }
        report();
    }

    /** Sends an error response without processing the request. Throws like {@link #run}. */
    void reject(S3Exception s3Error) {
        fail(s3Error);
        report();
    }

    /**
     * Returns the time that the client has for its next request. The end of a download may still be
     * in the socket's buffer, which the kernel discards soon after the socket is closed.
     */
    int idleTimeoutMs() {
        if (aborted && !isMultiplexed()) {
            return ABORT_FLUSH_MS;
        }
        return sink != null && sink.isLarge()
                ? Math.max(config.idleTimeoutMs(), config.pauseTimeoutMs())
                : config.idleTimeoutMs();
    }

    private void keepAlive(Map<String, String> headers) {
        if (keepAlive == null && config.keepAliveAfterMs() > 0) {
            keepAlive =
                    KeepAlive.start(
                            response,
                            headers,
                            config.keepAliveAfterMs(),
                            () -> beginEarly(headers));
        }
    }

    /** Runs on the thread of {@link KeepAlive}, while the handler is busy. */
    private void beginEarly(Map<String, String> headers) {
        begin(200, headers);
        response.putHeader("Content-Type", "application/xml");
        response.putHeader("X-Accel-Buffering", "no"); // nginx would hold the whitespace back
        if (request.version() == HttpVersion.HTTP_1_0) {
            response.putHeader("Connection", "close");
        } else {
            response.setChunked(true);
        }
    }

    /** Stops the keep-alive bytes. Returns their sender if it has begun the response. */
    private @Nullable KeepAlive stopKeepAlive() {
        return keepAlive != null && keepAlive.stop() ? keepAlive : null;
    }

    /** Ends a response that began with keep-alive bytes. */
    private void endLate(String document) {
        Buffer rest = Buffer.buffer(document.substring(XmlWriter.DECLARATION.length()));
        documentBytes = rest.length();
        Future<Void> sent = response.end(rest);
        if (request.version() == HttpVersion.HTTP_1_0) { // Only the close marks the end.
            var _ = sent.onComplete(_ -> request.connection().close());
        }
    }

    private void report() {
        Resource resource = context.resource();
        Credential sender = context.sender();
        long durationNs = System.nanoTime() - startNs;
        listener.onCompleted(
                new AccessRecord(
                        requestId,
                        System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(durationNs),
                        TimeUnit.NANOSECONDS.toMicros(durationNs),
                        request.method().name(),
                        context.operationName(),
                        resource == null ? "" : text(resource.bucket()),
                        resource == null ? "" : text(resource.key()),
                        RequestTarget.sanitize(text(request.uri())),
                        response.getStatusCode(),
                        error == null ? "" : error.code(),
                        // A listener normally ends by disconnecting.
                        aborted && (sink == null || !sink.isUnbounded()),
                        body.readBytes(),
                        sink == null ? documentBytes : sink.writtenBytes(),
                        sender == null ? "" : sender.ownerId(),
                        sender == null ? "" : sender.accessKey(),
                        peer.address(),
                        peer.secure(),
                        userAgent(),
                        context.signatureVersion(),
                        context.user(),
                        RequestTarget.truncate(context.denial(), DENIAL_CHARS_MAX)));
    }

    private String userAgent() {
        return RequestTarget.truncate(text(request.getHeader("User-Agent")), USER_AGENT_CHARS_MAX);
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /**
     * Resets the stream or closes the connection, so that the client detects the truncated
     * response.
     */
    private void abort() {
        aborted = true;
        var _ = stopKeepAlive();
        var _ =
                isMultiplexed()
                        ? response.reset(RESET_INTERNAL_ERROR)
                        : request.connection().close();
    }

    /** Returns whether the connection may carry other requests, which must not be disturbed. */
    private boolean isMultiplexed() {
        return request.version() == HttpVersion.HTTP_2;
    }

    private void send(Reply reply) throws IOException {
        KeepAlive early = stopKeepAlive();
        if (early != null) {
            if (reply instanceof Reply.Document document && early.agreesWith(document)) {
                if (request.version() != HttpVersion.HTTP_1_0) {
                    early.unsent(document).forEach(response::putTrailer);
                }
                endLate(document.text());
            } else {
                LOG.info("{} response aborted: its early headers no longer apply", requestId);
                abort();
            }
            return;
        }
        switch (reply) {
            case Reply.Empty empty -> {
                begin(empty.status(), empty.headers());
                end(null);
            }
            case Reply.Document document -> {
                begin(document.status(), document.headers());
                response.putHeader(
                        "Content-Type",
                        document.headers().getOrDefault("Content-Type", "application/xml"));
                end(document.text());
            }
            case Reply.Content content -> stream(content);
        }
    }

    private void stream(Reply.Content content) throws IOException {
        boolean isUnbounded = content.lengthBytes() == Reply.Content.UNBOUNDED;
        if (isUnbounded) {
            permit.close(); // Listeners have their own limit.
        }
        boolean closes = (body.hasMore() || isUnbounded) && !isMultiplexed();
        if (closes) {
            response.putHeader("Connection", "close");
        }
        ResponseSink out =
                new ResponseSink(
                        response,
                        content.lengthBytes(),
                        config,
                        permit,
                        () -> {
                            begin(content.status(), content.headers());
                            if (isUnbounded) {
                                response.setChunked(true);
                            } else {
                                response.putHeader(
                                        "Content-Length", Long.toString(content.lengthBytes()));
                            }
                        });
        sink = out;
        content.body().writeTo(out);
        out.finish();
        if (closes) {
            discard();
            var _ = request.connection().close();
        }
    }

    private void begin(int status, Map<String, String> headers) {
        response.setStatusCode(status);
        headers.forEach((name, value) -> response.putHeader(name, HeaderText.encode(value)));
        response.putHeader("x-amz-request-id", requestId);
        response.putHeader("x-amz-id-2", hostId);
        response.putHeader("Date", HttpDate.format(System.currentTimeMillis()));
        response.putHeader("Server", "CyxCloud");
        if (status == 503) {
            response.putHeader("Retry-After", "1");
            response.putHeader("x-amz-retry-after", "1000"); // AWS SDKs read this one, in ms
        }
    }

    private void fail(Throwable failure) {
        S3Exception known = S3ErrorMapper.toS3Exception(failure);
        if (known == null) {
            LOG.error("{} {} {} failed", requestId, request.method(), request.path(), failure);
        }
        if (sink != null && sink.hasStarted()) {
            if (known != null) {
                LOG.warn("{} response aborted: {}", requestId, known.text());
            }
            abort();
            return;
        }
        S3Exception s3Error = known == null ? S3Error.INTERNAL_ERROR.failure() : known;
        error = s3Error.error();
        context.setDenial(s3Error.denial());
        try {
            sendError(context.withDetails(s3Error));
        } catch (IllegalStateException e) {
            LOG.debug("{} could not send the error response: {}", requestId, e.getMessage());
            abort();
        }
    }

    /** Sends an error document. */
    private void sendError(S3Exception s3Error) {
        String document = ErrorDocument.of(s3Error, RequestHeads.text(path()), requestId, hostId);
        if (stopKeepAlive() != null) {
            endLate(document);
            return;
        }
        int status = s3Error.error().status();
        begin(status, s3Error.headers());
        boolean bodiless = request.method().name().equals("HEAD") || status == 304;
        response.putHeader("Content-Type", "application/xml");
        end(bodiless ? null : document);
    }

    private String path() {
        String path = request.path();
        return path == null ? "/" : path;
    }

    /**
     * Ends the response. If the request body was not read, also closes the connection or resets the
     * HTTP/2 stream.
     */
    private void end(@Nullable String document) {
        boolean unread = body.hasMore() || body.isAwaitingContinue();
        if (unread && !isMultiplexed()) {
            response.putHeader("Connection", "close");
        }
        Buffer bytes = document == null ? Buffer.buffer() : Buffer.buffer(document);
        documentBytes = bytes.length();
        Future<Void> sent = document == null ? response.end() : response.end(bytes);
        if (unread && isMultiplexed()) {
            var _ = sent.onSuccess(_ -> response.reset(RESET_NO_ERROR));
        } else if (unread) {
            discard();
            var _ = request.connection().close();
        }
    }

    private void discard() {
        body.startDraining();
        ByteBuffer scratch = ByteBuffer.allocate(ServerLimits.BODY_BUFFER_BYTES_MAX);
        long deadline =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ServerLimits.DISCARD_MS_MAX);
        long discarded = 0;
        try {
            while (discarded < ServerLimits.DISCARDED_BYTES_MAX
                    && System.nanoTime() - deadline < 0) {
                int count = body.read(scratch.clear());
                if (count < 0) {
                    return;
                }
                discarded += count;
            }
        } catch (IOException | S3Exception e) {
            LOG.debug("{} stopped draining the request body: {}", requestId, e.getMessage());
        }
    }
}
