package io.cyxcloud.e2e.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.cli.dev.DevDatabase;
import io.cyxcloud.server.process.StartupWatch;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL is a daemon, not a child process, and must still end with its cluster. */
@Tag("faults")
class DevDatabaseIT {
    private static final String STARTED = "database started";
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    @Test
    void postgresEndsWhenItsClusterIsKilled(@TempDir Path directory) throws IOException {
        Path output = directory.resolve("owner.out");
        Path pidFile = directory.resolve("postgres/files/postmaster.pid");
        Process owner =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Owner.class.getName(),
                                directory.resolve("postgres").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            await().atMost(WAIT_MAX)
                    .until(() -> !owner.isAlive() || Files.readString(output).contains(STARTED));
            assertThat(pidFile).as(Files.readString(output)).exists();
        } finally {
            owner.destroyForcibly();
        }

        // the server deletes this file as the last step of its shutdown
        await().atMost(WAIT_MAX).until(() -> Files.notExists(pidFile));
    }

    /** Stands in for {@code cyxcloud dev --projection}. */
    public static final class Owner {
        private Owner() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            int port;
            try (ServerSocket free = new ServerSocket(0)) {
                port = free.getLocalPort();
            }
            StartupWatch startup = new StartupWatch(WAIT_MAX, System.out::println);
            try (var _ = DevDatabase.start(Path.of(arguments[0]), port, startup)) {
                System.out.println(STARTED);
                var _ = System.in.read();
            }
        }
    }
}
