package io.cyxcloud.machine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogStampsTest {
    @Test
    void aRollbackShowsAndIsNotCoveredUp(@TempDir Path root) throws IOException {
        try (DiskSet disks =
                DiskSet.open(List.of(root.resolve("a")), List.of(), ClusterSecret.NONE)) {
            var identity =
                    new MachineIdentity(UUID.randomUUID(), 1, disks.reserveMachineId(List.of()));
            Roster first =
                    Roster.of(
                            identity.cluster(),
                            MachineEntry.of(
                                    1, identity.id(), "127.0.0.1", new PortBlock(17_000), 1));
            var run = new RunDirectory(Files.createDirectory(root.resolve("run")));
            RosterStore roster = RosterStore.open(disks, run, identity, first);
            disks.activate(roster, _ -> {});
            Disk disk = disks.healthy().getFirst();
            LogStamps stamps = new LogStamps(disks, roster);
            Map<Disk, LongConsumer> serving = Map.of(disk, _ -> {});

            append(disk, Topics.OBJECT_COMMANDS);
            stamps.advance(serving);
            append(disk, Topics.HEARTBEATS);
            stamps.advance(serving);
            assertThat(LogStamps.recorded(roster.current(), disk)).as("while idle").isEqualTo(1);

            Roster atSnapshot = roster.current();
            append(disk, Topics.OBJECT_COMMANDS);
            stamps.advance(serving);
            LogStamps.write(disk, 1);
            append(disk, Topics.OBJECT_COMMANDS);
            stamps.advance(serving);

            assertThat(LogStamps.read(disk)).isEqualTo(1);
            Roster movedTwice =
                    atSnapshot.withMachine(1, one -> one.withAddress("::1").withAddress("::2"));
            assertThat(LogStamps.recorded(movedTwice.merge(roster.current()), disk)).isEqualTo(2);
        }
    }

    private static void append(Disk disk, Topic<?> topic) throws IOException {
        Path partition = Files.createDirectories(disk.log().resolve(topic.name() + "-0"));
        Files.writeString(
                partition.resolve("0.log"),
                "x",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
