package io.cyxcloud.cli.options;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.tools.transfer.TransferProgress;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Terminal interaction for commands: confirmation prompts, progress and results. */
public final class Terminal {
    /** Includes the characters that reverse the direction of text. */
    private static final Pattern CONTROLS =
            Pattern.compile("[\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069]");

    private Terminal() {}

    /**
     * Prompts for confirmation and returns whether the user agreed.
     *
     * @throws OperatorException if there is no terminal
     */
    public static boolean confirm(String prompt) {
        Console console =
                console()
                        .orElseThrow(() ->
                                new OperatorException(
                                        "cannot prompt for confirmation without a terminal; use"
                                                + " --yes"));
        String response = console.readLine("%s? [y/N] ", prompt);
        return response != null && response.strip().equalsIgnoreCase("y");
    }

    /** Returns the console if it is an interactive terminal. */
    private static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    public static TransferProgress progress(CommandSpec spec, int fileCount, long byteCount) {
        return new TransferProgress(
                spec.commandLine().getErr(), console().isPresent(), fileCount, byteCount);
    }

    /** Prints a line in place of any progress bar, if there is a terminal. */
    static void noteProgress(String line) {
        console().ifPresent(terminal -> terminal.printf("\r\033[K%s%n", line));
    }

    /** Prints a line to stdout at once. */
    public static void print(CommandSpec spec, Object line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Prints text that has its own line ends to stdout at once. */
    public static void write(CommandSpec spec, String text) {
        spec.commandLine().getOut().print(text);
        spec.commandLine().getOut().flush();
    }

    /** Prints a line to stderr at once. */
    public static void note(CommandSpec spec, String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    /** Prints a command's result: as JSON to stdout, or as text to stderr. */
    public static void printResult(CommandSpec spec, boolean json, Record result) {
        PrintWriter out = json ? spec.commandLine().getOut() : spec.commandLine().getErr();
        out.println(json ? EventJson.render(result) : result);
        out.flush();
    }

    /** Escapes control characters so that a key always occupies one line. */
    public static String escape(String key) {
        return escapeControls(key.replace("\\", "\\\\"));
    }

    /** Like {@link #escape}, but keeps backslashes, so that a line of JSON keeps its value. */
    public static String escapeControls(String text) {
        return CONTROLS.matcher(text)
                .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
    }

    /**
     * Throws a usage error if an option is given together with any of the others.
     *
     * @param spec the running command, or one of its parents
     */
    public static void requireAlone(CommandSpec spec, String option, String... others) {
        CommandLine command = spec.commandLine().getParseResult().asCommandLineList().getLast();
        var given = command.getParseResult();
        for (String other : others) {
            boolean isGiven =
                    other.startsWith("-")
                            ? given.hasMatchedOption(other)
                            : given.matchedPositionals().stream()
                                    .anyMatch(one -> one.paramLabel().equals(other));
            if (isGiven && given.hasMatchedOption(option)) {
                throw new ParameterException(command, option + " cannot be combined with " + other);
            }
        }
    }
}
