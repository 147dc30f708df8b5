package io.cyxcloud.machine.peer;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.PemFiles;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Issues the certificates of this machine's roles from its copy of the CA. They are written to the
 * run directory, and are not in the CA's issuance record. Blocking and thread-safe.
 */
final class LocalCertificates {
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(90);

    private final Path directory;
    private final Clock clock;
    private final Set<PeerIdentity> subjects = new LinkedHashSet<>();
    private List<String> addresses = List.of();
    private List<String> endpointHosts = List.of();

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

    /** Makes the gateway's certificate valid for the hosts at which S3 clients reach it. */
    synchronized void setEndpoint(PeerIdentity gateway, List<String> hosts) throws IOException {
        endpointHosts = List.copyOf(hosts);
        issueIfDue(gateway);
        subjects.add(gateway);
    }

    /** Sets the IP address in the certificates that analysts and S3 clients verify. */
    synchronized void setAddress(String address) throws IOException {
        if (!addresses.equals(List.of(address))) {
            addresses = List.of(address);
            renew();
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
        if (subject.role() == PeerRole.GATEWAY && !endpointHosts.isEmpty()) {
            hosts = Stream.concat(endpointHosts.stream(), addresses.stream()).toList();
        }
        if (!isUsable(CertificateAuthority.files(directory, subject), hosts)) {
            var _ = CertificateAuthority.open(directory, clock).issueUnrecorded(subject, hosts);
        }
    }

    private boolean isUsable(TlsFiles files, List<String> hosts) {
        try {
            X509Certificate certificate = TlsSnapshot.read(files).certificate();
            certificate.verify(PemFiles.readCertificate(files.authority()).getPublicKey());
            certificate.checkValidity(Date.from(clock.instant()));
            certificate.checkValidity(Date.from(clock.instant().plus(RENEWAL_MARGIN)));
            return certificate.getSubjectAlternativeNames().stream()
                    .map(name -> String.valueOf(name.get(1)))
                    .toList()
                    .containsAll(hosts);
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }
}
