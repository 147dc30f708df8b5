package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryTest {
    @TempDir Path home;

    private List<Disk> disks = List.of();

    /** Three disks, of which the first two have a replica. */
    @BeforeEach
    void createCluster() throws IOException {
        try (MachineFiles files = TestFiles.open(home, "a", "b", "c")) {
            disks = files.disks().healthy();
            for (Disk disk : disks.subList(0, 2)) {
                TestFiles.write(replica(disk), "node.id=1\ncluster.id=old\n");
                files.roster()
                        .updateSelf(self ->
                                self.withDisk(
                                        disk.number(), one -> one.withLogSlot(disk.number())));
            }
            files.roster().update(roster -> roster.withNewLog("old"));
        }
    }

    @Test
    void aReplicaThatMayExistPreventsTheRecovery() throws IOException {
        try (MachineFiles files = TestFiles.open(home, "b", "c")) {
            assertRefused(files, List.of("m1-d1"), "m1-d2 is a replica of the log");
            Files.delete(replica(disks.get(1)));
            assertRefused(files, List.of(), "add '--lost m1-d1'");
            assertRefused(files, List.of("m1"), "m1 is listed");
            assertRefused(files, List.of("m1-d9"), "no such machine or disk");

            MachineEntry other =
                    MachineEntry.of(2, UUID.randomUUID(), "127.29.2.2", new PortBlock(16_321), 1)
                            .withDisk(
                                    new DiskEntry(
                                            1,
                                            UUID.randomUUID(),
                                            DiskState.ACTIVE,
                                            "",
                                            "",
                                            "",
                                            0,
                                            0,
                                            false));
            Roster two = files.roster().update(roster -> roster.withMachine(other));
            assertRefused(files, List.of("m1-d1"), "add '--lost m2-d1'");
            assertThat(
                            recovery(files, List.of("m1-d1", "m2-d1"))
                                    .declare(two, files.disks().rosters())
                                    .removedNames())
                    .containsExactly("m2", "m2-d1");
            Files.createDirectories(disks.get(1).shards());
            assertThat(
                            recovery(files, List.of("m1-d1", "m2"))
                                    .backupHolders(two, files.disks().rosters()))
                    .isEqualTo(
                            Map.of(
                                    new DiskId("m1-d1"),
                                    false,
                                    new DiskId("m1-d2"),
                                    true,
                                    new DiskId("m1-d3"),
                                    false,
                                    new DiskId("m2-d1"),
                                    false));
        }
    }

    @Test
    void aDiskAndItsCopyAreRefused() throws IOException {
        Disk original = disks.getLast();
        List<Disk> listed = List.of(original, new Disk(home.resolve("copy"), original.label()));
        try (MachineFiles files = TestFiles.open(home, "a", "b", "c")) {
            assertThatThrownBy(() ->
                            new Recovery(listed, List.of(), true)
                                    .declare(files.roster().current(), files.disks().rosters()))
                    .hasMessageContaining("are both disk m1-d3");
        }
    }

    @Test
    void damagedReplicasAreSetAside() throws IOException {
        try (MachineFiles files = TestFiles.open(home, "a", "b", "c")) {
            files.roster()
                    .update(own ->
                            new Recovery(disks, List.of(), true)
                                    .declare(own, files.disks().rosters()));
            LogReplicas.createEmpty(files.disks(), files.roster());
        }
        assertThat(disks.getFirst().log().resolveSibling("m1-d1.set-aside-1/meta.properties"))
                .content()
                .contains("cluster.id=old");
    }

    @Test
    void aDiskThatWasDeclaredLostIsLeftAsItIs() throws IOException {
        Files.delete(replica(disks.get(1)));
        try (MachineFiles files = TestFiles.open(home, "b", "c")) {
            files.roster()
                    .update(own ->
                            recovery(files, List.of("m1-d1"))
                                    .declare(own, files.disks().rosters()));
            LogReplicas.createEmpty(files.disks(), files.roster());
            assertThat(files.roster().current().log().number()).isEqualTo(2);
        }
        Disk lost = disks.getFirst();
        Files.delete(lost.keyFile());

        try (MachineFiles files = TestFiles.open(home, "a", "b", "c")) {
            assertThat(files.disks().healthy()).doesNotContain(lost);
            assertThat(new Recovery(disks, List.of(), true).members(files.roster().current()))
                    .isEqualTo(disks.subList(1, 3));
        }
        assertThat(replica(lost)).exists();
        assertThat(lost.keyFile()).as("it gets no more keys").doesNotExist();
    }

    private static Path replica(Disk disk) {
        return disk.log().resolve("meta.properties");
    }

    private static Recovery recovery(MachineFiles files, List<String> lost) {
        return new Recovery(files.disks().healthy(), lost, false);
    }

    private static void assertRefused(MachineFiles files, List<String> lost, String reason) {
        assertThatThrownBy(() ->
                        recovery(files, lost)
                                .declare(files.roster().current(), files.disks().rosters()))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(reason);
    }
}
