package io.cyxcloud.e2e.dev;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestInstallation;
import io.cyxcloud.testkit.cluster.TestPorts;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code cyxcloud dev} as a user does. Needs PostgreSQL. */
@Tag("faults")
class DevIT {
    @Test
    void servesCommandsAndLeavesNoProcessBehind(@TempDir Path directory) throws IOException {
        Path output = directory.resolve("dev.out");
        String data = "--data=" + directory.resolve("data");
        String port = "--port=" + TestPorts.next();
        Path postgresPid = directory.resolve("data/postgres/files/postmaster.pid");
        try (var dev =
                new CommandProcess(
                        output,
                        TestInstallation.SHORT_LIVED,
                        "dev",
                        data,
                        port,
                        "--disks=2",
                        "--projection")) {
            dev.await(() -> dev.output().contains("Ready in"));
            assertThat(dev.output()).contains("http://127.0.0.1:", "secret key", "psql -h");
            assertThat(dev.output()).doesNotContain("WARNING", " INFO ");
            Path details = Path.of(dev.output().replaceFirst("(?s).*details +in (\\S+).*", "$1"));
            dev.await(() -> Files.readString(details).contains("console on"));
            Commands.output("mb", "s3://first", data);
            dev.await(() -> Commands.run(new StringWriter(), "projection", data) == 0);
            assertThat(Commands.output(1, "dev", data)).contains("in use");
            assertThat(postgresPid).exists();
        }
        // PostgreSQL deletes this file as the last step of its shutdown.
        Awaitility.await().atMost(TestServer.WAIT_MAX).until(() -> Files.notExists(postgresPid));
        assertThat(Commands.output(1, "ls", data)).contains("no server of this user runs");
        assertThat(Commands.output(1, "dev", data, "--disks=1")).contains("already has 2");

        try (var dev =
                new CommandProcess(output, TestInstallation.SHORT_LIVED, "dev", data, port)) {
            dev.await(() -> dev.output().contains("2 disks"));
            assertThat(dev.stop()).as("SIGTERM during startup: %s", dev.output()).isZero();
        }
    }
}
