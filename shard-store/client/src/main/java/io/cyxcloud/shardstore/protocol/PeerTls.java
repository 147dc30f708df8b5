package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Mutual TLS 1.3 between processes, with certificates from the cluster CA. Host names are not
 * verified. Each end instead checks the other's {@link PeerIdentity} after the handshake. Uses
 * BoringSSL if its native library is available and the JDK otherwise.
 *
 * <p>A certificate with an extended key usage needs both serverAuth and clientAuth, because disks
 * are also clients of other disks. Keys are PKCS#8 PEM.
 */
public final class PeerTls {
    private static final String VERSION = "TLSv1.3";

    private PeerTls() {}

    /** Returns a server context. Throws IOException if a file is unreadable or not PEM. */
    public static SslContext server(TlsFiles files) throws IOException {
        TlsSnapshot read = TlsSnapshot.read(files);
        return server(read, PeerTrust.of(read, _ -> {}));
    }

    /** Returns a client context. Throws IOException if a file is unreadable or not PEM. */
    public static SslContext client(TlsFiles files) throws IOException {
        TlsSnapshot read = TlsSnapshot.read(files);
        return client(read, PeerTrust.of(read, _ -> {}));
    }

    static SslContext server(TlsSnapshot files, PeerTrust trust) throws IOException {
        return build(
                SslContextBuilder.forServer(files.key(), files.chain())
                        .clientAuth(ClientAuth.REQUIRE),
                trust);
    }

    static SslContext client(TlsSnapshot files, PeerTrust trust) throws IOException {
        return build(
                SslContextBuilder.forClient()
                        .keyManager(files.key(), files.chain())
                        // The peer identity check replaces host name verification.
                        .endpointIdentificationAlgorithm(null),
                trust);
    }

    private static SslContext build(SslContextBuilder builder, PeerTrust trust) throws IOException {
        SslContext context =
                builder.trustManager(trust)
                        .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                        .protocols(VERSION)
                        .build();
        // Connections are few and long-lived, so disable resumption and verify the certificate
        // every time.
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            sessions.setSessionCacheEnabled(false);
        }
        return context;
    }

    /**
     * Returns the peer's certificate. Throws {@link ShardException} (REJECTED) if there is none.
     */
    public static X509Certificate certificate(SSLSession session) {
        try {
            if (session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
                return certificate;
            }
            throw new ShardException(ShardFailure.REJECTED, "peer certificate is not X.509");
        } catch (SSLPeerUnverifiedException e) {
            throw new ShardException(ShardFailure.REJECTED, "peer has no certificate", e);
        }
    }

    /**
     * Returns the peer's identity after a handshake. Throws {@link ShardException} (REJECTED) if it
     * has none.
     */
    public static PeerIdentity peer(SSLSession session) {
        return PeerIdentity.of(certificate(session));
    }

    /** Returns the identity in this process's own certificate. */
    public static PeerIdentity self(TlsFiles files) throws IOException {
        return PeerIdentity.of(certificate(files));
    }

    static X509Certificate certificate(TlsFiles files) throws IOException {
        try (InputStream in = GuardedFiles.open(files.certificate())) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (GeneralSecurityException e) {
            throw new IOException(files.certificate() + ": " + e.getMessage(), e);
        }
    }
}
