package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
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

    /**
     * Runs {@code salvage}, asserts that it recovered all that it could identify, and returns its
     * output. The disks of a live cluster also hold the remains of writes and deletions.
     */
    public static String salvage(String... arguments) {
        StringWriter output = new StringWriter();
        String[] all =
                Stream.concat(Stream.of("salvage"), Stream.of(arguments)).toArray(String[]::new);
        int exitCode = run(output, all);
        boolean isUncertain = output.toString().contains("could not be identified");
        assertThat(exitCode).as("%s", output).isEqualTo(isUncertain ? 3 : 0);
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
