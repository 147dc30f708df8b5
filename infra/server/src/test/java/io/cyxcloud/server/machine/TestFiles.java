package io.cyxcloud.server.machine;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.runtime.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Opens a machine's real disks, roster and keys, without the log or any role. */
final class TestFiles {
    private TestFiles() {}

    static MachineFiles open(Path home, String... disks) throws IOException {
        return open(home, 16_321, disks);
    }

    static MachineFiles open(Path home, int port, String... disks) throws IOException {
        // On its own loopback address, the ports are free.
        ConfigLoader settings =
                new ConfigLoader()
                        .set("machine.address", "127.29.2.1", "test")
                        .set("gateway.port", "16320", "test")
                        .set("machine.port", String.valueOf(port), "test");
        var options =
                new MachineOptions(
                        settings,
                        Stream.of(disks).map(home::resolve).toList(),
                        List.of(),
                        "",
                        "",
                        false,
                        Map.of("RUNTIME_DIRECTORY", home.resolve("run").toString()));
        return MachineFiles.open(options, settings.load(), false);
    }

    /** Creates a file and its directory. */
    static Path write(Path file, String text) throws IOException {
        DurableFiles.createParents(file);
        return Files.writeString(file, text);
    }
}
