package io.cyxcloud.console.http;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.http.EndpointTls;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP server: one event loop, plus a virtual thread per blocking query. Thread-safe.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final int START_SECONDS_MAX = 30;
    private static final int STOP_SECONDS_MAX = 5;

    private final Vertx vertx;
    private final AtomicInteger connections = new AtomicInteger();
    private final int port;

    private ConsoleServer(
            Vertx vertx,
            String host,
            int port,
            GatewayConfig.@Nullable Tls tls,
            ConsoleRequests requests)
            throws InterruptedException {
        this.vertx = vertx;
        HttpServerOptions options =
                new HttpServerOptions()
                        .setHost(host)
                        .setPort(port)
                        .setCompressionSupported(false)
                        .setHttp2ClearTextEnabled(false)
                        .setMaxInitialLineLength(ConsoleLimits.HEADER_BYTES_MAX)
                        .setMaxHeaderSize(ConsoleLimits.HEADER_BYTES_MAX);
        EndpointTls certificate = tls == null ? null : load(tls);
        if (certificate != null) {
            certificate.addTo(options);
        }
        HttpServer server =
                vertx.createHttpServer(options.setIdleTimeout(ConsoleLimits.IDLE_SECONDS_MAX))
                        .connectionHandler(this::limitConnections)
                        .requestHandler(requests);
        try {
            this.port =
                    server.listen()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get(START_SECONDS_MAX, TimeUnit.SECONDS)
                            .actualPort();
        } catch (ExecutionException | TimeoutException e) {
            close();
            Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
            throw new UncheckedIOException(
                    new IOException("cannot listen on %s:%d: %s".formatted(host, port, cause), e));
        }
        if (certificate != null) {
            certificate.watch(renewed -> {
                var _ =
                        server.updateSSLOptions(renewed)
                                .onFailure(e ->
                                        LOG.error("failed to apply the new TLS certificate", e));
            });
        }
    }

    private EndpointTls load(GatewayConfig.Tls files) {
        try {
            return new EndpointTls(vertx, files, false);
        } catch (IOException e) {
            close();
            throw new OperatorException("cannot set up TLS for the console: " + e.getMessage(), e);
        }
    }

    /**
     * Starts the server and returns once the port is bound.
     *
     * @param port 0 selects a free port
     * @param tls the certificate, which is reloaded when its files change; null for plain HTTP
     * @throws UncheckedIOException if the port cannot be bound
     */
    public static ConsoleServer start(
            String host,
            int port,
            GatewayConfig.@Nullable Tls tls,
            Authenticator authenticator,
            AdminService admin,
            List<ConsoleExtension> extensions)
            throws InterruptedException {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1));
        ConsoleRequests requests = new ConsoleRequests(vertx, authenticator, admin, extensions);
        ConsoleServer server = new ConsoleServer(vertx, host, port, tls, requests);
        LOG.info("console on {}:{}", host, server.port());
        return server;
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        try {
            vertx.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the console did not stop cleanly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void limitConnections(HttpConnection connection) {
        if (connections.incrementAndGet() > ConsoleLimits.CONNECTIONS_MAX) {
            connections.decrementAndGet();
            var _ = connection.close();
            return;
        }
        connection.closeHandler(_ -> connections.decrementAndGet());
    }
}
