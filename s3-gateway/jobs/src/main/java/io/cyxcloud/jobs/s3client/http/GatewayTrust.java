package io.cyxcloud.jobs.s3client.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a TLS server is a gateway. A gateway's certificate rarely names the address at
 * which the console, a job or a local command reaches it, so the certificate in {@code
 * gateway.tlsCertificate} is trusted at any address. Any other must be valid for the host name, and
 * come from a trusted authority. Thread-safe.
 */
public final class GatewayTrust extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayTrust.class);

    /** A gateway serves the previous certificate until it has loaded a renewed one. */
    private static final int PINNED_MAX = 2;

    private final @Nullable Path file;
    private final X509ExtendedTrustManager standard;
    private final Deque<Certificate> pinned = new ArrayDeque<>();

    /**
     * Reads the gateway's certificate.
     *
     * @param authorities verifies other certificates; null for the JVM's trust store
     */
    public GatewayTrust(@Nullable Path file, @Nullable X509ExtendedTrustManager authorities) {
        this.file = file;
        this.standard = authorities == null ? ofStore(null) : authorities;
        reload();
    }

    /** Returns the standard verification with a trust store, or with the JVM's if it is null. */
    public static X509ExtendedTrustManager ofStore(@Nullable KeyStore store) {
        try {
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot load the trust store", e);
        }
    }

    private synchronized void reload() {
        if (file == null) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            Certificate current = CertificateFactory.getInstance("X.509").generateCertificate(in);
            if (!pinned.contains(current)) {
                pinned.addLast(current);
            }
            if (pinned.size() > PINNED_MAX) {
                pinned.removeFirst();
            }
        } catch (IOException | CertificateException e) {
            LOG.warn("cannot read the gateway's certificate {}: {}", file, e.toString());
        }
    }

    private synchronized boolean isPinned(X509Certificate certificate) {
        if (!pinned.contains(certificate)) {
            reload();
        }
        return pinned.contains(certificate);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        if (!isPinned(chain[0])) {
            standard.checkServerTrusted(chain, type, engine);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return standard.getAcceptedIssuers();
    }

    private static CertificateException unsupported() {
        return new CertificateException("only the server of an SSLEngine can be verified");
    }
}
