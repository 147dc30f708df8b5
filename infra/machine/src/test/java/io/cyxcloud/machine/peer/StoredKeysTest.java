package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.KeyProtection;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.CheckedJson;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredKeysTest {
    private static final String OLD = "o".repeat(32);
    private static final String NEW = "n".repeat(32);

    /** All disks have the same secret, but the run directory is beside them. */
    private static final String AGREED = "The cluster secret does not protect m1-d1, m1-d2";

    private final TestMachine machine;
    private final TestMachine other;

    StoredKeysTest(@TempDir Path home) {
        machine = new TestMachine(home.resolve("a"));
        other = new TestMachine(home.resolve("b"));
    }

    @AfterEach
    void stop() {
        machine.close();
        other.close();
    }

    @Test
    void aMissingOrWrongSecretChangesNothingAndDamageIsRepaired() throws IOException {
        String keys = with(OLD, "").found().keys();
        assertRefused("", "", "secret is missing");
        assertRefused(NEW, "", "wrong cluster secret");
        assertRefused(NEW, "none", "wrong cluster secret");
        for (int disk = 1; disk <= 2; disk++) {
            Files.writeString(ledger(disk), Files.readString(ledger(disk)).replace('A', 'B'));
            assertThat(with(OLD, "").restart().keys()).isEqualTo(keys);
        }
        ObjectNode fields = CheckedJson.read(ledger(1), ObjectNode.class);
        Files.writeString(ledger(1), CheckedJson.encode(fields.put("generation", 7)));
        assertRefused(OLD, "", "wrong cluster secret");
        Files.writeString(ledger(1), CheckedJson.encode(fields.put("encryption", 2)));
        assertRefused(OLD, "", "later version");
    }

    @Test
    void addingASecretNeedsConsentSurvivesACrashAndLeavesNoPlainKey() throws IOException {
        String keys = machine.found().keys();
        var _ = endpointKey();
        assertThat(protection()).startsWith("No cluster secret");
        Files.writeString(machine.disk(2).resolve("cluster/pki/.1.part"), "PRIVATE KEY");
        Map<Path, String> plain = files(machine.disk(2).resolve("cluster"));
        assertRefused(OLD, "", "_PREVIOUS=none");
        with(OLD, "none").restart().close();
        for (Map.Entry<Path, String> file : plain.entrySet()) {
            Files.writeString(file.getKey(), file.getValue());
        }

        assertRefused("", "", "secret is missing");
        assertThat(with(OLD, "").restart().keys()).isEqualTo(keys);
        assertThat(protection()).startsWith(AGREED);
        assertThat(disks().toString()).doesNotContain("PRIVATE KEY", "cyx-kek", "aws_secret");
        assertThat(machine.disk(1).resolve("cluster/endpoint/ca.crt")).exists();
    }

    @Test
    void plantedKeysAreNeverUsed() throws IOException {
        String keys = with(OLD, "").found().keys();
        Files.writeString(ledger(1), CheckedJson.encode(other.found().files().ledger()));
        Path planted = Files.writeString(ledger(1).resolveSibling("master.key"), other.keys());
        List<Path> copies = List.of(planted, ledger(2).resolveSibling("master.key"));
        Path decrypted = StoredKeys.newestKeyFile(copies, machine.secret);
        assertThat(decrypted).hasContent(keys);
        assertThat(Files.getAttribute(decrypted, "unix:nlink"))
                .as("names that outlive a kill")
                .isEqualTo(0);
        assertThat(with(OLD, "none").restart().keys()).isEqualTo(keys);
        assertThat(planted).doesNotExist();

        var _ = other.invite();
        Files.writeString(ledger(1), CheckedJson.encode(other.files().ledger()));
        assertRefused(OLD, "none", "may be forged");
        Files.writeString(ledger(2), Files.readString(ledger(1)));
        assertRefused(OLD, "", "someone has replaced");
    }

    @Test
    void aForgedRosterIsNeverUsed() throws IOException {
        Roster genuine = with(OLD, "").found().store().current();
        Path file = machine.disk(1).resolve("cluster/roster.json");
        ObjectNode forged = Json.MAPPER.valueToTree(genuine.withNewLog("forged"));
        for (String tag :
                List.of(CheckedJson.read(file, ObjectNode.class).path("hmac").asText(), "")) {
            machine.close();
            Files.writeString(file, CheckedJson.encode(forged.put("hmac", tag)));
            assertThat(with(OLD, "none").restart().store().current()).isEqualTo(genuine);
        }
        machine.close();
        Files.writeString(file, CheckedJson.encode(forged));
        Files.delete(machine.disk(2).resolve("cluster/roster.json"));
        assertRefused(OLD, "", "someone has replaced");
    }

    @Test
    void onlyTheDisksBesideTheKeysAreReportedAsUnprotected() throws IOException {
        MachineEntry self = with(OLD, "").found().store().self();
        for (int disk = 1; disk <= 2; disk++) {
            self =
                    machine.files()
                            .withSecretId(
                                    self.withDisk(disk, one -> one.withLocation("other", "", "")));
            assertThat(KeyProtection.describe(machine.store().current().withMachine(self)))
                    .contains(
                            disk == 1
                                    ? "does not protect m1-d2:"
                                    : "encrypts the keys on every disk");
        }
        assertThat(RunDirectory.bases(Map.of()).getFirst()).hasParentRaw(Path.of("/dev/shm"));
    }

    @Test
    void theKeysOfAToolEndWithItsPipe() throws IOException {
        machine.found().close();
        Process cleaner = machine.run().deleteKeysOnExit();
        assertThat(machine.run().keyFile()).exists();
        cleaner.getOutputStream().close();
        cleaner.onExit().join();
        assertThat(machine.run().shared()).doesNotExist();
    }

    @Test
    void aRunDirectoryInUseDoesNotAge() throws IOException {
        RunDirectory run = with(OLD, "").found().run();
        FileTime old = FileTime.fromMillis(0);
        Files.setLastModifiedTime(run.root(), old);
        run.claim();
        assertThat(Files.getLastModifiedTime(run.root())).isGreaterThan(old);
    }

    @Test
    void aDiskThatMissesAChangeCatchesUpButCannotUndoIt() throws IOException {
        String keys = with(OLD, "").found().keys();
        String endpointKey = endpointKey();
        SharedFiles outdated = machine.files();
        machine.close();
        Path away = Files.move(machine.disk(2), machine.home.resolve("away"));
        Files.createFile(machine.disk(2));
        with(NEW, OLD).restart().close();
        assertThat(protection()).contains("differs", "on m1-d2");
        Files.delete(machine.disk(2));
        Files.move(away, machine.disk(2));

        assertRefused(OLD, "", "wrong cluster secret");
        assertThatThrownBy(() -> outdated.copyTo(machine.disk(1).resolve("cluster")))
                .hasMessageContaining("wrong cluster secret");
        assertThat(with(NEW, "").restart().keys()).isEqualTo(keys);
        assertThat(protection()).startsWith(AGREED);
        assertThat(endpointKey()).isEqualTo(endpointKey);
        assertThat(disks().toString()).doesNotContain("PRIVATE KEY", "\"generation\" : 1");
    }

    @Test
    void aJoinNeedsTheSameSecretAndMachinesChangeItInTurn() throws IOException {
        String token = machine.found().invite();
        other.secret = new ClusterSecret(NEW, "", List.of());
        assertThatThrownBy(() -> other.join(token)).hasMessageContaining("the cluster has none");
        var _ = with(OLD, "none").restart();
        assertThatThrownBy(() -> other.join(token))
                .hasMessageContaining("a different cluster secret");
        other.secret = ClusterSecret.NONE;
        assertThatThrownBy(() -> other.join(token)).hasMessageContaining("no cluster secret");
        assertThat(machine.store().current().members()).hasSize(1);
        other.secret = new ClusterSecret(OLD, "", List.of());
        assertThat(other.join(token).keys()).isEqualTo(machine.keys());

        var _ =
                with(NEW, OLD)
                        .restart()
                        .admin()
                        .edit(
                                true,
                                copy ->
                                        Files.writeString(
                                                copy.resolve("keys/master.key"), "changed"));
        assertThat(protection()).contains("differs", "on m2-d1, m2-d2");
        other.secret = machine.secret;
        assertThat(other.restart().keys()).isEqualTo("changed");
        assertThat(KeyProtection.describe(other.store().current())).startsWith(AGREED);
    }

    @Test
    void readsTheFirstFormatInItsOwnClusterOnly(@TempDir Path directory) throws IOException {
        UUID cluster = new UUID(1, 2);
        String content = "AAECAwQFBgcICQoLcK++kRcz8M1v3/zjBXhXvAyU+X8=";
        String fields =
                """
                {"encryption": 1, "cluster": "%s", "generation": 1,
                 "accepted": {"sequence": 0, "round": 0, "machine": 0}, "content": "%s"}
                """
                        .formatted(cluster, content);
        Files.writeString(directory.resolve("a"), CheckedJson.encode(Json.MAPPER.readTree(fields)));
        Files.copy(directory.resolve("a"), directory.resolve("b"));
        var secret = new ClusterSecret(OLD, "", List.of());
        var stored = new StoredKeys(secret, cluster);

        assertThat(stored.readOwn(directory, List.of("a"))).containsEntry("a", "text");
        assertThat(stored.readOwn(directory, List.of("b"))).isEmpty();
        assertThat(new StoredKeys(secret, new UUID(1, 3)).readOwn(directory, List.of("a")))
                .isEmpty();
    }

    private TestMachine with(String current, String previous) {
        machine.secret = new ClusterSecret(current, previous, List.of());
        return machine;
    }

    private void assertRefused(String current, String previous, String reason) throws IOException {
        machine.close();
        List<Map<Path, String>> before = disks();
        assertThatThrownBy(with(current, previous)::restart)
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(reason);
        assertThat(disks()).isEqualTo(before);
    }

    @Test
    void aReplacedDiskIsReportedAsUnencryptedUntilItIsRemoved() throws IOException {
        machine.found().close();
        Files.move(machine.disk(2), machine.disk(3));
        Files.createDirectory(machine.disk(2));
        var _ = with(OLD, "none").restart();
        assertThat(protection()).contains("unencrypted keys on m1-d2;");
        machine.store()
                .updateSelf(self -> self.withDisk(2, disk -> disk.withState(DiskState.RETIRED)));
        assertThat(protection()).doesNotContain("m1-d2");
    }

    private String protection() {
        return KeyProtection.describe(machine.store().current());
    }

    private String endpointKey() throws IOException {
        var gateway = new PeerIdentity(PeerRole.GATEWAY, "m1");
        return Files.readString(
                machine.files().endpointCertificate(gateway, List.of(machine.address)).key());
    }

    private Path ledger(int disk) {
        return machine.disk(disk).resolve("cluster").resolve(StoredKeys.LEDGER);
    }

    private List<Map<Path, String>> disks() throws IOException {
        return List.of(
                files(machine.disk(1).resolve("cluster")),
                files(machine.disk(2).resolve("cluster")));
    }

    private static Map<Path, String> files(Path directory) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readString(file));
            }
        }
        return files;
    }
}
