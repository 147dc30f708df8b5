package io.cyxcloud.events.tls;

import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.value.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A validated, immutable snapshot of a process's TLS files. The private key matches the
 * certificate, and the CA signed the revocation list. The list is the {@code .crl} file next to the
 * CA certificate; if it is absent, nothing is revoked. A {@code .refused} file there lists common
 * names, one per line, whose certificates all count as revoked.
 *
 * <p>During a rotation, the CA file has several certificates, oldest first. All are trusted.
 *
 * <p>To follow changes, poll {@link #isCurrent}, which checks only the metadata of five files, and
 * call {@link #reload} when it returns false.
 */
public final class TlsSnapshot {
    /** The extension of the file with the refused names. */
    public static final String REFUSED = ".refused";

    private final TlsFiles files;
    private final List<Object> stamps;
    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final List<X509Certificate> authorities;
    private final Set<BigInteger> revoked;
    private final Set<String> refusedSubjects;

    private TlsSnapshot(
            TlsFiles files,
            List<Object> stamps,
            List<X509Certificate> chain,
            PrivateKey key,
            List<X509Certificate> authorities,
            Set<BigInteger> revoked,
            Set<String> refusedSubjects) {
        this.files = files;
        this.stamps = stamps;
        this.chain = chain;
        this.key = key;
        this.authorities = authorities;
        this.revoked = revoked;
        this.refusedSubjects = refusedSubjects;
    }

    /**
     * Reads and validates the files.
     *
     * @throws IOException if a file is unreadable or the files do not match each other
     */
    public static TlsSnapshot read(TlsFiles files) throws IOException {
        return read(files, Set.of(), Set.of());
    }

    /**
     * Reads the files again, and fails as {@link #read} does. A list that has disappeared stays in
     * force, because a deleted file must not readmit anyone.
     */
    public TlsSnapshot reload() throws IOException {
        return read(files, revoked, refusedSubjects);
    }

    private static TlsSnapshot read(
            TlsFiles files, Set<BigInteger> revokedBefore, Set<String> refusedBefore)
            throws IOException {
        // Take the stamps first, so that a change during the read is detected later.
        List<Object> stamps = stamps(files);
        try {
            List<X509Certificate> chain = certificates(files.certificate());
            PrivateKey key = readKey(files, chain.getFirst().getPublicKey());
            List<X509Certificate> authorities = certificates(files.authority());
            Path refused = besideAuthority(files, REFUSED);
            return new TlsSnapshot(
                    files,
                    stamps,
                    chain,
                    key,
                    authorities,
                    Files.exists(revocationListPath(files))
                            ? revoked(revocationListPath(files), authorities)
                            : revokedBefore,
                    Files.exists(refused) ? refusedSubjects(refused) : refusedBefore);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "cannot load the TLS files of " + files.certificate() + ": " + e.getMessage(),
                    e);
        }
    }

    /** Returns whether the files are unchanged since this snapshot was read. */
    public boolean isCurrent() throws IOException {
        return stamps(files).equals(stamps);
    }

    /** Returns the process's own certificate. */
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Returns the chain presented to peers, starting with the process's own certificate. */
    public X509Certificate[] chain() {
        return chain.toArray(X509Certificate[]::new);
    }

    /** Returns the private key of the process's certificate. */
    public PrivateKey key() {
        return key;
    }

    /** Returns the trusted CAs, oldest first. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    /** Returns whether a CA has signed a certificate directly. The JDK caches the outcome. */
    public static boolean isIssuedBy(X509Certificate certificate, X509Certificate authority) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns whether none of the trusted CAs has signed the certificate. */
    public boolean isForeign(X509Certificate certificate) {
        return authorities.stream().noneMatch(authority -> isIssuedBy(certificate, authority));
    }

    /** Returns whether a rotation has replaced the process's own certificate, but not this one. */
    public boolean isSuperseded(X509Certificate other) {
        return isIssuedBy(certificate(), authorities.getLast())
                && !isIssuedBy(other, authorities.getLast());
    }

    /** Returns whether the certificate is revoked, or its CA has been retired. */
    public boolean isRevoked(X509Certificate certificate) {
        return isOnRevocationList(certificate)
                || isForeign(certificate)
                || (!refusedSubjects.isEmpty()
                        && refusedSubjects.contains(
                                certificate.getSubjectX500Principal().getName()));
    }

    /** Like {@link #isRevoked}, but ignores the refused names and the CA. */
    public boolean isOnRevocationList(X509Certificate certificate) {
        return revoked.contains(certificate.getSerialNumber());
    }

    /** Returns the path of the CA's revocation list. */
    public static Path revocationListPath(TlsFiles files) {
        return besideAuthority(files, ".crl");
    }

    private static Path besideAuthority(TlsFiles files, String extension) {
        String name = String.valueOf(files.authority().getFileName());
        int dot = name.lastIndexOf('.');
        return files.authority()
                .resolveSibling((dot < 0 ? name : name.substring(0, dot)) + extension);
    }

    private static Set<String> refusedSubjects(Path file) throws IOException {
        return GuardedFiles.readText(file)
                .lines()
                .map(name -> "CN=" + name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static List<Object> stamps(TlsFiles files) throws IOException {
        List<Object> stamps = new ArrayList<>();
        for (Path file :
                List.of(
                        files.certificate(),
                        files.key(),
                        files.authority(),
                        revocationListPath(files),
                        besideAuthority(files, REFUSED))) {
            if (Files.exists(file)) {
                var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                stamps.add(attributes.lastModifiedTime());
                stamps.add(attributes.size());
                stamps.add(String.valueOf(attributes.fileKey()));
            } else {
                stamps.add("none");
            }
        }
        return List.copyOf(stamps);
    }

    /** Reads all certificates of a file, which must have at least one. */
    public static List<X509Certificate> certificates(Path file)
            throws IOException, GeneralSecurityException {
        var found =
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(
                                new ByteArrayInputStream(GuardedFiles.readBytes(file)));
        if (found.isEmpty()) {
            throw new CertificateException("no certificate in " + file);
        }
        return found.stream().map(X509Certificate.class::cast).toList();
    }

    private static PrivateKey readKey(TlsFiles files, PublicKey certified)
            throws IOException, GeneralSecurityException {
        String pem = GuardedFiles.readText(files.key()).replaceAll("-----[A-Z ]+-----|\\s", "");
        var encoded = new PKCS8EncodedKeySpec(Base64.getDecoder().decode(pem));
        String algorithm = certified.getAlgorithm();
        var key = KeyFactory.getInstance(algorithm).generatePrivate(encoded);
        if (!isPair(certified, key)) {
            throw new IOException(files.key() + " is not the key of " + files.certificate());
        }
        return key;
    }

    /** Returns whether two keys of the same algorithm, EC or RSA, belong together. */
    public static boolean isPair(PublicKey certified, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = certified.getAlgorithm();
        Signature signature =
                Signature.getInstance(
                        "SHA256with" + (algorithm.equals("EC") ? "ECDSA" : algorithm));
        signature.initSign(key);
        signature.update((byte) 1);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update((byte) 1);
        return signature.verify(signed);
    }

    private static Set<BigInteger> revoked(Path file, List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        X509CRL list =
                (X509CRL)
                        CertificateFactory.getInstance("X.509")
                                .generateCRL(
                                        new ByteArrayInputStream(GuardedFiles.readBytes(file)));
        list.verify(
                authorities.stream()
                        .filter(one ->
                                one.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                        .findFirst()
                        .orElseThrow(() -> new IOException(file + " is not from a trusted CA"))
                        .getPublicKey());
        var entries = list.getRevokedCertificates();
        return entries == null
                ? Set.of()
                : entries.stream()
                        .map(entry -> entry.getSerialNumber())
                        .collect(Collectors.toUnmodifiableSet());
    }
}
