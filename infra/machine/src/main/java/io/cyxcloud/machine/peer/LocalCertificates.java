package io.cyxcloud.machine.peer;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.pki.CertificateAuthority;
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
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final Map<PeerIdentity, List<String>> endpoints = new ConcurrentHashMap<>();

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

    /**
     * Issues a certificate from the endpoints' CA, for the hosts at which S3 clients reach a
     * gateway.
     */
    synchronized void setEndpoint(PeerIdentity gateway, List<String> hosts) throws IOException {
        endpoints.put(gateway, List.copyOf(hosts));
        renew();
    }

    /** Sets the IP address in the certificates that analysts and S3 clients verify. */
    synchronized void setAddress(String address) throws IOException {
        if (!addresses.equals(List.of(address))) {
            addresses = List.of(address);
            renew();
        }
    }

    /** Returns whether the endpoints' CA is in use. Does not block. */
    boolean hasEndpoints() {
        return !endpoints.isEmpty();
    }

    /** Replaces the certificates that are missing, damaged, about to expire or from an old CA. */
    synchronized void renew() throws IOException {
        for (PeerIdentity subject : subjects) {
            issueIfDue(subject);
        }
        for (var endpoint : endpoints.entrySet()) {
            issueIfDue(
                    directory.resolveSibling(SharedState.ENDPOINT_PKI),
                    endpoint.getKey(),
                    Stream.concat(endpoint.getValue().stream(), addresses.stream()).toList());
        }
    }

    private void issueIfDue(PeerIdentity subject) throws IOException {
        issueIfDue(directory, subject, subject.role() == PeerRole.BROKER ? addresses : List.of());
    }

    private void issueIfDue(Path authority, PeerIdentity subject, List<String> hosts)
            throws IOException {
        CertificateAuthority signer = CertificateAuthority.open(authority, clock);
        if (!isUsable(signer.files(subject), signer.certificate(), hosts)) {
            var _ = signer.issueUnrecorded(subject, hosts);
        }
    }

    private boolean isUsable(TlsFiles files, X509Certificate authority, List<String> hosts) {
        try {
            X509Certificate certificate = TlsSnapshot.read(files).certificate();
            certificate.verify(authority.getPublicKey());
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
