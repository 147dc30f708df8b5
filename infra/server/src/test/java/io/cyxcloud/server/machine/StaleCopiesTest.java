package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskLabel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StaleCopiesTest {
    private final MachineIdentity machine = new MachineIdentity(new UUID(0, 1), 1, new UUID(0, 2));
    private final Disk first;
    private final Disk second;
    private DiskState secondState = DiskState.ACTIVE;

    StaleCopiesTest(@TempDir Path directory) throws IOException {
        first = new Disk(directory.resolve("1"), new DiskLabel(1, machine, 1, new UUID(1, 1)));
        second = new Disk(directory.resolve("2"), new DiskLabel(1, machine, 2, new UUID(1, 2)));
        Files.createDirectories(first.log());
        Files.createDirectories(first.state());
    }

    @Test
    void copiesInUseAreNotStale() {
        assertThat(find(first, second)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RETIRED")
    void anAbsentDiskMayHoldAnything(DiskState state) {
        secondState = state;
        assertThat(find(first)).get().asString().endsWith("'cyxcloud machine remove --lost m1-d2'");
    }

    @Test
    void aDiskThatTheOperatorHasRemovedIsNotAwaited() {
        secondState = DiskState.RETIRED;
        assertThat(find(first)).isEmpty();
    }

    private static DiskEntry entry(Disk disk, DiskState state) {
        return new DiskEntry(
                disk.number(), disk.id(), state, "", "", "", DiskEntry.NO_LOG_SLOT, 0, false);
    }

    @Test
    void aReturnedDiskKeepsItsReplicaForAWhile() throws IOException {
        Files.createDirectories(second.log());
        assertThat(find(first, second)).contains("m1-d2 has a log replica that is not running");
    }

    @Test
    void unusedStateCountsUntilItsDeletionIsComplete() throws IOException {
        Files.createDirectories(second.state());
        assertThat(find(first, second)).contains("m1-d2 has unused state stores");
        Files.move(second.state(), second.state().resolveSibling("m1-d2.deleted"));
        assertThat(find(first, second)).contains("m1-d2 has unused state stores");
        StateDisk.discard(second);
        assertThat(find(first, second)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"state/m1-d2", "state/m1-d1.old", "log/m1-d11", "log/copy", "shards/m2-d1"})
    void aCopyUnderAnotherNameCountsUntilItsFilesAreDeleted(String name) throws IOException {
        Path stray = first.root().resolve(name);
        Path file = Files.createFile(Files.createDirectories(stray.resolve("a")).resolve("b"));
        assertThat(find(first, second))
                .contains(stray + " is not used, and may hold purged data. Delete it");
        Files.delete(file);
        assertThat(find(first, second)).isEmpty();
    }

    private Optional<String> find(Disk... working) {
        return StaleCopies.find(
                MachineEntry.of(1, machine.id(), "127.0.0.1", new PortBlock(17_000), 9_000)
                        .withDisk(entry(first, DiskState.ACTIVE))
                        .withDisk(entry(second, secondState)),
                List.of(working),
                Set.of(first),
                Optional.of(first));
    }
}
