package io.cyxcloud.runtime.pki;

import static io.cyxcloud.runtime.pki.CertificateAuthority.certificateFile;
import static io.cyxcloud.runtime.pki.CertificateAuthority.keyFile;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.tls.Pem;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Replaces the {@link CertificateAuthority} in a directory. The order of the writes lets an
 * interrupted phase be repeated. Not thread-safe.
 */
public record AuthorityRotation(Path directory, Clock clock) {
    /** The line of the issuance record that follows the old authority's certificates. */
    static final String MARKER = "# new authority";

    public RotationPhase lastPhase() throws IOException {
        return RotationPhase.of(
                GuardedFiles.readText(certificateFile(directory)),
                GuardedFiles.readText(keyFile(directory)));
    }

    /**
     * Carries out a phase. Every process must have the files of the one before.
     *
     * @return the holders of valid certificates that have none from the new authority; empty before
     *     it signs
     * @throws OperatorException if the phase is out of order
     */
    public List<PeerIdentity> run(RotationPhase phase) throws IOException {
        CertificateAuthority signer = CertificateAuthority.open(directory, clock);
        RotationPhase last = lastPhase();
        if (last == RotationPhase.RETIRE && phase != RotationPhase.TRUST) {
            throw new OperatorException("no rotation is in progress; the first phase is trust");
        }
        if (phase == RotationPhase.CANCEL
                ? last != RotationPhase.TRUST
                : phase != last && phase != last.next()) {
            throw new OperatorException(
                    "cannot %s now: the next phase is %s".formatted(phase, last.next()));
        }
        if (phase == RotationPhase.REISSUE) {
            return reissue();
        }
        List<PeerIdentity> outdated = outdated(signer);
        if (phase != RotationPhase.TRUST) {
            keepOnly(signer);
        } else if (last != phase) {
            addSuccessor(signer);
        }
        return outdated;
    }

    private void addSuccessor(CertificateAuthority old) throws IOException {
        // TLS libraries find an issuer by its name, so the two must differ.
        String name = "CyxCloud authority " + UUID.randomUUID();
        CertificateAuthority next = CertificateAuthority.unsaved(directory, name, clock);
        PemFiles.writePrivate(keyFile(directory), Pem.of(old.key()) + Pem.of(next.key()));
        DurableFiles.replace(
                certificateFile(directory), Pem.of(List.of(old.certificate(), next.certificate())));
    }

    private List<PeerIdentity> reissue() throws IOException {
        Path keys = keyFile(directory);
        PemFiles.writePrivate(keys, Pem.blocks(GuardedFiles.readText(keys)).getLast());
        CertificateAuthority next = CertificateAuthority.open(directory, clock);
        next.editRecord(lines -> lines.contains(MARKER) ? lines : lines + MARKER + "\n");
        next.revocations().signAgain();
        for (PeerIdentity holder : outdated(next)) {
            if (Files.exists(next.files(holder).certificate())) {
                var _ = next.renew(holder);
            }
        }
        return outdated(next);
    }

    private void keepOnly(CertificateAuthority signer) throws IOException {
        signer.revocations().signAgain();
        signer.editRecord(lines -> lines.replaceFirst("(?s)^.*" + MARKER + "\n", ""));
        PemFiles.write(certificateFile(directory), signer.certificate());
        PemFiles.write(keyFile(directory), signer.key());
    }

    private List<PeerIdentity> outdated(CertificateAuthority signer) throws IOException {
        List<IssuedCertificate> all = signer.issued();
        int oldCount = all.isEmpty() ? 0 : Files.readAllLines(signer.recordFile()).indexOf(MARKER);
        Set<PeerIdentity> holders = new LinkedHashSet<>();
        for (int i = 0; i < all.size(); i++) {
            IssuedCertificate one = all.get(i);
            if (i < oldCount && !one.revoked() && one.notAfter().isAfter(clock.instant())) {
                holders.add(one.subject());
            } else if (holders.contains(one.subject()) && isWritten(signer, one.subject())) {
                holders.remove(one.subject());
            }
        }
        return List.copyOf(holders);
    }

    /** A certificate is recorded before its files are written. Those of a cluster are elsewhere. */
    private static boolean isWritten(CertificateAuthority signer, PeerIdentity holder) {
        TlsFiles files = signer.files(holder);
        try {
            return TlsSnapshot.isIssuedBy(
                    TlsSnapshot.read(files).certificate(), signer.certificate());
        } catch (IOException e) {
            return !Files.exists(files.certificate());
        }
    }
}
