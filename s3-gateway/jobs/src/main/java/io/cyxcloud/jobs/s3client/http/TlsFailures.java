package io.cyxcloud.jobs.s3client.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClosedException;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Explains failed TLS handshakes, whose outermost exception rarely names the reason. */
public final class TlsFailures {
    private TlsFailures() {}

    /** Returns the reason and the remedy, or empty if this is another kind of failure. */
    public static Optional<String> explain(Throwable failure) {
        String reason = null;
        // Deeper causes are more specific.
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            reason =
                    switch (cause) {
                        case CertificateExpiredException _, CertificateNotYetValidException _ ->
                                "the server's certificate is not valid now (%s). Renew it, or correct the clock"
                                        .formatted(text);
                        case CertificateException _
                                when text.matches("No (subject alternative|name matching).*") ->
                                "the server's certificate is for another host (%s). Use a name from the certificate in the endpoint, or --data on the server's machine"
                                        .formatted(text);
                        case CertificateException _ ->
                                "the server's certificate is not from a trusted authority. Give the authority's PEM file with --ca-bundle (for another store, --source-ca-bundle or --target-ca-bundle). With --tls-self-signed, it is cluster/endpoint/ca.crt on each disk";
                        case SSLException _
                                when text.matches(
                                        "(?s).*(not an SSL/TLS record|plaintext connection).*") ->
                                "the server does not use TLS on this port. Use http:// in the endpoint";
                        case SSLHandshakeException _ -> text;
                        default -> reason;
                    };
        }
        return Optional.ofNullable(reason).map("the TLS handshake failed: "::concat);
    }

    /** Returns text to append to an error, because a TLS port drops plain HTTP without a reply. */
    public static String adviceIfClosed(URI endpoint) {
        return endpoint.getScheme().equals("http") ? ". If the server uses TLS, use https://" : "";
    }

    static <T> Future<T> withAdvice(Throwable failure, URI endpoint) {
        return Future.failedFuture(
                failure instanceof HttpClosedException
                        ? new IOException(failure.getMessage() + adviceIfClosed(endpoint), failure)
                        : failure);
    }
}
