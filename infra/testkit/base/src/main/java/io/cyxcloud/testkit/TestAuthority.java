package io.cyxcloud.testkit;

import io.cyxcloud.events.value.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A temporary certificate authority that keeps its files in a test directory. Certificates are
 * valid for one day. Thread-safe.
 */
public final class TestAuthority {
    private static final X500Name NAME = new X500Name("CN=test cluster");
    private static final Duration VALIDITY = Duration.ofDays(1);

    private final Path directory;
    private final KeyPair keys = newKeys("EC");
    private final AtomicLong serials = new AtomicLong();
    private final Path caFile;
    private final String ownPem;

    /** Creates an authority and writes its certificate to {@code ca.pem} in the directory. */
    public TestAuthority(Path directory) {
        this.directory = directory;
        PemPair own = certify(NAME, keys, null, VALIDITY);
        this.ownPem = own.chainPem();
        this.caFile = PemPair.replace(directory.resolve("ca.pem"), own.chainPem());
    }

    /** Issues TLS files for the identity {@code cyx://ROLE/NAME}. */
    public TlsFiles issue(String role, String name) {
        return issue(role, name, VALIDITY);
    }

    /** Issues TLS files whose certificate expired yesterday. */
    public TlsFiles issueExpired(String role, String name) {
        return issue(role, name, VALIDITY.negated());
    }

    /**
     * Issues a certificate for an HTTPS endpoint at 127.0.0.1.
     *
     * @param keyAlgorithm {@code EC} or {@code RSA}
     */
    public PemPair issueEndpoint(String keyAlgorithm) {
        var address = new GeneralName(GeneralName.iPAddress, "127.0.0.1");
        return certify(new X500Name("CN=endpoint"), newKeys(keyAlgorithm), address, VALIDITY);
    }

    /** Replaces {@code ca.pem} with the certificates of these authorities, as a rotation does. */
    public void trust(TestAuthority... authorities) {
        PemPair.replace(
                caFile,
                Stream.of(authorities).map(one -> one.ownPem).collect(Collectors.joining()));
    }

    /** Replaces the certificate and the key in existing files. */
    public void renew(TlsFiles files, String role, String name) {
        write(identity(role, name, VALIDITY), files);
    }

    /** Writes {@code ca.crl}, a revocation list that contains only the given certificate. */
    public void revoke(TlsFiles files) {
        var list = new X509v2CRLBuilder(NAME, fromNow(Duration.ZERO));
        list.setNextUpdate(fromNow(VALIDITY));
        try {
            list.addCRLEntry(serial(files), fromNow(Duration.ZERO), CRLReason.keyCompromise);
            PemPair.replace(
                    directory.resolve("ca.crl"),
                    pem("X509 CRL", list.build(signer()).getEncoded()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the serial number of the certificate file. The key file is not read. */
    public static BigInteger serial(TlsFiles files) throws IOException {
        try (InputStream in = Files.newInputStream(files.certificate())) {
            var certificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
            return ((X509Certificate) certificate).getSerialNumber();
        } catch (GeneralSecurityException e) {
            throw new IOException(files.certificate() + " is not a certificate", e);
        }
    }

    private TlsFiles issue(String role, String name, Duration validity) {
        PemPair pair = identity(role, name, validity);
        String file = role + "-" + name + "-" + pair.certificate().getSerialNumber();
        var files =
                new TlsFiles(
                        directory.resolve(file + ".pem"), directory.resolve(file + ".key"), caFile);
        write(pair, files);
        return files;
    }

    private PemPair identity(String role, String name, Duration validity) {
        var uri =
                new GeneralName(
                        GeneralName.uniformResourceIdentifier, "cyx://" + role + "/" + name);
        return certify(new X500Name("CN=" + name), newKeys("EC"), uri, validity);
    }

    /** Signs a certificate. Only the authority's own has no alternative name. */
    private PemPair certify(
            X500Name subject, KeyPair pair, @Nullable GeneralName alternative, Duration validity) {
        var builder =
                new JcaX509v3CertificateBuilder(
                        NAME,
                        BigInteger.valueOf(serials.incrementAndGet()),
                        fromNow(Duration.ofDays(-7)),
                        fromNow(validity),
                        subject,
                        pair.getPublic());
        try {
            builder.addExtension(
                    Extension.basicConstraints, true, new BasicConstraints(alternative == null));
            if (alternative != null) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(alternative));
            }
            X509Certificate certificate =
                    new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
            return new PemPair(
                    certificate,
                    pem("CERTIFICATE", certificate.getEncoded()),
                    pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private ContentSigner signer() {
        try {
            return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
        } catch (OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyPair newKeys(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(algorithm.equals("EC") ? 256 : 2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void write(PemPair pair, TlsFiles files) {
        PemPair.replace(files.certificate(), pair.chainPem());
        PemPair.replace(files.key(), pair.keyPem());
    }

    private static Date fromNow(Duration offset) {
        return Date.from(Instant.now().plus(offset));
    }

    private static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
