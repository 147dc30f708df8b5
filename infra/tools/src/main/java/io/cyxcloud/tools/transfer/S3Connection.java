package io.cyxcloud.tools.transfer;

import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/**
 * The settings with which a client reaches an endpoint.
 *
 * @param trust the authorities to trust in place of the system's, or null
 */
public record S3Connection(
        URI endpoint,
        String region,
        AwsCredentialsProvider credentials,
        @Nullable TrustManagerFactory trust) {
    /** Returns a TLS context that trusts the selected authorities. */
    public SSLContext sslContext() {
        try {
            if (trust == null) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide TLS", e);
        }
    }

    /** Reads a PEM file of authorities. Throws {@link OperatorException} if it has none. */
    public static TrustManagerFactory readAuthorities(Path bundle) {
        try (InputStream in = Files.newInputStream(bundle)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            if (store.size() == 0) {
                throw new OperatorException("the CA bundle " + bundle + " contains no certificate");
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return trust;
        } catch (IOException | GeneralSecurityException e) {
            throw new OperatorException(
                    "cannot read the CA bundle %s as PEM certificates (%s)".formatted(bundle, e),
                    e);
        }
    }
}
