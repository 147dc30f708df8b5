package io.cyxcloud.e2e.server;

import static org.awaitility.Awaitility.await;

import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A control group with a memory limit and no swap, as a container has. Needs root. */
final class MemoryLimit implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final Path group;

    MemoryLimit(long bytes) throws IOException {
        String name = "cyxcloud-test-" + ProcessHandle.current().pid();
        Optional<String> version1 = ownGroup(":memory:");
        if (version1.isPresent()) {
            group =
                    Files.createDirectory(
                            existing(ROOT.resolve("memory"), version1.get()).resolve(name));
            set("memory.limit_in_bytes", bytes);
            set("memory.swappiness", 0);
        } else {
            // In version 2, a group with processes cannot have limited children.
            Path own = existing(ROOT, ownGroup("0::").orElseThrow());
            group =
                    Files.createDirectory(
                            own.equals(ROOT) ? own.resolve(name) : own.resolveSibling(name));
            set("memory.max", bytes);
            if (Files.exists(group.resolve("memory.swap.max"))) {
                set("memory.swap.max", 0);
            }
        }
    }

    /** Returns the prefix of a command line that runs inside the group. */
    List<String> wrapper() {
        return List.of(
                "sh", "-ec", "echo $$ > $0; exec \"$@\"", group.resolve("cgroup.procs").toString());
    }

    /** Removes the group. Its processes must have been killed. */
    @Override
    public void close() {
        await().atMost(TestServer.WAIT_MAX)
                .ignoreExceptions()
                .untilAsserted(() -> Files.delete(group));
    }

    private void set(String file, long value) throws IOException {
        Files.writeString(group.resolve(file), String.valueOf(value));
    }

    /** A container sees its own group as the root. */
    private static Path existing(Path root, String path) {
        Path own = root.resolve(path.substring(1));
        return Files.isDirectory(own) ? own : root;
    }

    private static Optional<String> ownGroup(String marker) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .filter(line -> line.contains(marker))
                .map(line -> line.substring(line.indexOf('/')))
                .findFirst();
    }
}
