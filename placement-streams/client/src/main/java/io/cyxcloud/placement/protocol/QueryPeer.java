package io.cyxcloud.placement.protocol;

import io.vertx.core.http.HttpConnection;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The identity of a connection's peer, taken from the URI SAN {@code cyx://ROLE/NAME}. */
public record QueryPeer(String role, String name) {
    private static final int SAN_URI = 6;

    /** Returns the identity in the peer's verified certificate, or empty if there is none. */
    public static Optional<QueryPeer> of(HttpConnection connection) {
        try {
            // A connection that has just closed has no chain.
            var chain = connection.isSsl() ? connection.peerCertificates() : null;
            if (chain == null || !(chain.getFirst() instanceof X509Certificate certificate)) {
                return Optional.empty();
            }
            return of(certificate);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    static Optional<QueryPeer> of(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names == null) {
                return Optional.empty();
            }
            for (List<?> name : names) {
                if (name.get(0).equals(SAN_URI)) {
                    URI uri = URI.create(name.get(1).toString());
                    if ("cyx".equals(uri.getScheme()) && uri.getHost() != null) {
                        return Optional.of(
                                new QueryPeer(uri.getHost(), uri.getPath().substring(1)));
                    }
                }
            }
            return Optional.empty();
        } catch (CertificateParsingException
                | IllegalArgumentException
                | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
