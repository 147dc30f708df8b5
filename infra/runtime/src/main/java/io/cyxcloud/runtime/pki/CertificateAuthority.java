package io.cyxcloud.runtime.pki;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A cluster's certificate authority (EC P-256, SHA-256). Its directory holds {@code ca.crt}, {@code
 * ca.key}, the revocation list {@code ca.crl}, the issuance record {@code issued.tsv}, and the
 * issued certificates and keys. Each certificate names its subject with the URI {@code
 * cyx://ROLE/NAME} and lists the hosts that it is valid for. Not thread-safe.
 */
public final class CertificateAuthority {
    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);

    /** Apple's clients reject a server certificate that is valid for more than 825 days in all. */
    private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(824);

    /** Certificates are backdated by this much to tolerate clock skew between machines. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

    private static final int SERIAL_BITS = 120;
    private static final String SIGNATURE = "SHA256withECDSA";

    private final Path directory;
    private final X509Certificate certificate;
    private final PrivateKey key;
    private final Clock clock;
    private final RevocationList revocations;
    private final SecureRandom random = new SecureRandom();

    private CertificateAuthority(
            Path directory, X509Certificate certificate, PrivateKey key, Clock clock) {
        this.directory = directory;
        this.certificate = certificate;
        this.key = key;
        this.clock = clock;
        this.revocations = new RevocationList(directory.resolve("ca.crl"), certificate, key, clock);
    }

    /** Opens the authority in a directory, creating it if necessary. */
    public static CertificateAuthority openOrCreate(Path directory, Clock clock)
            throws IOException {
        return Files.exists(keyFile(directory)) ? open(directory, clock) : create(directory, clock);
    }

    /**
     * Opens an existing authority.
     *
     * @throws OperatorException if the directory contains none
     */
    public static CertificateAuthority open(Path directory, Clock clock) throws IOException {
        if (!Files.exists(keyFile(directory))) {
            throw new OperatorException(
                    directory
                            + " contains no certificate authority; 'cyxcloud init --dir DIR' creates"
                            + " one in DIR/pki");
        }
        PrivateKey key = PemFiles.readKey(keyFile(directory));
        try {
            List<X509Certificate> all = TlsSnapshot.certificates(certificateFile(directory));
            for (X509Certificate trusted : all) {
                if (TlsSnapshot.isPair(trusted.getPublicKey(), key)) {
                    return new CertificateAuthority(directory, trusted, key, clock);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(certificateFile(directory) + " is not a certificate", e);
        }
        throw new IOException(
                keyFile(directory) + " is not the key of " + certificateFile(directory));
    }

    /**
     * Creates an authority.
     *
     * @throws OperatorException if the directory already contains one
     */
    public static CertificateAuthority create(Path directory, Clock clock) throws IOException {
        return create(directory, "CyxCloud cluster authority", clock);
    }

    /** Like {@link #create(Path, Clock)}, for an authority with another purpose. */
    public static CertificateAuthority create(Path directory, String commonName, Clock clock)
            throws IOException {
        if (Files.exists(keyFile(directory))) {
            throw new OperatorException(directory + " already contains a certificate authority");
        }
        PemFiles.createPrivateDirectory(directory);
        CertificateAuthority created = unsaved(directory, commonName, clock);
        // Write the key last, because its presence marks the directory as complete.
        PemFiles.write(certificateFile(directory), created.certificate);
        PemFiles.write(keyFile(directory), created.key);
        return created;
    }

    static CertificateAuthority unsaved(Path directory, String commonName, Clock clock)
            throws IOException {
        try {
            KeyPair pair = generate();
            X500Name name = name(commonName);
            Instant now = clock.instant();
            X509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(
                            name,
                            new BigInteger(SERIAL_BITS, new SecureRandom()),
                            Date.from(now.minus(CLOCK_SKEW_MAX)),
                            Date.from(now.plus(AUTHORITY_VALIDITY)),
                            name,
                            pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
            X509Certificate certificate = sign(builder, pair.getPrivate());
            return new CertificateAuthority(directory, certificate, pair.getPrivate(), clock);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the certificate with whose key this authority signs. */
    public X509Certificate certificate() {
        return certificate;
    }

    PrivateKey key() {
        return key;
    }

    RevocationList revocations() {
        return revocations;
    }

    /** Returns the paths that {@link #issue} writes for a subject. */
    public TlsFiles files(PeerIdentity subject) {
        return files(directory, subject);
    }

    /**
     * Returns the paths of a subject's files in an authority's directory. The files may not exist.
     */
    public static TlsFiles files(Path directory, PeerIdentity subject) {
        String stem = subject.role().text() + "-" + subject.name();
        return new TlsFiles(
                directory.resolve(stem + ".crt"),
                directory.resolve(stem + ".key"),
                certificateFile(directory));
    }

    /** Returns the subject's files, issuing a certificate first if there is none. */
    public TlsFiles issueIfAbsent(PeerIdentity subject, List<String> hosts) throws IOException {
        TlsFiles files = files(subject);
        return Files.exists(files.key()) ? files : issue(subject, hosts);
    }

    /**
     * Issues a certificate with a new key.
     *
     * @param hosts the DNS names and IP addresses to include in addition to localhost and 127.0.0.1
     */
    public TlsFiles issue(PeerIdentity subject, List<String> hosts) throws IOException {
        return issue(subject, hosts, true);
    }

    /**
     * Issues a certificate that the issuance record omits, and that therefore cannot be revoked.
     */
    public TlsFiles issueUnrecorded(PeerIdentity subject, List<String> hosts) throws IOException {
        return issue(subject, hosts, false);
    }

    private TlsFiles issue(PeerIdentity subject, List<String> hosts, boolean isRecorded)
            throws IOException {
        TlsFiles files = files(subject);
        try {
            KeyPair pair = generate();
            Instant now = clock.instant();
            JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(
                            certificate,
                            new BigInteger(SERIAL_BITS, random),
                            Date.from(now.minus(CLOCK_SKEW_MAX)),
                            Date.from(now.plus(CERTIFICATE_VALIDITY)),
                            name(subject.name()),
                            pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(
                    Extension.extendedKeyUsage,
                    false,
                    new ExtendedKeyUsage(
                            new KeyPurposeId[] {
                                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                            }));
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    extensions.createAuthorityKeyIdentifier(certificate));
            builder.addExtension(
                    Extension.subjectAlternativeName, false, alternativeNames(subject, hosts));
            X509Certificate issued = sign(builder, key);
            if (isRecorded) {
                editRecord(earlier -> earlier + describe(issued).line() + "\n");
            }
            // Processes that watch these files reload only once the certificate and key match.
            PemFiles.write(files.certificate(), issued);
            PemFiles.write(files.key(), pair.getPrivate());
            return files;
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Reissues a subject's certificate with a new key for the same hosts. The previous certificate
     * stays valid until it expires, so running processes are not interrupted.
     *
     * @throws OperatorException if the subject has none, or was revoked
     */
    public TlsFiles renew(PeerIdentity subject) throws IOException {
        Path file = files(subject).certificate();
        if (!Files.exists(file)) {
            throw new OperatorException(subject + " has no certificate in " + directory);
        }
        // A rotation drops the records of revoked certificates, and leaves their files.
        if (issued().stream()
                .noneMatch(each -> each.subject().equals(subject) && !each.revoked())) {
            throw new OperatorException(
                    subject
                            + " was revoked, or its CA was retired; to admit it again, run 'cyxcloud pki issue'");
        }
        try {
            var names = PemFiles.readCertificate(file).getSubjectAlternativeNames();
            List<String> hosts =
                    names == null
                            ? List.of()
                            : names.stream()
                                    .filter(name -> !name.get(1).equals(subject.toString()))
                                    .map(name -> String.valueOf(name.get(1)))
                                    .toList();
            return issue(subject, hosts);
        } catch (CertificateParsingException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Revokes every certificate ever issued to a subject, and returns the number newly revoked.
     *
     * @throws OperatorException if the subject never had one
     */
    public int revoke(PeerIdentity subject) throws IOException {
        List<IssuedCertificate> held =
                issued().stream().filter(each -> each.subject().equals(subject)).toList();
        if (held.isEmpty()) {
            throw new OperatorException(
                    "no certificate was issued to " + subject + "; 'cyxcloud pki' lists them");
        }
        Set<BigInteger> serials =
                held.stream()
                        .filter(each -> !each.revoked())
                        .map(IssuedCertificate::serial)
                        .collect(Collectors.toSet());
        if (!serials.isEmpty()) {
            revocations.add(serials);
        }
        return serials.size();
    }

    /** Returns all issued certificates, oldest first. */
    public List<IssuedCertificate> issued() throws IOException {
        Map<BigInteger, IssuedCertificate> known = new LinkedHashMap<>();
        if (Files.exists(recordFile())) {
            for (String line : Files.readAllLines(recordFile())) {
                if (!line.equals(AuthorityRotation.MARKER)) {
                    IssuedCertificate each = IssuedCertificate.parse(line);
                    known.put(each.serial(), each);
                }
            }
        }
        Set<BigInteger> revoked = revocations.serials();
        return known.values().stream()
                .map(each -> each.withRevoked(revoked.contains(each.serial())))
                .toList();
    }

    void editRecord(UnaryOperator<String> edit) throws IOException {
        // Rewritten, not appended to: a power cut during an append can leave a partial line.
        // The lock keeps concurrent `pki issue` commands from dropping each other's lines.
        try (FileChannel lockFile =
                        FileChannel.open(
                                directory.resolve("issued.lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock _ = lockFile.lock()) {
            String earlier = Files.exists(recordFile()) ? Files.readString(recordFile()) : "";
            DurableFiles.replace(recordFile(), edit.apply(earlier));
        }
    }

    private static IssuedCertificate describe(X509Certificate certificate) {
        return new IssuedCertificate(
                PeerIdentity.of(certificate),
                certificate.getSerialNumber(),
                certificate.getNotAfter().toInstant(),
                false);
    }

    Path recordFile() {
        return directory.resolve("issued.tsv");
    }

    private static GeneralNames alternativeNames(PeerIdentity subject, List<String> hosts) {
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, subject.toString()));
        List<String> all = new ArrayList<>(List.of("localhost", "127.0.0.1"));
        hosts.stream().filter(host -> !all.contains(host)).forEach(all::add);
        for (String host : all) {
            boolean address = host.matches("[0-9.]+") || host.contains(":");
            names.add(new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host));
        }
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException, CertIOException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
    }

    private static KeyPair generate() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, commonName).build();
    }

    static Path certificateFile(Path directory) {
        return directory.resolve("ca.crt");
    }

    static Path keyFile(Path directory) {
        return directory.resolve("ca.key");
    }
}
