package io.cyxcloud.s3.http;

import io.cyxcloud.s3.config.GatewayConfig;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides TLS 1.2 and 1.3 for an endpoint and reloads the certificate when its files change.
 * Existing connections are unaffected. An unusable replacement is logged once, and the current
 * certificate stays in use. Polled by one thread at a time.
 */
public final class EndpointTls {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointTls.class);
    private static final Set<String> PROTOCOLS = Set.of("TLSv1.2", "TLSv1.3");
    private static final List<String> APPLICATION_PROTOCOLS = List.of("h2", "http/1.1");
    private static final long POLL_MS = 2_000;

    private final Vertx vertx;
    private final GatewayConfig.Tls files;
    private final boolean http2;
    private volatile EndpointCertificate current;
    private String lastLoggedError = "";

    /**
     * Loads the certificate.
     *
     * @throws IOException see {@link EndpointCertificate#read}
     */
    public EndpointTls(Vertx vertx, GatewayConfig.Tls files, boolean http2) throws IOException {
        this.http2 = http2;
        this.vertx = vertx;
        this.files = files;
        this.current = EndpointCertificate.read(vertx, files);
    }

    /** Enables TLS in the options of a server that has not started yet. */
    public void addTo(HttpServerOptions options) {
        options.setSsl(true)
                .setUseAlpn(http2)
                .setIdleTimeout(ServerLimits.SILENCE_SECONDS_MAX)
                .setEnabledSecureTransportProtocols(PROTOCOLS)
                .setKeyCertOptions(current.options());
        if (OpenSSLEngineOptions.isAvailable()) {
            options.setSslEngineOptions(new OpenSSLEngineOptions());
        }
    }

    /** Passes each renewed certificate to the servers, until Vert.x is closed. */
    public void watch(Consumer<ServerSSLOptions> servers) {
        AtomicBoolean polling = new AtomicBoolean();
        var _ =
                vertx.setPeriodic(
                        POLL_MS,
                        _ -> {
                            // skip this poll if the previous one hangs in the file system
                            if (polling.compareAndSet(false, true)) {
                                try {
                                    var _ =
                                            vertx.executeBlocking(
                                                            () -> {
                                                                poll(servers);
                                                                return null;
                                                            })
                                                    .onComplete(_ -> polling.set(false));
                                } catch (RejectedExecutionException _) {
                                    // Vert.x closes its workers before its timers.
                                }
                            }
                        });
    }

    /** Reloads the certificate if its files have changed. Blocks on file I/O. */
    void poll(Consumer<ServerSSLOptions> servers) {
        if (!current.differs(files)) {
            return;
        }
        try {
            current = EndpointCertificate.read(vertx, files);
        } catch (IOException e) {
            if (!lastLoggedError.equals(e.getMessage())) {
                lastLoggedError = String.valueOf(e.getMessage());
                LOG.error(
                        "cannot reload the TLS certificate, keeping the current one: {}",
                        lastLoggedError);
            }
            return;
        }
        lastLoggedError = "";
        KeyCertOptions renewed = current.options();
        ServerSSLOptions options = new ServerSSLOptions();
        options.setEnabledSecureTransportProtocols(PROTOCOLS);
        options.setKeyCertOptions(renewed);
        options.setUseAlpn(http2);
        options.setApplicationLayerProtocols(APPLICATION_PROTOCOLS);
        servers.accept(options);
        LOG.info("reloaded the TLS certificate from {}", files.certificate());
    }
}
