package io.cyxcloud.machine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.log.core.BrokerIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtherReplicasTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    present present; false; starts
                    present away;    false; starts
                    present emptied; false; starts
                    away;            false; --resume m1-d2', which loses nothing
                    away away;       false; --resume m1-d2,m1-d3 --accept-loss
                    emptied away;    false; --resume m1-d3 --accept-loss
                    emptied emptied; false; cyxcloud recover --damaged
                    emptied;         false; cyxcloud recover --damaged
                    present present; true;  starts
                    present emptied; true;  starts
                    present away;    true;  --lost m1-d3
                    """)
    void startsOrNamesTheCommandThatResumes(String states, boolean needsAll, String expected)
            throws IOException {
        MachineEntry machine =
                MachineEntry.of(1, new UUID(0, 1), "127.0.0.1", new PortBlock(1), 80);
        Set<Integer> voters = new HashSet<>();
        for (String state : ("present " + states).split(" ", -1)) {
            int number = voters.size() + 1;
            DiskName name = new DiskName(1, number);
            int id = BrokerIds.unused(name, List.of()).orElseThrow();
            voters.add(id);
            machine =
                    machine.withDisk(
                            new DiskEntry(
                                    number,
                                    new UUID(1, number),
                                    DiskState.ACTIVE,
                                    "",
                                    "",
                                    "",
                                    number - 1,
                                    1,
                                    false));
            Path identity =
                    Files.createDirectory(directory.resolve(name.toString()))
                            .resolve("meta.properties");
            if (state.equals("present")) {
                Files.writeString(identity, "cluster.id=log\nnode.id=" + id);
            } else if (state.equals("away")) {
                Files.createDirectory(identity); // every read fails
            }
        }
        var others =
                new OtherReplicas(
                        new DiskName(1, 1),
                        false,
                        Roster.of(new UUID(0, 0), machine).withNewLog("log"),
                        disk -> new ReplicaFiles(directory.resolve(disk.toString())));

        assertThat(others.missing(voters, others.peers(), needsAll).orElse("starts"))
                .contains(expected);
    }
}
