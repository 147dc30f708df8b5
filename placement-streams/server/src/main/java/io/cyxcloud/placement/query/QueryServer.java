package io.cyxcloud.placement.query;

import io.cyxcloud.events.trace.TraceContext;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.protocol.FrameWriter;
import io.cyxcloud.placement.protocol.QueryFrames;
import io.cyxcloud.placement.protocol.QueryPeer;
import io.cyxcloud.placement.protocol.QueryProtocol;
import io.cyxcloud.placement.protocol.QueryTls;
import io.cyxcloud.placement.protocol.WakeupBatch;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.ServerSSLOptions;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the query protocol described in {@link QueryProtocol}. Event loops perform only I/O;
 * {@link QueryExecutor} executes the queries on other threads.
 */
public final class QueryServer implements AutoCloseable {
    static final Duration DEADLINE_MAX = Duration.ofSeconds(60);
    private static final int STREAMS_PER_CONNECTION_MAX = 1_024;

    private static final Duration STOP_MAX = Duration.ofSeconds(10);
    private static final Set<String> ROLES =
            Set.of("gateway", "repair", "disk", "operator", "metadata", "console", "worker");
    private static final Logger LOG = LoggerFactory.getLogger(QueryServer.class);

    private final Vertx vertx;
    private final HttpServer server;
    private final QueryTls tls;
    private final QueryExecutor executor;
    private volatile @Nullable ArchiveEndpoint archive;

