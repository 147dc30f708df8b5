package io.cyxcloud.machine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server has no other guard against an empty log in place of a lost one. */
class LogDirectoriesTest {
    private final Path root;
    private final Disk withReplica;
    private final Disk other;

    LogDirectoriesTest(@TempDir Path root) throws IOException {
        this.root = root;
        try (DiskSet disks = open()) {
            var identity =
                    new MachineIdentity(UUID.randomUUID(), 1, disks.reserveMachineId(List.of()));
            Roster first = Roster.of(identity.cluster(), machine(1, identity.id()));
            LogDirectories.prepare(disks, activate(disks, identity, first));
            withReplica = disks.healthy().getFirst();
            other = disks.healthy().getLast();
        }
    }

    @Test
    void aRestartKeepsTheLog() throws IOException {
        Path identity = withReplica.log().resolve("meta.properties");
        String before = Files.readString(identity);
        restart();
        assertThat(identity).hasContent(before);
        assertThat(other.log()).doesNotExist();
    }

    @Test
    void oneIntactRosterKeepsALostLogFromBeingReplaced() throws IOException {
        DirectoryTree.delete(withReplica.log());
        Files.delete(withReplica.rosterFile());
        assertRefused("cyxcloud recover");
    }

    @Test
    void aReplacedDiskGetsNoEmptyLog() throws IOException {
        DirectoryTree.delete(withReplica.root());
        assertRefused("cyxcloud recover");
    }

    @Test
    void disksWithoutLogAndRosterAreNotANewCluster() throws IOException {
        DirectoryTree.delete(withReplica.log());
        Files.delete(withReplica.rosterFile());
        Files.delete(other.rosterFile());
        assertRefused("no disk has an intact cluster/roster.json");
    }

    @Test
    void theFirstOfSeveralMachinesLeavesALostLogToTheOthers() throws IOException {
        DirectoryTree.delete(withReplica.log());
        try (DiskSet disks = open()) {
            Roster stored = disks.storedRoster();
            Roster both = stored.merge(Roster.of(stored.cluster(), machine(2, UUID.randomUUID())));
            RosterStore roster = activate(disks, disks.identity().orElseThrow(), both);

            LogDirectories.prepare(disks, roster);

            assertThat(roster.current().log()).isEqualTo(stored.log());
            assertThat(disks.healthy()).allSatisfy(disk -> assertThat(disk.log()).doesNotExist());
        }
    }

    /** The second attempt starts from what the first has written. */
    private void assertRefused(String reason) {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(this::restart).hasMessageContaining(reason);
        }
    }

    private void restart() throws IOException {
        try (DiskSet disks = open()) {
            LogDirectories.prepare(
                    disks, activate(disks, disks.identity().orElseThrow(), disks.storedRoster()));
        }
    }

    private DiskSet open() throws IOException {
        return DiskSet.open(
                List.of(root.resolve("a"), root.resolve("b")), List.of(), ClusterSecret.NONE);
    }

    private RosterStore activate(DiskSet disks, MachineIdentity identity, Roster initial)
            throws IOException {
        var run = new RunDirectory(Files.createDirectories(root.resolve("run")));
        RosterStore roster = RosterStore.open(disks, run, identity, initial);
        disks.activate(roster, _ -> {});
        return roster;
    }

    private static MachineEntry machine(int number, UUID id) {
        return MachineEntry.of(number, id, "127.0.0." + number, new PortBlock(17_000), 1);
    }
}
