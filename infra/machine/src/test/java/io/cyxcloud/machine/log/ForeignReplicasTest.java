package io.cyxcloud.machine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignReplicasTest {
    private static final MachineIdentity MACHINE =
            new MachineIdentity(new UUID(0, 0), 1, new UUID(0, 1));
    private static final Roster BEFORE =
            Roster.of(
                            MACHINE.cluster(),
                            MachineEntry.of(1, MACHINE.id(), "127.0.0.1", new PortBlock(1), 80))
                    .withNewLog("old");
    private static final Roster RECOVERED = BEFORE.merge(BEFORE.withNewLog("new"));

    private final Disk disk;

    ForeignReplicasTest(@TempDir Path root) throws IOException {
        disk =
                new Disk(
                        root,
                        new DiskLabel(DataFormat.LAYOUT.version(), MACHINE, 1, new UUID(1, 1)));
        Files.createDirectories(disk.log());
        Files.writeString(disk.log().resolve("meta.properties"), "node.id=1\ncluster.id=old\n");
    }

    @Test
    void anUnusedReplicaOfTheCurrentLogIsDeleted() throws IOException {
        assertThat(ForeignReplicas.hasCurrent(disk, BEFORE)).isTrue();
        ForeignReplicas.discard(disk, BEFORE);
        assertThat(disk.log().getParent()).isEmptyDirectory();
    }

    @Test
    void aReplicaOfAnEarlierLogIsSetAsideAndReported() throws IOException {
        assertThat(ForeignReplicas.hasCurrent(disk, RECOVERED)).isFalse();
        ForeignReplicas.discard(disk, RECOVERED);
        ForeignReplicas.discard(disk, RECOVERED);

        Path aside = disk.log().resolveSibling("m1-d1.set-aside-1");
        assertThat(aside.resolve("meta.properties")).exists();
        assertThat(disk.log()).doesNotExist();
        assertThat(ForeignReplicas.warnings(disk))
                .singleElement()
                .asString()
                .startsWith(aside.toString());
    }

    @Test
    void aReplicaOfAnUnknownLogIsKept() throws IOException {
        Files.writeString(disk.log().resolve("meta.properties"), "");
        ForeignReplicas.discard(disk, RECOVERED);
        assertThat(disk.log().resolveSibling("m1-d1.set-aside-1/meta.properties")).exists();
    }
}
