package io.cyxcloud.runtime.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthorityTest {
    private static final PeerIdentity DISK = new PeerIdentity(PeerRole.DISK, "dc1-n1");

    @TempDir private Path directory;

    @Test
    void issuesVerifiableCertificatesThatNameTheSubject() throws Exception {
        Path pki = directory.resolve("pki");
        TlsFiles files =
                CertificateAuthority.create(pki, Clock.systemUTC())
                        .issue(DISK, List.of("10.0.0.7"));
        X509Certificate authority = PemFiles.readCertificate(files.authority());
        X509Certificate certificate = PemFiles.readCertificate(files.certificate());

        certificate.verify(authority.getPublicKey());
        certificate.checkValidity();
        assertThat(PeerIdentity.of(certificate)).isEqualTo(DISK);
        assertThat(certificate.getSubjectAlternativeNames().toString())
                .contains("localhost", "127.0.0.1", "10.0.0.7");
        assertThat(authority.getBasicConstraints()).isZero();
        assertThat(certificate.getBasicConstraints()).isNegative();
    }

    @Test
    void keysAreOwnerOnly() throws Exception {
        Path pki = directory.resolve("pki");
        TlsFiles files = CertificateAuthority.create(pki, Clock.systemUTC()).issue(DISK, List.of());
        for (Path key : List.of(files.key(), pki.resolve("ca.key"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
        }
        assertThat(Files.readString(files.key())).startsWith("-----BEGIN PRIVATE KEY-----");
    }

    @Test
    void keepsIssuedCertificatesAfterReopen() throws Exception {
        Path pki = directory.resolve("pki");
        TlsFiles first =
                CertificateAuthority.openOrCreate(pki, Clock.systemUTC())
                        .issueIfAbsent(DISK, List.of());
        String key = Files.readString(first.key());
        TlsFiles second =
                CertificateAuthority.openOrCreate(pki, Clock.systemUTC())
                        .issueIfAbsent(DISK, List.of());
        assertThat(second).isEqualTo(first);
        assertThat(Files.readString(second.key())).isEqualTo(key);
        assertThatThrownBy(() -> CertificateAuthority.create(pki, Clock.systemUTC()))
                .isInstanceOf(OperatorException.class);
        assertThatThrownBy(() -> CertificateAuthority.open(directory, Clock.systemUTC()))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("cyxcloud init");
    }

    @Test
    void renewsWithANewKeyForTheSameHosts() throws Exception {
        Path pki = directory.resolve("pki");
        CertificateAuthority authority = CertificateAuthority.create(pki, Clock.systemUTC());
        TlsFiles files = authority.issue(DISK, List.of("10.0.0.7", "n1.example"));
        X509Certificate old = PemFiles.readCertificate(files.certificate());
        assertThat(authority.renew(DISK)).isEqualTo(files);
        X509Certificate renewed = PemFiles.readCertificate(files.certificate());
        assertThat(renewed.getPublicKey()).isNotEqualTo(old.getPublicKey());
        assertThat(List.copyOf(renewed.getSubjectAlternativeNames()))
                .isEqualTo(List.copyOf(old.getSubjectAlternativeNames()));
        assertThatThrownBy(() -> authority.renew(new PeerIdentity(PeerRole.DISK, "other")))
                .isInstanceOf(OperatorException.class);
    }

    @Test
    void aRotationDoesNotLetARevokedSubjectBeRenewed() throws Exception {
        Path pki = directory.resolve("pki");
        CertificateAuthority old = CertificateAuthority.create(pki, Clock.systemUTC());
        old.issue(DISK, List.of());
        old.revoke(DISK);
        for (var phase :
                List.of(RotationPhase.TRUST, RotationPhase.REISSUE, RotationPhase.RETIRE)) {
            assertThat(new AuthorityRotation(pki, Clock.systemUTC()).run(phase)).isEmpty();
        }
        CertificateAuthority next = CertificateAuthority.open(pki, Clock.systemUTC());
        assertThatThrownBy(() -> next.renew(DISK)).hasMessageContaining("pki issue");
        assertThat(next.issue(DISK, List.of())).isEqualTo(next.renew(DISK));
    }

    @Test
    void revokesAllCertificatesOfSubject() throws Exception {
        Path pki = directory.resolve("pki");
        CertificateAuthority authority = CertificateAuthority.create(pki, Clock.systemUTC());
        PeerIdentity gateway = new PeerIdentity(PeerRole.GATEWAY, "g1");
        authority.issue(DISK, List.of());
        authority.issue(gateway, List.of());
        authority.renew(DISK);
        assertThat(authority.issued()).hasSize(3).noneMatch(IssuedCertificate::revoked);
        assertThat(authority.revoke(DISK)).isEqualTo(2);
        assertThat(authority.revoke(DISK)).isZero();
        assertThatThrownBy(() -> authority.renew(DISK)).hasMessageContaining("was revoked");
        assertThatThrownBy(() -> authority.revoke(new PeerIdentity(PeerRole.ANALYST, "g1")))
                .hasMessageContaining("no certificate was issued to cyx://analyst/g1");
        assertThat(CertificateAuthority.open(pki, Clock.systemUTC()).issued())
                .filteredOn(IssuedCertificate::revoked)
                .hasSize(2)
                .allMatch(each -> each.subject().equals(DISK));
        assertThat(authority.revoke(gateway)).isEqualTo(1);
        X509CRL list = PemFiles.readRevocations(pki.resolve("ca.crl"));
        list.verify(PemFiles.readCertificate(pki.resolve("ca.crt")).getPublicKey());
        assertThat(list.getRevokedCertificates()).hasSize(3);
    }
}
