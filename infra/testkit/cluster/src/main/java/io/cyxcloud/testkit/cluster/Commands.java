package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** Runs {@code cyxcloud} commands in this process. */
public final class Commands {
    private Commands() {}

    /** Runs a command, asserts that it succeeds, and returns its output. */
    public static String output(String... arguments) {
        return output(0, arguments);
    }

    /** Runs a command, asserts its exit code, and returns its output. */
    public static String output(int exitCode, String... arguments) {
        StringWriter output = new StringWriter();
        assertThat(run(output, arguments)).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    /** Returns the exit code. */
    public static int run(StringWriter output, String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        return line.execute(arguments);
    }
}
