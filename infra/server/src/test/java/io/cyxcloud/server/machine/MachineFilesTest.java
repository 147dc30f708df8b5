package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineFilesTest {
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
}
