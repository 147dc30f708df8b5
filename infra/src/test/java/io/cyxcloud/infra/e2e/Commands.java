package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.infra.CyxCloud;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/**
 * Runs {@code cyxcloud} commands in this process.
 */
final class Commands {
    private Commands() {}

    /**
 * Runs a command, asserts that it succeeds, and returns its output.
 */
    static String said(String... arguments) {
        return said(0, arguments);
    }

    /**
 * Runs a command, asserts its exit code, and returns its output.
 */
    static String said(int exitCode, String... arguments) {
        StringWriter said = new StringWriter();
        assertThat(run(said, arguments)).as("%s", said).isEqualTo(exitCode);
        return said.toString();
    }

    /** Returns the exit code. */
    static int run(StringWriter said, String... arguments) {
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(said, true));
        line.setErr(new PrintWriter(said, true));
        return line.execute(arguments);
    }
}
