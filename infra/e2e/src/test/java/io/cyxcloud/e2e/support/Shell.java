package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs system commands for fault tests. */
public final class Shell {
    private Shell() {}

    /** Runs a command to completion, and fails the test with its output if it does not succeed. */
    public static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue())
                .as("%s: %s", String.join(" ", command), output)
                .isZero();
    }

    /** Sends a signal, such as {@code STOP}. */
    public static void signal(String name, ProcessHandle process) throws IOException {
        run("bash", "-c", "kill -" + name + " " + process.pid());
    }
}
