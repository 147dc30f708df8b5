package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDiskTest {
    private final MachineFiles files;
    private final List<Disk> both;
    private final Disk first;
    private final Disk second;

    StateDiskTest(@TempDir Path home) throws Exception {
        files = TestFiles.open(home, "a", "b");
        both = files.disks().healthy();
        first = both.getFirst();
        second = both.getLast();
        start(List.of(first)).choose(both, List.of(first)).orElseThrow().prepare();
        TestFiles.write(rows(first), "genuine");
    }

    @AfterEach
    void stop() {
        files.close();
    }

    @Test
    void newerStateOnAnotherDiskIsDeleted() throws Exception {
        TestFiles.write(rows(second), "forged");
        StateDisk.Choice choice = start(both).choose(both, both).orElseThrow();
        choice.prepare();
        assertThat(choice.disk()).isEqualTo(first);
        assertThat(rows(first)).hasContent("genuine");
        assertThat(StateDisk.isDiscarded(second)).isTrue();
    }

    @Test
    void aSuccessorStartsEmptyAndTheFailedDiskIsNotUsedAgain() throws Exception {
        StateDisk state = start(both);
        StateDisk.Choice earlier = state.choose(both, both).orElseThrow();
        TestFiles.write(rows(second), "forged");
        StateDisk.Choice choice = state.choose(List.of(second), List.of(second)).orElseThrow();
        choice.prepare();
        assertThat(rows(second)).doesNotExist();

        TestFiles.write(rows(second), "rebuilt");
        choice.prepare(); // for the second role
        earlier.prepare(); // a start that was abandoned
        TestFiles.write(rows(first), "forged");
        assertThat(start(both).choose(both, both).orElseThrow().disk()).isEqualTo(second);
        assertThat(rows(second)).hasContent("rebuilt");
        assertThat(StateDisk.isDiscarded(first)).isTrue();
    }

    @Test
    void aDiskThatWasAwayDoesNotRegainTheStateByStartingAlone(@TempDir Path home) throws Exception {
        files.close();
        String[] all = {"a", "b", "c", "d"};
        assertThat(runOn(home, all)).isEqualTo(4);
        assertThat(runOn(home, "a", "b", "c")).isEqualTo(3);
        TestFiles.open(home, "d").close(); // too few disks for the log
        assertThat(runOn(home, all)).isEqualTo(3);
    }

    @Test
    void aChangeThatACrashLeftOnOneDiskLosesToALaterRun(@TempDir Path home) throws Exception {
        files.close();
        String[] all = {"a", "b", "c", "d"};
        assertThat(runOn(home, "a", "b", "c")).isEqualTo(3);
        try (MachineFiles machine = TestFiles.open(home, all)) {
            machine.roster().confirm();
            List<Disk> unreached = machine.disks().healthy().subList(0, 3);
            byte[] before = Files.readAllBytes(unreached.getFirst().rosterFile());
            machine.roster().updateSelf(self -> self.withStateDisk(4));
            for (Disk disk : unreached) {
                Files.write(disk.rosterFile(), before);
            }
        }
        assertThat(runOn(home, "a", "b", "c")).isEqualTo(3);
        TestFiles.open(home, "d").close();
        try (MachineFiles machine = TestFiles.open(home, all)) {
            assertThat(machine.roster().self().stateDisk()).isEqualTo(3);
        }
    }

    @Test
    void anAbandonedStartDoesNotDeleteTheStateOfALaterOne() throws Exception {
        StateDisk state = start(both);
        List<Disk> only = List.of(second);
        StateDisk.Choice abandoned = state.choose(only, only).orElseThrow();
        var _ = state.choose(List.of(first), List.of(first));
        state.choose(only, only).orElseThrow().prepare();
        TestFiles.write(rows(second), "rebuilt");

        assertThatThrownBy(abandoned::prepare).hasMessageContaining("have left");
        assertThat(rows(second)).hasContent("rebuilt");
    }

    /** Returns the number of the disk on which a machine with a running log opens its state. */
    private static int runOn(Path home, String... names) throws Exception {
        try (MachineFiles machine = TestFiles.open(home, names)) {
            machine.roster().confirm();
            List<Disk> disks = machine.disks().healthy();
            var choice =
                    new StateDisk(machine.roster(), disks, disks)
                            .choose(disks, disks)
                            .orElseThrow();
            choice.prepare();
            TestFiles.write(rows(choice.disk()), "");
            return choice.disk().number();
        }
    }

    @Test
    void stateMovesToAPreferredDiskOnlyIfItCanBeCopied() throws IOException {
        List<Disk> preferred = List.of(second);
        Path obstacle = Files.createFile(second.state().resolveSibling(""));
        assertThat(start(preferred).choose(both, preferred).orElseThrow().disk()).isEqualTo(first);

        Files.delete(obstacle);
        assertThat(start(preferred).choose(both, preferred).orElseThrow().disk()).isEqualTo(second);
        assertThat(StateDisk.isDiscarded(first)).isTrue();
        var _ = start(both);
        assertThat(rows(second)).hasContent("genuine");
    }

    private StateDisk start(List<Disk> preferred) {
        return new StateDisk(files.roster(), both, preferred);
    }

    private static Path rows(Disk disk) {
        return disk.state().resolve("rows");
    }
}
