package io.cyxcloud.runtime.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * An authority's certificate revocation list (RFC 5280), stored as {@code ca.crl} next to {@code
 * ca.crt}. It lists every certificate ever revoked and is rewritten on each revocation. Processes
 * reload it when it changes. A machine without the file treats no certificate as revoked, so it
 * must be copied to every machine.
 */
final class RevocationList {
    /** No service renews the list, so it is valid as long as the authority. */
    private static final Duration VALIDITY = Duration.ofDays(3650);

    private final Path file;
    private final X509Certificate authority;
    private final PrivateKey key;
    private final Clock clock;

    RevocationList(Path file, X509Certificate authority, PrivateKey key, Clock clock) {
        this.file = file;
        this.authority = authority;
        this.key = key;
        this.clock = clock;
    }

    /** Returns the serial numbers of the revoked certificates. */
    Set<BigInteger> serials() throws IOException {
        return read().keySet().stream().collect(Collectors.toUnmodifiableSet());
    }

    /** Takes over the list, if there is one, from the previous authority. */
    void signAgain() throws IOException {
        if (Files.exists(file)) {
            add(Set.of());
        }
    }

    /** Revokes certificates. Those already revoked keep their original revocation time. */
    void add(Set<BigInteger> serials) throws IOException {
        Instant now = clock.instant();
        SortedMap<BigInteger, Date> revoked = read();
        serials.forEach(serial -> revoked.putIfAbsent(serial, Date.from(now)));
        try {
            JcaX509v2CRLBuilder builder =
                    new JcaX509v2CRLBuilder(authority.getSubjectX500Principal(), Date.from(now));
            builder.setNextUpdate(Date.from(now.plus(VALIDITY)));
            revoked.forEach((serial, at) ->
                    builder.addCRLEntry(serial, at, CRLReason.cessationOfOperation));
            builder.addExtension(
                    Extension.cRLNumber,
                    false,
                    new CRLNumber(BigInteger.valueOf(now.toEpochMilli())));
            X509CRL list =
                    new JcaX509CRLConverter()
                            .getCRL(
                                    builder.build(
                                            new JcaContentSignerBuilder("SHA256withECDSA")
                                                    .build(key)));
            PemFiles.write(file, list);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private SortedMap<BigInteger, Date> read() throws IOException {
        SortedMap<BigInteger, Date> revoked = new TreeMap<>();
        if (Files.exists(file)) {
            var entries = PemFiles.readRevocations(file).getRevokedCertificates();
            if (entries != null) {
                entries.forEach(
                        entry -> revoked.put(entry.getSerialNumber(), entry.getRevocationDate()));
            }
        }
        return revoked;
    }
}
