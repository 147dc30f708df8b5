package io.cyxcloud.events.tls;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** The text form of certificates and keys (RFC 7468). Thread-safe. */
public final class Pem {
    private static final int LINE_CHARS = 64;

    private Pem() {}

    public static String of(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                text.append(of("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (CertificateException e) {
            throw new IllegalStateException(e);
        }
        return text.toString();
    }

    public static String of(PrivateKey key) {
        return of("PRIVATE KEY", key.getEncoded());
    }

    public static String of(String kind, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(kind, body, kind);
    }

    /** Splits a text into its certificates or keys. */
    public static List<String> blocks(String text) {
        return List.of(text.strip().concat("\n").split("(?=-----BEGIN )"));
    }

    /** Parses a text's first certificate. Throws IllegalArgumentException if it has none. */
    public static X509Certificate certificate(String text) {
        var in = new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (CertificateException e) {
            throw new IllegalArgumentException("expected a certificate: " + e.getMessage(), e);
        }
    }
}
