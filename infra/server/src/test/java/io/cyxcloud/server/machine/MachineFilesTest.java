package io.cyxcloud.server.machine;

import static io.cyxcloud.server.machine.ServerEnvironment.clusterSecret;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterFile;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.protocol.PeerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineFilesTest {
    @Test
    void theSecretHasThreeSourcesAndMustStayOffTheDisks(@TempDir Path home) throws IOException {
        String text = "s".repeat(32);
        String name = ClusterSecret.VARIABLE;
        TestFiles.open(home, "a").close();
        Path file = TestFiles.write(home.resolve("a/cluster-secret"), text + "\n");
        Path link = Files.createSymbolicLink(home.resolve("cluster-secret"), file);
        ClusterSecret onDisk = clusterSecret(Map.of(name + "_FILE", link.toString()));
        ClusterSecret given = clusterSecret(Map.of(name, text));
        assertThat(
                        List.of(
                                onDisk,
                                given,
                                clusterSecret(Map.of("CREDENTIALS_DIRECTORY", home.toString()))))
                .allMatch(secret -> secret.current().equals(text));
        for (Map<String, String> invalid :
                List.of(
                        Map.of(name, text.substring(1)),
                        Map.of(ClusterSecret.PREVIOUS, text),
                        Map.of(name + "_FILE", link + ".missing"),
                        Map.of(name, text + "2", "CREDENTIALS_DIRECTORY", home.toString()))) {
            assertThatThrownBy(() -> clusterSecret(invalid)).isInstanceOf(OperatorException.class);
        }
        try (DiskSet disks =
                DiskSet.open(List.of(home.resolve("a")), List.of(), ClusterSecret.NONE)) {
            assertThatThrownBy(() -> onDisk.check(disks, home))
                    .hasMessageContaining("give away the cluster secret");
            assertThatThrownBy(() -> given.check(disks, home.resolve("a/run")))
                    .hasMessageContaining("give away the decrypted keys");
            assertThat(given.check(disks, home))
                    .singleElement()
                    .asString()
                    .contains("shares a drive");
            assertThat(given.check(disks, Path.of("/proc"))).isEmpty();
        }
    }

    @Test
    void emptiedDisksDoNotStartASecondClusterBesideTheFirst(@TempDir Path home) throws IOException {
        try (ServerSocket peer = new ServerSocket(16_321, 1, InetAddress.ofLiteral("127.29.2.2"))) {
            var ports = new PortBlock(peer.getLocalPort());
            MachineEntry other = MachineEntry.of(2, UUID.randomUUID(), "127.29.2.2", ports, 80);
            try (MachineFiles files = TestFiles.open(home, "a")) {
                files.roster().update(roster -> roster.withMachine(other));
            }
            DirectoryTree.delete(home.resolve("a"));

            assertThatThrownBy(() -> TestFiles.open(home, "a"))
                    .hasMessageContaining("remove --lost m1");
            assertThat(home.resolve("a")).doesNotExist();
        }
        try (MachineFiles files = TestFiles.open(home, "a")) {
            assertThat(files.isFounded()).isTrue();
        }
    }

    @Test
    void aRunDirectoryThatWasTakenOverIsNeitherWrittenNorEmptied(@TempDir Path home)
            throws IOException {
        Path bait;
        try (MachineFiles files = TestFiles.open(home, "a")) {
            DirectoryTree.delete(home.resolve("run"));
            files.shared().restoreRunDirectory();
            assertThat(files.run().keyFile()).exists();

            DirectoryTree.delete(home.resolve("run"));
            Files.createSymbolicLink(home.resolve("run"), Files.createDirectory(home.resolve("x")));
            bait = TestFiles.write(files.run().shared().resolve("bait"), "");
            assertThatThrownBy(files.shared()::restoreRunDirectory)
                    .hasMessageContaining("another user");
            assertThat(files.run().keyFile()).doesNotExist();
        }
        assertThat(bait).exists();
    }

    /** A cleaner of temporary files judges each file by its own age. */
    @Test
    void eachDeletedFileOfTheRunDirectoryIsRestored(@TempDir Path home) throws Exception {
        try (MachineFiles files = TestFiles.open(home, "a")) {
            RunDirectory run = files.run();
            List<String> failures = new ArrayList<>();
            AtomicInteger restorations = new AtomicInteger();
            var keeper = new RunDirectoryKeeper(files, failures::add);
            keeper.add(restorations::incrementAndGet);
            keeper.check();
            var _ = files.shared().certificate(new PeerIdentity(PeerRole.BROKER, "m1"));
            MachineEntry other =
                    MachineEntry.of(2, UUID.randomUUID(), "127.29.2.2", new PortBlock(16_321), 80);
            files.roster()
                    .update(roster -> roster.withMachine(other.withState(MachineState.REMOVED)));
            keeper.check();
            assertThat(restorations).as("new files cause no writes").hasValue(1);

            List<Path> all;
            try (Stream<Path> paths = Files.walk(run.root())) {
                all = paths.filter(Files::isRegularFile).toList();
            }
            assertThat(all).contains(run.pki().resolve("ca.refused"));
            for (Path file : all) {
                Files.delete(file);
                keeper.check();
                assertThat(file).exists();
                keeper.check();
            }
            DirectoryTree.delete(home.resolve("run"));
            keeper.check();
            assertThat(all).allMatch(Files::exists);
            assertThat(keeper.problem()).isEmpty();
            assertThat(failures).isEmpty();
        }
    }

    /** The roles reload their files at any time, also before the machine notices the takeover. */
    @Test
    void filesThatAnotherUserCouldHavePlantedAreNotLoaded(@TempDir Path home) throws Throwable {
        try (MachineFiles files = TestFiles.open(home, "a")) {
            RunDirectory run = files.run();
            TlsFiles tls = files.shared().certificate(new PeerIdentity(PeerRole.BROKER, "m1"));
            List<ThrowingCallable> loads =
                    List.of(
                            () -> TlsSnapshot.read(tls),
                            () -> PeerTls.self(tls),
                            () -> CertificateAuthority.open(run.pki(), Clock.systemUTC()),
                            () -> KeyFile.read(run.keyFile(), null),
                            () -> RootCredentials.read(run.credentials()),
                            () -> RosterFile.read(run.rosterFile()));
            Path base = home.resolve("run");
            Path moved = home.resolve("moved");

            Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwxrwxrwx"));
            loads.forEach(load -> assertThatThrownBy(load).hasMessageContaining("is not trusted"));
            Files.setPosixFilePermissions(base, DurableFiles.PRIVATE_DIRECTORY.value());

            Files.createSymbolicLink(base, Files.move(base, moved));
            loads.forEach(load -> assertThatThrownBy(load).hasMessageContaining("is not trusted"));
            Files.delete(base);
            Files.move(moved, base);

            for (ThrowingCallable load : loads) {
                load.call();
            }
            // Only root can give a directory away, so the test changes the expected owner.
            GuardedFiles.guard(base, (Integer) Files.getAttribute(base, "unix:uid") + 1L);
            loads.forEach(load -> assertThatThrownBy(load).hasMessageContaining("is not trusted"));
        }
    }

    @Test
    void theInternalPortsCannotChange(@TempDir Path home) throws IOException {
        TestFiles.open(home, "a").close();
        Path roster = home.resolve("a/cluster/roster.json");
        String before = Files.readString(roster);
        assertThatThrownBy(() -> TestFiles.open(home, 16_400, "a"))
                .hasMessageContaining("set it to 16321");
        try (var _ = new ServerSocket(16_321, 1, InetAddress.ofLiteral("127.29.2.1"))) {
            assertThatThrownBy(() -> TestFiles.open(home, 0, "a"))
                    .hasMessageContaining("machine.port cannot change");
        }
        assertThat(roster).hasContent(before);
        TestFiles.open(home, 0, "a").close();
    }
}
