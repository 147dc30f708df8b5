package io.cyxcloud.e2e.docs;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.e2e.docs.MarkdownPage.CodeBlock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs the {@code sh} blocks of the pages that its arguments name, and exits with 1 if a command
 * fails. It is a separate process because the commands use paths relative to the working directory.
 * One JVM runs them all, to pay for startup only once.
 */
final class CommandRunner {
    static final String PASSED = "passed: ";

    private static final PrintStream REPORT = System.out;

    /** These wait only 3 s for the cluster's responses or for late shard acknowledgements. */
    private static final Set<String> RETRIED = Set.of("status", "verify");

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    private CommandRunner() {}

    public static void main(String[] files) throws IOException {
        boolean passed = true;
        for (String file : files) {
            for (CodeBlock block : MarkdownPage.read(Path.of(file)).blocks()) {
                Optional<String> name = block.directive("file");
                if (name.isPresent()) {
                    Files.writeString(Path.of(name.get()), block.text());
                }
                for (ShellCommand command : commandsToRun(block)) {
                    passed &=
                            RETRIED.contains(command.arguments().getFirst())
                                    ? runUntilPassed(file, command)
                                    : run(file, command);
                }
            }
        }
        System.exit(passed ? 0 : 1);
    }

    static List<ShellCommand> commandsToRun(CodeBlock block) {
        return block.directive("not run").isPresent() ? List.of() : block.commands();
    }

    private static boolean runUntilPassed(String page, ShellCommand command) {
        try {
            Awaitility.await()
                    .atMost(RETRY_TIMEOUT)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> run(page, command));
            return true;
        } catch (ConditionTimeoutException e) {
            return false; // Each attempt is in the report.
        }
    }

    private static boolean run(String page, ShellCommand command) throws IOException {
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        System.setOut(new PrintStream(captured, true, StandardCharsets.UTF_8));
        int exitCode =
                CyxCloud.commandLineFor(command.arguments().getFirst())
                        .execute(command.arguments().toArray(String[]::new));
        String output = captured.toString(StandardCharsets.UTF_8);
        if (command.outputFile().isPresent()) {
            Files.writeString(Path.of(command.outputFile().get()), output);
        }
        if (exitCode == 0 || (exitCode == 1 && isHealthReport(command, output))) {
            REPORT.println(PASSED + command);
            return true;
        }
        REPORT.printf("FAILED with %d in %s: %s%n%s%n", exitCode, page, command, output);
        return false;
    }

    /**
     * These commands work but exit with 1 when they have a finding. That depends on the machine's
     * limits and on the other users of the cluster, not on the documentation.
     */
    private static boolean isHealthReport(ShellCommand command, String output) {
        return switch (command.arguments().getFirst()) {
            case "status" -> output.contains("DEGRADED");
            case "doctor" -> output.contains("-> ");
            default -> false;
        };
    }
}
