package io.cyxcloud.tools.transfer;

import io.cyxcloud.jobs.s3client.http.GatewayTrust;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.machine.peer.OwnAddress;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.auth.core.RequestSigner;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.utils.ProxyConfigProvider;

/**
 * The settings with which a client reaches an endpoint.
 *
 * @param trust the authorities to trust in place of the system's, or null
 */
public record S3Connection(
        URI endpoint,
        String region,
        AwsCredentialsProvider credentials,
        @Nullable X509ExtendedTrustManager trust) {
    /** Returns a copy that also accepts exactly the certificate in a file, at any address. */
    public S3Connection pinning(Path certificate) {
        return new S3Connection(
                endpoint, region, credentials, new GatewayTrust(certificate, trust));
    }

    /** Returns a signer with the current credentials. */
    public RequestSigner signer(String service) {
        AwsCredentials key = credentials.resolveCredentials();
        return new RequestSigner(
                key.accessKeyId(),
                key.secretAccessKey(),
                key instanceof AwsSessionCredentials session ? session.sessionToken() : null,
                region,
                service);
    }

    /**
     * Opens a client whose requests fail after a time without traffic. The caller must close it.
     */
    public RawS3Client open(Duration silenceMax) {
        return RawS3Client.of(
                new RawS3Client.Route(endpoint, () -> signer("s3"), trust, proxy(), silenceMax));
    }

    /**
     * Reads the standard system properties and environment variables. None applies to this
     * machine's own addresses.
     */
    private @Nullable URI proxy() {
        ProxyConfigProvider proxy =
                ProxyConfigProvider.fromSystemEnvironmentSettings(true, true, endpoint.getScheme());
        String host = endpoint.getHost().toLowerCase(Locale.ROOT);
        if (proxy == null
                || proxy.host() == null
                || proxy.nonProxyHosts().stream().anyMatch(host::matches)
                || isOwnAddress(host)) {
            return null;
        }
        try {
            return new URI(
                    "http",
                    proxy.userName()
                            .map(name -> name + ":" + proxy.password().orElse(""))
                            .orElse(null),
                    proxy.host(),
                    proxy.port() > 0 ? proxy.port() : 80,
                    null,
                    null,
                    null);
        } catch (URISyntaxException e) {
            throw new OperatorException("invalid proxy host " + proxy.host());
        }
    }

    private static boolean isOwnAddress(String host) {
        try {
            return OwnAddress.isOwn(host);
        } catch (OperatorException e) {
            return false; // a host name
        }
    }

    /** Returns a TLS context that trusts the selected authorities. */
    public SSLContext sslContext() {
        try {
            if (trust == null) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide TLS", e);
        }
    }

    /** Reads a PEM file of authorities. Throws {@link OperatorException} if it has none. */
    public static X509ExtendedTrustManager readAuthorities(Path bundle) {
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
            return GatewayTrust.ofStore(store);
        } catch (IOException | GeneralSecurityException e) {
            throw new OperatorException(
                    "cannot read the CA bundle %s as PEM certificates (%s)".formatted(bundle, e),
                    e);
        }
    }
}
