package io.cyxcloud.s3.http;

import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.cyxcloud.s3.request.RequestListener;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one event loop's connections. Confined to that event loop. */
final class ListenerVerticle extends VerticleBase {
    /** The state that all event loops share. */
    record Shared(
            S3Dispatcher dispatcher,
            ProbeHandler probes,
            TrustedProxies proxies,
            ReportedClients consoles,
            GatewayConfig config,
            ResponseIds ids,
            AdmissionControl admission,
            AtomicInteger connections,
            AtomicInteger acceptingLoops,
            RequestListener listener) {}

    private static final Logger LOG = LoggerFactory.getLogger(ListenerVerticle.class);

    private final HttpServerOptions options;
    private final SocketAddress address;
    private final Shared shared;
    private final Map<HttpConnection, ConnectionGuard> guards = new HashMap<>();
    private volatile @Nullable HttpServer server;

    /** Creates a listener. A null {@code tls} means plain HTTP. */
    ListenerVerticle(SocketAddress address, Shared shared, @Nullable EndpointTls tls) {
        this.address = address;
        this.shared = shared;
        this.options =
                new HttpServerOptions()
                        .setReuseAddress(true)
                        .setTcpNoDelay(true)
                        .setCompressionSupported(false)
                        .setHandle100ContinueAutomatically(false)
                        .setHttp2ClearTextEnabled(false)
                        .setMaxInitialLineLength(shared.config().headerBytesMax())
                        .setMaxHeaderSize(shared.config().headerBytesMax())
                        .setMaxChunkSize(ServerLimits.BODY_BUFFER_BYTES_MAX)
                        // Netty's flow controller can lose the event that a stream may resume
                        .setHttp2MultiplexImplementation(true)
                        .setHttp2ConnectionWindowSize(
                                ServerLimits.HTTP2_STREAMS_MAX * ServerLimits.HTTP2_WINDOW_BYTES)
                        .setInitialSettings(
                                new Http2Settings()
                                        .setMaxConcurrentStreams(ServerLimits.HTTP2_STREAMS_MAX)
                                        .setInitialWindowSize(ServerLimits.HTTP2_WINDOW_BYTES)
                                        .setMaxHeaderListSize(shared.config().headerBytesMax()));
        if (tls != null) {
            tls.addTo(options);
        }
    }

    @Override
    public Future<?> start() {
        HttpServer listening =
                vertx.createHttpServer(options)
                        .connectionHandler(this::onConnection)
                        .invalidRequestHandler(this::onInvalid)
                        .requestHandler(this::onRequest);
        server = listening;
        return listening.listen(address);
    }

    @Override
    public Future<?> stop() {
        HttpServer listening = server;
        Future<?> drained =
                listening == null
                        ? Future.succeededFuture()
                        : listening.shutdown(
                                Duration.ofMillis(shared.config().shutdownTimeoutMs()));
        // Event streams never end by themselves, and their clients reconnect at once.
        if (shared.acceptingLoops().decrementAndGet() == 0) {
            shared.dispatcher().listeners().close();
        }
        return drained;
    }

    /** Applies new TLS options to future connections. */
    void renew(ServerSSLOptions tls) {
        HttpServer listening = server;
        if (listening != null) {
            var _ =
                    listening
                            .updateSSLOptions(tls)
                            .onFailure(
                                    e -> LOG.error("failed to apply the new TLS certificate", e));
        }
    }

    int port() {
        HttpServer listening = server;
        return listening == null ? address.port() : listening.actualPort();
    }

    private void onConnection(HttpConnection connection) {
        if (shared.connections().incrementAndGet() > shared.config().connectionsMax()) {
            shared.connections().decrementAndGet();
            var _ = connection.close();
            return;
        }
        BodyArrays.addTo(connection);
        ConnectionGuard guard = new ConnectionGuard(vertx, connection);
        guards.put(connection, guard);
        guard.startTimer(shared.config().headerTimeoutMs());
        connection.closeHandler(_ -> {
            guard.stop();
            guards.remove(connection);
            shared.connections().decrementAndGet();
        });
    }

    private void onRequest(HttpServerRequest request) {
        if (shared.probes().takes(request)) {
            HttpConnection connection = request.connection();
            onStarted(connection);
            var _ =
                    shared.probes()
                            .respond(request, context)
                            .onComplete(
                                    _ -> onHandled(connection, shared.config().idleTimeoutMs()));
            return;
        }
        if (request.headers().contains(ReportedClients.HEADER)
                && reportedClient(request).isEmpty()) {
            reject(
                    request,
                    S3Error.ACCESS_DENIED.failure(
                            "The "
                                    + ReportedClients.HEADER
                                    + " header is not authentic. A console needs the same root credentials as the gateway."));
            return;
        }
        AdmissionControl.Permit permit =
                shared.admission().tryEnqueue(VertxRequestBody.unreadBytesMax(request));
        if (permit == null) {
            reject(request, S3Error.SLOW_DOWN.failure());
        } else {
            handle(request, permit, exchange -> exchange.run(shared.dispatcher()));
        }
    }

    private Optional<Peer> reportedClient(HttpServerRequest request) {
        String value = request.getHeader(ReportedClients.HEADER);
        return value == null
                ? Optional.empty()
                : shared.consoles().verify(value, request.getHeader("Authorization"));
    }

    private void onInvalid(HttpServerRequest request) {
        Throwable cause = request.decoderResult().cause();
        boolean tooLong =
                cause instanceof TooLongHttpHeaderException
                        || cause instanceof TooLongHttpLineException;
        reject(
                request,
                tooLong
                        ? S3Error.REQUEST_HEADER_SECTION_TOO_LARGE
                                .failure()
                                .with("MaxSizeAllowed", shared.config().headerBytesMax())
                        : S3Error.BAD_REQUEST.failure());
    }

    private void reject(HttpServerRequest request, S3Exception error) {
        handle(request, shared.admission().unlimitedPermit(), exchange -> exchange.reject(error));
    }

    /**
     * Runs the handler on a virtual thread. Rejections need one too, because draining the body
     * blocks.
     */
    private void handle(
            HttpServerRequest request,
            AdmissionControl.Permit permit,
            Consumer<HttpExchange> handler) {
        HttpConnection connection = request.connection();
        onStarted(connection);
        VertxRequestBody body = new VertxRequestBody(request, context, shared.config(), permit);
        HttpExchange exchange =
                new HttpExchange(
                        request,
                        reportedClient(request)
                                .orElseGet(() -> Peers.of(request, shared.proxies())),
                        body,
                        shared.config(),
                        permit,
                        shared.ids(),
                        shared.listener());
        Thread.ofVirtual()
                .name("s3-request")
                .start(() -> {
                    try (permit) {
                        handler.accept(exchange);
                        int idleMs = exchange.idleTimeoutMs();
                        context.runOnContext(_ -> onHandled(connection, idleMs));
                    } catch (RejectedExecutionException e) {
                        LOG.debug("the gateway stopped during a request", e);
                    }
                });
    }

    private void onStarted(HttpConnection connection) {
        ConnectionGuard guard = guards.get(connection);
        if (guard != null) {
            guard.begin();
        }
    }

    private void onHandled(HttpConnection connection, int idleTimeoutMs) {
        ConnectionGuard guard = guards.get(connection);
        if (guard != null) {
            guard.end(idleTimeoutMs);
        }
    }
}
