package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Runs system commands for fault tests. */
public final class Shell {
    private Shell() {}

    /** Runs a command to completion, and fails the test with its output if it does not succeed. */
    public static void run(String... command) throws IOException {
        var _ = output(command);
    }

    /** Like {@link #run}, and returns what the command has printed. */
    public static String output(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue())
                .as("%s: %s", String.join(" ", command), output)
                .isZero();
        return output;
    }

    /** Like {@link #run}, for a script that ends at its first error. */
    public static void script(String script, Object... arguments) throws IOException {
        run(
                Stream.concat(
                                Stream.of("sh", "-ec", script, "sh"),
                                Stream.of(arguments).map(String::valueOf))
                        .toArray(String[]::new));
    }

    /** Sends a signal, such as {@code STOP}. */
    public static void signal(String name, ProcessHandle process) throws IOException {
        run("bash", "-c", "kill -" + name + " " + process.pid());
    }
}
