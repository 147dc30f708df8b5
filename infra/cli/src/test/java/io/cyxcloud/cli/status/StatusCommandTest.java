package io.cyxcloud.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class StatusCommandTest {
    @Test
    void saysThatNoServerIsRunning(@TempDir Path directory) {
        assertThat(unavailable("--data=" + directory))
                .contains("no server of this user")
                .doesNotContain("certificate");
    }

    @Test
    void doesNotWaitForABrokerThatHangs() throws IOException {
        try (ServerSocket silent = new ServerSocket(0)) {
            assertThat(
                            unavailable(
                                    "--bootstrap=127.0.0.1:" + silent.getLocalPort(),
                                    "--set=kafka.properties=security.protocol=PLAINTEXT",
                                    "--timeout=1"))
                    .contains("did not respond within 1 s");
        }
    }

    @Test
    void aSlowStartShortensTheWaitForTheServer() {
        assertThat(StatusCommand.serverWait(300)).hasMillis(3_000);
        assertThat(StatusCommand.serverWait(2_000)).hasMillis(1_700);
        assertThat(StatusCommand.serverWait(9_000)).hasMillis(1_500);
    }

    private static String unavailable(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(
                        new CommandLine(new StatusCommand())
                                .setOut(new PrintWriter(out))
                                .execute(arguments))
                .isEqualTo(2);
        return out.toString();
    }
}
