package io.cyxcloud.placement.protocol;

import io.cyxcloud.events.tls.Pem;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS configuration of a query client or server, reloaded when its files change. New
 * certificates apply to new connections. A revoked peer's next query is rejected, even on an
 * existing connection. If the new files are unusable, the current configuration stays and the
 * reload is retried. Thread-safe.
 */
public final class QueryTls {
    private static final Logger LOG = LoggerFactory.getLogger(QueryTls.class);
    private static final long CHECK_PERIOD_MS = 500;
    private static final Set<String> VERSIONS = Set.of("TLSv1.3");

    private final Vertx vertx;
    private final TlsFiles files;
    private volatile TlsSnapshot snapshot;

    /**
     * Loads the TLS files.
     *
     * @throws UncheckedIOException if the files are unusable
     */
    public QueryTls(Vertx vertx, TlsFiles files) {
        this.vertx = vertx;
        this.files = files;
        try {
            this.snapshot = TlsSnapshot.read(files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns BoringSSL where available, because the JDK engine reinitializes its cipher for every
     * record.
     */
    public static SSLEngineOptions engine() {
        return OpenSSLEngineOptions.isAvailable()
                ? new OpenSSLEngineOptions()
                : new JdkSSLEngineOptions();
    }

    /** Returns server options that require a client certificate. */
    public ServerSSLOptions server() {
        return with(new ServerSSLOptions().setClientAuth(ClientAuth.REQUIRED));
    }

    /**
     * Returns client options. The role in the server's certificate replaces host name verification.
     */
    public ClientSSLOptions client() {
        return with(new ClientSSLOptions().setHostnameVerificationAlgorithm(""));
    }

    private <T extends SSLOptions> T with(T options) {
        // Values, because Vert.x caches a client's TLS context for as long as its options are
        // equal.
        TlsSnapshot now = snapshot;
        options.setUseAlpn(true)
                .setEnabledSecureTransportProtocols(VERSIONS)
                .setKeyCertOptions(
                        new PemKeyCertOptions()
                                .setCertValue(pem(List.of(now.chain())))
                                .setKeyValue(Buffer.buffer(Pem.of(now.key()))))
                .setTrustOptions(new PemTrustOptions().addCertValue(pem(now.authorities())));
        return options;
    }

    private static Buffer pem(List<X509Certificate> certificates) {
        return Buffer.buffer(Pem.of(certificates));
    }

    /**
     * Watches the files until the Vert.x instance closes or the timer is cancelled.
     *
     * @param reload reloads the files; called once they have changed and are consistent with each
     *     other
     * @return the id of the timer
     */
    public long watchFiles(Supplier<Future<Boolean>> reload) {
        return vertx.setPeriodic(
                CHECK_PERIOD_MS,
                _ -> {
                    try {
                        if (!snapshot.isCurrent()) {
                            TlsSnapshot previous = snapshot;
                            snapshot = previous.reload();
                            reload.get()
                                    .onSuccess(_ ->
                                            LOG.info(
                                                    "reloaded the TLS files of {}",
                                                    files.certificate()))
                                    .onFailure(cause -> {
                                        snapshot = previous;
                                        logUnusable(cause);
                                    });
                        }
                    } catch (IOException e) {
                        logUnusable(e);
                    }
                });
    }

    private void logUnusable(Throwable cause) {
        LOG.warn("TLS files changed and cannot be used: {}", cause.getMessage());
    }

    /** Returns whether the peer's certificate is currently revoked. */
    public boolean isRevoked(HttpConnection connection) {
        try {
            List<Certificate> chain = connection.peerCertificates();
            // A connection that has just closed has no chain, and must not pass for a trusted one.
            return chain == null
                    || (chain.getFirst() instanceof X509Certificate certificate
                            && snapshot.isRevoked(certificate));
        } catch (SSLPeerUnverifiedException e) {
            return false; // A peer without a certificate has no identity to revoke.
        }
    }
}
