package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.tls.TlsSnapshot;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts certificates that the cluster CA has issued and not revoked, according to one snapshot of
 * the TLS files. Immutable.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    private final X509TrustManager chains;
    private final TlsSnapshot files;
    private final Consumer<PeerRejection> rejections;
    private final @Nullable PeerRole requiredRole;

    private PeerTrust(
            X509TrustManager chains,
            TlsSnapshot files,
            Consumer<PeerRejection> rejections,
            @Nullable PeerRole requiredRole) {
        this.chains = chains;
        this.files = files;
        this.rejections = rejections;
        this.requiredRole = requiredRole;
    }

    /**
     * Creates a trust manager for the CA in the snapshot.
     *
     * @param rejections receives the reason for each rejected certificate
     */
    static PeerTrust of(TlsSnapshot files, Consumer<PeerRejection> rejections) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : files.authorities()) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            for (TrustManager each : factory.getTrustManagers()) {
                if (each instanceof X509TrustManager chains) {
                    return new PeerTrust(chains, files, rejections, null);
                }
            }
            throw new IOException("no X.509 trust manager");
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "cannot load the CA certificate as a trust anchor: " + e.getMessage(), e);
        }
    }

    /** Returns a trust manager that also rejects every peer with another role. */
    PeerTrust only(PeerRole role) {
        return new PeerTrust(chains, files, rejections, role);
    }

    private void checkRole(X509Certificate certificate) throws CertificateException {
        if (requiredRole == null) {
            return;
        }
        try {
            PeerIdentity peer = PeerIdentity.of(certificate);
            if (peer.role() != requiredRole) {
                throw new CertificateException(peer + " is not a " + requiredRole.text());
            }
        } catch (ShardException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    private void check(X509Certificate[] chain, boolean client, String type)
            throws CertificateException {
        try {
            if (client) {
                chains.checkClientTrusted(chain, type);
            } else {
                chains.checkServerTrusted(chain, type);
            }
            if (files.isRevoked(chain[0])) {
                throw new PeerRejection.RevokedException(
                        "certificate %x of %s is revoked"
                                .formatted(
                                        chain[0].getSerialNumber(),
                                        chain[0].getSubjectX500Principal()));
            }
            checkRole(chain[0]);
        } catch (CertificateException e) {
            rejections.accept(PeerRejection.of(e));
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, true, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, false, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain, true, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain, false, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, true, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, false, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return files.authorities().toArray(X509Certificate[]::new);
    }
}