    /**
     * Starts the server and returns once it is listening.
     *
     * @throws IllegalStateException if the TLS files are unusable or the address cannot be bound
     */
    public QueryServer(QueryEndpoint bind, TlsFiles tls, MetadataRoute route, int cores) {
        this.executor = new QueryExecutor(route, cores);
        this.vertx =
                Vertx.vertx(
                        new VertxOptions().setEventLoopPoolSize(2).setPreferNativeTransport(true));
        try {
            this.tls = new QueryTls(vertx, tls);
        } catch (UncheckedIOException e) {
            var _ = vertx.close();
            throw new IllegalStateException(
                    "cannot set up TLS for the query server: " + e.getMessage(), e);
        }
        this.server =
                vertx.createHttpServer(options(this.tls.server())).requestHandler(this::handle);
        try {
            server.listen(bind.port(), bind.host()).toCompletionStage().toCompletableFuture().get();
        } catch (ExecutionException e) {
            var _ = vertx.close();
            throw new IllegalStateException(
                    "the query server cannot listen on " + bind + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            var _ = vertx.close();
            throw new IllegalStateException("interrupted", e);
        }
        var _ = vertx.setPeriodic(QueryExecutor.EXPIRY_INTERVAL_MS, _ -> executor.expireOverdue());
        this.tls.watchFiles(() -> server.updateSSLOptions(this.tls.server(), true));
    }

    /** Starts serving the archive. */
    public void serve(ArchiveEndpoint endpoint) {
        archive = endpoint;
    }

    @Override
    public void close() {
        try {
            vertx.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the query server did not stop in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        executor.close();
    }

    private static HttpServerOptions options(ServerSSLOptions tls) {
        return new HttpServerOptions()
                .setSsl(true)
                .setSslEngineOptions(QueryTls.engine())
                .setUseAlpn(true)
                .setEnabledSecureTransportProtocols(tls.getEnabledSecureTransportProtocols())
                .setClientAuth(tls.getClientAuth())
                .setKeyCertOptions(tls.getKeyCertOptions())
                .setTrustOptions(tls.getTrustOptions())
                .setInitialSettings(
                        new Http2Settings()
                                .setMaxConcurrentStreams(STREAMS_PER_CONNECTION_MAX)
                                .setInitialWindowSize(QueryProtocol.WINDOW_BYTES))
                .setHttp2ConnectionWindowSize(QueryProtocol.WINDOW_BYTES);
    }

    private void handle(HttpServerRequest request) {
        if (tls.isRevoked(request.connection())) {
            LOG.warn(
                    "closing the connection of {}: its certificate is revoked",
                    QueryPeer.of(request.connection()));
            var _ = request.connection().close();
        } else if (request.method().equals(HttpMethod.GET)
                && (QueryProtocol.ARCHIVE_PATH.equals(request.path())
                        || QueryProtocol.BASELINE_PATH.equals(request.path()))) {
            serveArchive(request);
        } else if (QueryPeer.of(request.connection())
                .filter(peer -> ROLES.contains(peer.role()))
                .isEmpty()) {
            reject(request, 403);
        } else if (!request.method().equals(HttpMethod.POST)) {
            reject(request, 404);
        } else if (QueryProtocol.PATH.equals(request.path())) {
            serveSingleQuery(request);
        } else if (QueryProtocol.STREAM_PATH.equals(request.path())) {
            serveStream(request);
        } else {
            reject(request, 404);
        }
    }

    /** The endpoint admits any role that may read the topic, also one that may not send queries. */
    private void serveArchive(HttpServerRequest request) {
        ArchiveEndpoint endpoint = archive;
        Optional<QueryPeer> peer = QueryPeer.of(request.connection());
        if (peer.isEmpty()) {
            reject(request, 403);
        } else if (endpoint == null) {
            var _ = ArchiveEndpoint.reject(request.response(), 503, "the instance is starting");
        } else {
            endpoint.handle(vertx.getOrCreateContext(), request, peer.get().role());
        }
    }

    /** Serves a stream of framed queries until the client ends it. */
    private void serveStream(HttpServerRequest request) {
        QueryPeer peer = QueryPeer.of(request.connection()).orElseThrow();
        Context context = vertx.getOrCreateContext();
        HttpServerResponse response = request.response();
        FrameWriter writer =
                new FrameWriter(
                        context,
                        frames -> {
                            if (!response.closed() && !response.ended()) {
                                var _ = response.write(frames);
                            }
                        });
        QueryFrames frameDecoder =
                new QueryFrames(
                        QueryProtocol.QUERY_BYTES_MAX,
                        (header, query) ->
                                TraceContext.within(
                                        header.trace(),
                                        () ->
                                                executor.submit(
                                                        peer,
                                                        query,
                                                        header.staleOk(),
                                                        deadline(header.timeoutMs()),
                                                        writer.responderFor(
                                                                header.correlationId()))));
        request.handler(part -> {
            if (tls.isRevoked(request.connection())) {
                var _ = request.connection().close();
                return;
            }
            try {
                WakeupBatch.run(() -> frameDecoder.add(part));
            } catch (IllegalArgumentException e) {
                LOG.warn(
                        "{} sent a malformed query frame: {}",
                        QueryPeer.of(request.connection()),
                        e.getMessage());
                request.handler(null);
                var _ = response.reset();
            }
        });
        request.endHandler(_ -> {
            if (!response.closed()) {
                var _ = response.end();
            }
        });
        var _ =
                response.setChunked(true)
                        .putHeader("content-type", QueryProtocol.CONTENT_TYPE)
                        .writeHead();
    }

    private void serveSingleQuery(HttpServerRequest request) {
        QueryPeer peer = QueryPeer.of(request.connection()).orElseThrow();
        Context context = vertx.getOrCreateContext();
        Buffer body = Buffer.buffer();
        request.handler(part -> {
            if (body.length() + part.length() > QueryProtocol.QUERY_BYTES_MAX) {
                request.handler(null);
                reject(request, 413);
            } else {
                body.appendBuffer(part);
            }
        });
        request.endHandler(_ -> {
            if (request.response().ended()) {
                return;
            }
            boolean staleOk = "true".equals(request.getHeader(QueryProtocol.STALE_OK_HEADER));
            String timeoutMs = request.getHeader(QueryProtocol.DEADLINE_HEADER);
            Duration timeout;
            try {
                timeout = timeoutMs == null ? DEADLINE_MAX : deadline(Long.parseLong(timeoutMs));
            } catch (NumberFormatException e) {
                MetadataResponse rejected =
                        new InvalidQueryResponse(QueryProtocol.DEADLINE_HEADER + ": " + timeoutMs);
                send(context, request, QueryProtocol.RESPONSE.encode(rejected));
                return;
            }
            TraceContext.within(
                    TraceContext.parse(request.getHeader(QueryProtocol.TRACE_HEADER)),
                    () ->
                            executor.submit(
                                    peer,
                                    body.getBytes(),
                                    staleOk,
                                    timeout,
                                    response -> send(context, request, response)));
        });
    }

    private static Duration deadline(long ms) {
        return Duration.ofMillis(Math.clamp(ms, 1, DEADLINE_MAX.toMillis()));
    }

    private static void send(Context context, HttpServerRequest request, byte[] response) {
        Buffer bytes = Buffer.buffer(response);
        respond(
                context,
                () -> {
                    if (!request.response().closed()) {
                        var _ =
                                request.response()
                                        .putHeader("content-type", QueryProtocol.CONTENT_TYPE)
                                        .end(bytes);
                    }
                });
    }

    /** Writes a response on its event loop, unless the server has stopped since the request. */
    static void respond(Context context, Runnable write) {
        try {
            context.runOnContext(_ -> write.run());
        } catch (RejectedExecutionException _) {
            // The connection is closed, so the client tries another instance.
        }
    }

    private static void reject(HttpServerRequest request, int status) {
        if (!request.response().ended()) {
            var _ = request.response().setStatusCode(status).end();
        }
    }
}
