package io.cyxcloud.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.machine.core.MachineIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerInfoTest {
    private static final MachineIdentity MACHINE =
            new MachineIdentity(new UUID(1, 2), 3, new UUID(4, 5));

    @Test
    void commandsReadWhatTheServerWrote(@TempDir Path directory) throws IOException {
        RunDirectory run = new RunDirectory(directory);
        var server =
                new ServerInfo(
                        MACHINE,
                        7,
                        1L << 41,
                        "::1",
                        "http://[::1]:9",
                        "https://h",
                        "/s3.crt",
                        "http://h:8",
                        "http://[::1]:8",
                        "jdbc:postgresql:db",
                        "prod.",
                        List.of("/a", "/b"));

        run.announce(server);
        new DiskLabel(1, MACHINE, 2, new UUID(6, 7)).write(directory);

        assertThat(run.serverInfo()).contains(server);
        assertThat(DiskLabel.ownerOf(directory)).contains(MACHINE);
    }

    @Test
    void aKilledServerDoesNotRunWhileItsParentIgnoresIt() throws IOException {
        Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec cat").start();
        try {
            long pid = Long.parseLong(parent.inputReader().readLine());
            ProcessHandle child = ProcessHandle.of(pid).orElseThrow();
            long startedMs = child.info().startInstant().orElseThrow().toEpochMilli();
            var server =
                    new ServerInfo(
                            MACHINE, pid, startedMs, "", "", "", "", "", "", "", "", List.of());
            await().until(server::runs);

            child.destroyForcibly();

            await().until(() -> !server.runs());
        } finally {
            parent.destroyForcibly();
        }
    }

    @Test
    void incompleteFilesCountAsAbsent(@TempDir Path directory) throws IOException {
        RunDirectory run = new RunDirectory(directory);
        assertThat(DiskLabel.ownerOf(directory)).isEmpty();

        Files.writeString(run.serverFile(), CheckedJson.encode(Map.of("machine", MACHINE)));
        Files.writeString(
                directory.resolve(DiskLabel.FILE_NAME),
                CheckedJson.encode(Map.of("machine", "m3")));

        assertThat(run.serverInfo()).isEmpty();
        assertThat(DiskLabel.ownerOf(directory)).isEmpty();
    }
}
