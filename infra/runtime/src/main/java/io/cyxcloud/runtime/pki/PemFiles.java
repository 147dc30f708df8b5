package io.cyxcloud.runtime.pki;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;

/**
 * Reads and writes PEM files. Certificates are world-readable; keys (PKCS#8) and directories are
 * private to the owner.
 */
public final class PemFiles {
    private PemFiles() {}

    static void createPrivateDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
        }
    }

    static void write(Path file, X509Certificate certificate) throws IOException {
        DurableFiles.replace(file, Pem.of(List.of(certificate)));
    }

    static void write(Path file, PrivateKey key) throws IOException {
        writePrivate(file, Pem.of(key));
    }

    static void write(Path file, X509CRL revocations) throws IOException {
        try {
            DurableFiles.replace(file, Pem.of("X509 CRL", revocations.getEncoded()));
        } catch (CRLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Atomically writes a file that only its owner can read at any point. */
    static void writePrivate(Path file, String text) throws IOException {
        DurableFiles.replace(file, text, DurableFiles.OWNER_ONLY);
    }

    static X509CRL readRevocations(Path file) throws IOException {
        try {
            return (X509CRL)
                    CertificateFactory.getInstance("X.509")
                            .generateCRL(new ByteArrayInputStream(GuardedFiles.readBytes(file)));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " is not a revocation list", e);
        }
    }

    public static X509Certificate readCertificate(Path file) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(GuardedFiles.readBytes(file)));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " is not a certificate", e);
        }
    }

    static PrivateKey readKey(Path file) throws IOException {
        String body =
                Pem.blocks(GuardedFiles.readText(file))
                        .getFirst()
                        .replaceAll("-----[A-Z ]+-----|\\s", "");
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(body)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " is not an EC key in PKCS#8", e);
        }
    }
}
