package io.cyxcloud.machine.peer;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Issues the certificates of this machine's roles from its copy of the CA. They exist only in the
 * run directory, and are not in the CA's issuance record. Blocking and thread-safe.
 */
final class LocalCertificates {
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(90);

    private final Path directory;
    private final Clock clock;
    private final Set<PeerIdentity> subjects = new LinkedHashSet<>();
    private List<String> addresses = List.of();

    LocalCertificates(Path directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    synchronized TlsFiles of(PeerIdentity subject) throws IOException {
        if (!subjects.contains(subject)) {
            issueIfDue(subject);
            subjects.add(subject);
        }
        return CertificateAuthority.files(directory, subject);
    }

    /** Sets the IP address in the brokers' certificates, which analysts' clients verify. */
    synchronized void setAddress(String address) throws IOException {
        if (!addresses.equals(List.of(address))) {
            addresses = List.of(address);
            for (PeerIdentity subject : subjects) {
                if (subject.role() == PeerRole.BROKER) {
                    issueIfDue(subject);
                }
            }
        }
    }

    /** Replaces the certificates that are missing, damaged or about to expire. */
    synchronized void renew() throws IOException {
        for (PeerIdentity subject : subjects) {
            issueIfDue(subject);
        }
    }

    private void issueIfDue(PeerIdentity subject) throws IOException {
        List<String> hosts = subject.role() == PeerRole.BROKER ? addresses : List.of();
        if (!isUsable(CertificateAuthority.files(directory, subject), hosts)) {
            var _ = CertificateAuthority.open(directory, clock).issueUnrecorded(subject, hosts);
        }
    }

    private boolean isUsable(TlsFiles files, List<String> hosts) {
        try {
            X509Certificate certificate = TlsSnapshot.read(files).certificate();
            certificate.checkValidity(Date.from(clock.instant()));
            certificate.checkValidity(Date.from(clock.instant().plus(RENEWAL_MARGIN)));
            return certificate.getSubjectAlternativeNames().stream()
                    .map(name -> String.valueOf(name.get(1)))
                    .toList()
                    .containsAll(hosts);
        } catch (IOException | CertificateException e) {
            return false;
        }
    }
}
