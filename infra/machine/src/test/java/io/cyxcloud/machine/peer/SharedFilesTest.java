package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.pki.PemFiles;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedFilesTest {
    private static final PeerIdentity GATEWAY = new PeerIdentity(PeerRole.GATEWAY, "m1");

    @Test
    void aDiskLeadsToTheServerUnlessOthersCouldForgeTheWay(@TempDir Path home) throws IOException {
        try (TestMachine machine = new TestMachine(home).found()) {
            Path disk = machine.disk(2);
            assertThat(RunDirectory.containing(machine.run().keyFile())).contains(machine.run());
            for (Path step :
                    List.of(disk.resolve("cluster"), home.resolve("run"), machine.run().root())) {
                assertThat(RunDirectory.ofDisk(disk)).contains(machine.run());
                Files.setPosixFilePermissions(step, PosixFilePermissions.fromString("rwx---rwx"));
                assertThat(RunDirectory.ofDisk(disk)).isEmpty();
                Files.setPosixFilePermissions(step, DurableFiles.PRIVATE_DIRECTORY.value());
            }
            Files.delete(machine.run().serverFile());
            assertThat(RunDirectory.ofDisk(disk)).isEmpty();
        }
    }

    @Test
    void theEndpointKeepsItsCertificateUntilItIsDue(@TempDir Path home) throws Exception {
        try (TestMachine machine = new TestMachine(home).found()) {
            X509Certificate first = certificate(machine, "a.lan");
            assertThat(certificate(machine.restart(), "a.lan")).isEqualTo(first);
            X509Certificate renamed = certificate(machine.restart(), "b.lan");
            assertThat(renamed.getSubjectAlternativeNames()).contains(List.of(2, "b.lan"));
        }
        Path stored = home.resolve("d1/cluster/endpoint/gateway-m1.crt");
        X509Certificate due = PemFiles.readCertificate(stored);
        new LocalCertificates(
                        home.resolve("d1/cluster/pki"),
                        Clock.offset(Clock.systemUTC(), Duration.ofDays(800)))
                .setEndpoint(GATEWAY, List.of("b.lan"));
        assertThat(PemFiles.readCertificate(stored).getNotAfter()).isAfter(due.getNotAfter());
    }

    @Test
    void clientsTrustEveryEndpointAndNoInternalCertificate(@TempDir Path home) throws Exception {
        try (TestMachine first = new TestMachine(home.resolve("a")).found();
                TestMachine second = new TestMachine(home.resolve("b")).join(first.invite())) {
            var trusted =
                    PemFiles.readCertificate(first.disk(1).resolve("cluster/endpoint/ca.crt"));
            trusted.verify(trusted.getPublicKey()); // a root, which no other CA can invalidate
            for (TestMachine machine : List.of(first, second)) {
                certificate(machine, "a.lan").verify(trusted.getPublicKey());
                var internal =
                        PemFiles.readCertificate(
                                machine.files().certificate(GATEWAY).certificate());
                assertThatThrownBy(() -> internal.verify(trusted.getPublicKey()))
                        .isInstanceOf(SignatureException.class);
            }
        }
    }

    private static X509Certificate certificate(TestMachine machine, String host)
            throws IOException {
        return PemFiles.readCertificate(
                machine.files()
                        .endpointCertificate(GATEWAY, List.of(host, machine.address))
                        .certificate());
    }
}
