package io.cyxcloud.s3.http;

import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.cyxcloud.s3.request.RequestListener;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gateway's HTTP server. Thread-safe. */
public final class S3Server implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(S3Server.class);

    private final Vertx vertx;
    private final GatewayConfig config;
    private final AdmissionControl admission;
    private final AtomicInteger connections;
    private final List<ListenerVerticle> listeners;

    private S3Server(
            Vertx vertx,
            GatewayConfig config,
            AdmissionControl admission,
            AtomicInteger connections,
            List<ListenerVerticle> listeners) {
        this.vertx = vertx;
        this.config = config;
        this.admission = admission;
        this.connections = connections;
        this.listeners = listeners;
    }

    /**
     * Starts the server and returns once the port is bound.
     *
     * @throws UncheckedIOException if the port cannot be bound or the TLS files are unusable
     */
    public static S3Server start(
            GatewayConfig config,
            S3Dispatcher dispatcher,
            Probes probes,
            RequestListener listener) {
        String host = config.host();
        int port = config.port();
        GatewayConfig.Tls tls = config.tls();
        int eventLoops = config.eventLoops();
        Vertx vertx =
                Vertx.vertx(
                        new VertxOptions()
                                .setEventLoopPoolSize(eventLoops)
                                .setPreferNativeTransport(true));
        AdmissionControl admission = new AdmissionControl(config.requestsInFlightMax());
        AtomicInteger connections = new AtomicInteger();
        ListenerVerticle.Shared shared =
                new ListenerVerticle.Shared(
                        dispatcher,
                        new ProbeHandler(probes, config.addressing(), tls != null),
                        config.proxies(),
                        new ReportedClients(config.root().secretKey()),
                        config,
                        new ResponseIds(),
                        admission,
                        connections,
                        new AtomicInteger(eventLoops),
                        listener);
        List<ListenerVerticle> listeners = new CopyOnWriteArrayList<>();
        SocketAddress address =
                port == 0
                        ? SocketAddress.sharedRandomPort(1, host) // all event loops share one port
                        : SocketAddress.inetSocketAddress(port, host);
        S3Server server = new S3Server(vertx, config, admission, connections, listeners);
        EndpointTls endpoint = tls == null ? null : server.tls(tls);
        try {
            vertx.deployVerticle(
                            () -> {
                                ListenerVerticle verticle =
                                        new ListenerVerticle(address, shared, endpoint);
                                listeners.add(verticle);
                                return verticle;
                            },
                            new DeploymentOptions().setInstances(eventLoops))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get();
        } catch (ExecutionException e) {
            server.close();
            Throwable cause = e.getCause() != null ? e.getCause() : e;
            throw new UncheckedIOException(
                    new IOException(
                            "cannot listen on %s:%d: %s".formatted(host, port, cause.getMessage()),
                            cause));
        } catch (InterruptedException e) {
            server.close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting", e);
        }
        if (endpoint != null) {
            endpoint.watch(renewed -> listeners.forEach(l -> l.renew(renewed)));
        }
        LOG.info("S3 on {}://{}:{}", tls == null ? "http" : "https", host, server.port());
        return server;
    }

    private EndpointTls tls(GatewayConfig.Tls files) {
        try {
            return new EndpointTls(vertx, files, true);
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(
                    "cannot set up TLS for the S3 endpoint: " + e.getMessage(), e);
        }
    }

    public int port() {
        return listeners.getFirst().port();
    }

    public int requestsInFlightMax() {
        return config.requestsInFlightMax();
    }

    public int requestsQueued() {
        return admission.queued();
    }

    public int requestsInFlight() {
        return admission.inFlight();
    }

    /** Returns the number of open connections, including idle ones. */
    public int connections() {
        return connections.get();
    }

    @Override
    public void close() {
        try {
            // waits up to the shutdown timeout for responses in flight
            vertx.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(config.shutdownTimeoutMs() + 5_000L, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the S3 server did not stop cleanly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
