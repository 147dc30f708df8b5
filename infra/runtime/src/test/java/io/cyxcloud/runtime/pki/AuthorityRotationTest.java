package io.cyxcloud.runtime.pki;

import static io.cyxcloud.runtime.pki.RotationPhase.CANCEL;
import static io.cyxcloud.runtime.pki.RotationPhase.REISSUE;
import static io.cyxcloud.runtime.pki.RotationPhase.RETIRE;
import static io.cyxcloud.runtime.pki.RotationPhase.TRUST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.tls.Pem;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityRotationTest {
    private static final PeerIdentity DISK = new PeerIdentity(PeerRole.DISK, "n1");
    private static final PeerIdentity REVOKED = new PeerIdentity(PeerRole.DISK, "n2");
    private static final PeerIdentity ANALYST = new PeerIdentity(PeerRole.ANALYST, "ann");

    private final CertificateAuthority old;
    private final AuthorityRotation rotation;
    private final TlsFiles disk;

    AuthorityRotationTest(@TempDir Path directory) throws Exception {
        old = CertificateAuthority.create(directory, Clock.systemUTC());
        rotation = new AuthorityRotation(directory, Clock.systemUTC());
        disk = old.issue(DISK, List.of("10.0.0.1"));
    }

    @Test
    void processesInAdjacentPhasesAcceptEachOther() throws Exception {
        var revoked = TlsSnapshot.read(old.issue(REVOKED, List.of())).certificate();
        old.revoke(REVOKED);
        Files.delete(old.issue(ANALYST, List.of()).certificate());
        TlsSnapshot original = TlsSnapshot.read(disk);
        for (RotationPhase phase : List.of(TRUST, TRUST, REISSUE, REISSUE, RETIRE)) {
            TlsSnapshot before = TlsSnapshot.read(disk);
            assertThat(rotation.run(phase))
                    .isEqualTo(phase == TRUST ? List.of() : List.of(ANALYST));
            TlsSnapshot after = TlsSnapshot.read(disk);
            assertThat(before.isRevoked(after.certificate())).isFalse();
            assertThat(after.isRevoked(before.certificate())).isFalse();
            assertThat(after.isRevoked(revoked)).isTrue();
            assertThat(after.isRevoked(original.certificate())).isEqualTo(phase == RETIRE);
        }
        assertThat(old.issued()).extracting(IssuedCertificate::subject).containsExactly(DISK);
        assertThat(rotation.directory().resolve("ca.key"))
                .content()
                .doesNotContain(Pem.of(old.key()));
    }

    @Test
    void aDeletedListReadmitsNobodyAndBlocksNoRotation() throws Exception {
        var revoked = TlsSnapshot.read(old.issue(REVOKED, List.of())).certificate();
        var refused = TlsSnapshot.read(old.issue(ANALYST, List.of())).certificate();
        old.revoke(REVOKED);
        String name = refused.getSubjectX500Principal().getName().substring("CN=".length());
        Path names = Files.writeString(rotation.directory().resolve("ca.refused"), name);
        TlsSnapshot before = TlsSnapshot.read(disk);

        Files.delete(names);
        Files.delete(TlsSnapshot.revocationListPath(disk));
        rotation.run(TRUST);

        TlsSnapshot after = before.reload().reload();
        assertThat(after.authorities()).hasSize(2);
        assertThat(List.of(revoked, refused))
                .allMatch(after::isRevoked)
                .noneMatch(TlsSnapshot.read(disk)::isRevoked);
    }

    @Test
    void enforcesTheOrder() throws Exception {
        assertThatThrownBy(() -> rotation.run(RETIRE)).hasMessageContaining("no rotation");
        rotation.run(TRUST);
        assertThatThrownBy(() -> rotation.run(RETIRE))
                .hasMessageContaining("next phase is reissue");
        rotation.run(CANCEL);
        assertThat(TlsSnapshot.read(disk).authorities()).containsExactly(old.certificate());
        rotation.run(TRUST);
        rotation.run(REISSUE);
        assertThatThrownBy(() -> rotation.run(CANCEL)).hasMessageContaining("next phase is retire");
    }

    @Test
    void repeatsAPhaseWhoseLastWriteWasLost() throws Exception {
        for (RotationPhase phase : List.of(TRUST, REISSUE, RETIRE)) {
            Path last = phase == REISSUE ? disk.key() : disk.authority();
            String before = Files.readString(last);
            rotation.run(phase);
            Files.writeString(last, before);
            rotation.run(phase);
        }
        TlsSnapshot files = TlsSnapshot.read(disk);
        assertThat(files.authorities()).hasSize(1).doesNotContain(old.certificate());
        assertThat(files.isRevoked(files.certificate())).isFalse();
    }
}
