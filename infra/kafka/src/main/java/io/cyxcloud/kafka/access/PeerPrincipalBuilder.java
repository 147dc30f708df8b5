package io.cyxcloud.kafka.access;

import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.shardstore.protocol.PeerCredentials;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerTls;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.jspecify.annotations.Nullable;

/**
 * Derives a connection's principal from the {@code cyx://ROLE/NAME} in its certificate. The broker
 * creates one instance per connection and calls {@link #build} for each request. It closes the
 * connection if that call throws, so a revocation also ends existing connections. Thread-safe.
 */
public final class PeerPrincipalBuilder implements KafkaPrincipalBuilder, Configurable {
    private record Peer(SSLSession session, X509Certificate certificate, PeerPrincipal principal) {}

    /** Static, because Kafka creates the instances. */
    private static final Set<PeerIdentity> EXCLUSIVE = ConcurrentHashMap.newKeySet();

    private volatile @Nullable PeerCredentials credentials;
    private volatile @Nullable Peer known;

    /** Makes all brokers of this process refuse every other peer, until {@link #admitAll}. */
    public static void admitOnly(PeerIdentity peer) {
        EXCLUSIVE.add(peer);
    }

    public static void admitAll() {
        EXCLUSIVE.clear();
    }

    @Override
    public void configure(Map<String, ?> properties) {
        credentials = ClusterTls.server(properties);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        PeerCredentials trust = credentials;
        if (trust == null || !(context instanceof SslAuthenticationContext tls)) {
            throw new SslAuthenticationException("the connection does not use the cluster's TLS");
        }
        Peer peer = known;
        if (peer == null || !peer.session().equals(tls.session())) {
            X509Certificate certificate = PeerTls.certificate(tls.session());
            PeerPrincipal principal = new PeerPrincipal(PeerIdentity.of(certificate));
            peer = new Peer(tls.session(), certificate, principal);
            known = peer;
        }
        if (trust.isRevoked(peer.certificate())) {
            throw new SslAuthenticationException(
                    "the certificate of " + peer.principal().identity() + " is revoked");
        }
        if (!EXCLUSIVE.contains(peer.principal().identity()) && !EXCLUSIVE.isEmpty()) {
            throw new SslAuthenticationException("the log is being resumed");
        }
        return peer.principal();
    }

    /** Encodes the principal of a request that a broker forwards to the controller. */
    @Override
    public byte[] serialize(KafkaPrincipal principal) {
        return principal.getName().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public KafkaPrincipal deserialize(byte[] name) {
        try {
            return new PeerPrincipal(PeerIdentity.parse(new String(name, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new SerializationException(e.getMessage(), e);
        }
    }
}
