package io.cyxcloud.shardstore.protocol;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** The reason that a peer was rejected. */
public enum PeerRejection {
    /** The peer presented no certificate. */
    NO_CERTIFICATE,
    /** The certificate has expired or is not yet valid. */
    EXPIRED,
    /** The CA has revoked the certificate. */
    REVOKED,
    /** The certificate is invalid or was issued by another CA. */
    UNTRUSTED,
    /** The certificate has no valid cluster identity. */
    NAMELESS,
    /**
     * The handshake failed for another reason, such as a wrong protocol, a timeout or rejection by
     * the peer.
     */
    HANDSHAKE;

    /** Signals a revoked certificate. */
    static final class RevokedException extends java.security.cert.CertificateException {
        private static final long serialVersionUID = 1;

        RevokedException(String message) {
            super(message);
        }
    }

    /** Classifies a handshake failure. */
    public static PeerRejection of(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RevokedException) {
                return REVOKED;
            }
            if (cause instanceof CertificateExpiredException
                    || cause instanceof CertificateNotYetValidException) {
                return EXPIRED;
            }
            if (cause instanceof java.security.cert.CertificateException
                    || cause instanceof java.security.cert.CertPathValidatorException) {
                return cause.getCause() == null ? UNTRUSTED : or(of(cause.getCause()), UNTRUSTED);
            }
            if (cause instanceof ShardException) {
                return NAMELESS;
            }
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof SSLPeerUnverifiedException
                    || message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
                return NO_CERTIFICATE;
            }
        }
        return HANDSHAKE;
    }

    private static PeerRejection or(PeerRejection found, PeerRejection otherwise) {
        return found == HANDSHAKE ? otherwise : found;
    }
}
