package io.cyxcloud.machine.peer;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 for the peer API. Both ends need an unrevoked operator certificate from the cluster's CA;
 * a machine's is named after it. A joining machine has none, and recognizes the CA by its
 * fingerprint. Each connection has its own context, so no session is resumed. Thread-safe.
 */
final class PeerSockets {
    private static final Pattern MACHINE = Pattern.compile("m([1-9]\\d{0,5})");
    private static final String VERSION = "TLSv1.3";

    /** The peer's certificate is from another CA. */
    static final class ForeignClusterException extends CertificateException {
        private static final long serialVersionUID = 1L;

        ForeignClusterException() {
            super("the peer belongs to another cluster");
        }
    }

    private final @Nullable TlsFiles files;
    private final Predicate<String> isPinned;
    private final Supplier<PeerSecret> secret;
    private @Nullable TlsSnapshot loaded;

    private PeerSockets(
            @Nullable TlsFiles files, Predicate<String> isPinned, Supplier<PeerSecret> secret) {
        this.secret = secret;
        this.files = files;
        this.isPinned = isPinned;
    }

    /** Uses a certificate. Its files are read at the first connection and after each change. */
    static PeerSockets of(TlsFiles files, Supplier<PeerSecret> secret) {
        return new PeerSockets(files, _ -> false, secret);
    }

    /** Connects without a certificate, to servers whose CA has this SHA-256. */
    static PeerSockets pinned(String fingerprint, PeerSecret secret) {
        return new PeerSockets(null, fingerprint::equals, () -> secret);
    }

    /** Connects to a server of any cluster. Send it no secret, and authenticate its response. */
    static PeerSockets unverified() {
        return new PeerSockets(null, _ -> true, () -> PeerSecret.NONE);
    }

    PeerSecret secret() {
        return secret.get();
    }

    static PeerIdentity identityOf(int machine) {
        return new PeerIdentity(PeerRole.OPERATOR, "m" + machine);
    }

    /** Returns the number of the machine with this identity, or 0 if it is a person's. */
    static int machineOf(PeerIdentity identity) {
        Matcher name = MACHINE.matcher(identity.name());
        return name.matches() ? Integer.parseInt(name.group(1)) : 0;
    }

    /** Returns the other end's identity, or empty if it has sent no certificate. */
    static Optional<PeerIdentity> peerOf(SSLSocket socket) {
        return certificateOf(socket).map(PeerIdentity::of);
    }

    static Optional<X509Certificate> certificateOf(SSLSocket socket) {
        try {
            return Optional.of((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    boolean isOwn(X509Certificate certificate) throws IOException {
        TlsSnapshot own = snapshot();
        return own != null && own.certificate().equals(certificate);
    }

    /** Throws {@link IOException} if the other end's CA has been retired since the handshake. */
    void requireTrusted(SSLSocket socket) throws IOException {
        TlsSnapshot own = snapshot();
        if (own != null && certificateOf(socket).filter(own::isForeign).isPresent()) {
            throw new IOException("the peer's CA has been retired");
        }
    }

    /** Completes the handshake on a connected socket, which the caller must close. */
    SSLSocket secure(Socket socket, boolean isClient) throws IOException {
        TlsSnapshot own = snapshot();
        try {
            SSLContext context = SSLContext.getInstance(VERSION);
            context.init(
                    own == null ? new KeyManager[0] : new KeyManager[] {new OwnKey(own)},
                    new TrustManager[] {new Trust(own, isPinned)},
                    null);
            SSLSocket tls =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(
                                            socket,
                                            OwnAddress.text(socket.getInetAddress()),
                                            socket.getPort(),
                                            true);
            tls.setUseClientMode(isClient);
            tls.setWantClientAuth(true);
            tls.setEnabledProtocols(new String[] {VERSION});
            tls.startHandshake();
            return tls;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS", e);
        }
    }

    private synchronized @Nullable TlsSnapshot snapshot() throws IOException {
        if (files != null && (loaded == null || !loaded.isCurrent())) {
            try {
                loaded = loaded == null ? TlsSnapshot.read(files) : loaded.reload();
            } catch (IOException e) {
                if (loaded == null) { // otherwise a renewal is in progress
                    throw e;
                }
            }
        }
        return loaded;
    }

    /** The CA signs every certificate directly, so a chain needs no path building. */
    private record Trust(@Nullable TlsSnapshot own, Predicate<String> isPinned)
            implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            X509Certificate authority = chain[chain.length - 1];
            if (own != null
                    ? own.isForeign(chain[0])
                    : !isPinned.test(JoinToken.fingerprint(authority))
                            || !TlsSnapshot.isIssuedBy(chain[0], authority)) {
                throw new ForeignClusterException();
            }
            chain[0].checkValidity();
            try {
                PeerIdentity peer = PeerIdentity.of(chain[0]);
                // A removed machine may connect, to learn of its removal. PeerServer refuses it.
                if (peer.role() != PeerRole.OPERATOR
                        || (own != null && own.isOnRevocationList(chain[0]))) {
                    throw new CertificateException(peer + " is revoked or not an operator");
                }
            } catch (ShardException e) {
                throw new CertificateException(e.getMessage(), e);
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Presents the CA certificate too, because a joining machine has only its fingerprint. */
    private record OwnKey(TlsSnapshot own) implements X509KeyManager {
        private static final String ALIAS = "own";

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {own.certificate(), own.authorities().getFirst()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.key();
        }
    }
}
