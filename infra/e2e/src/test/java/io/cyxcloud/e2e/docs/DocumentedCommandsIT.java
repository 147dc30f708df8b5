package io.cyxcloud.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the documented commands as printed, in a directory that looks like a checkout. */
@ExtendWith(SharedCluster.class)
class DocumentedCommandsIT {
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    @Test
    void commandsSucceed(TestCluster cluster, @TempDir Path checkout) throws Exception {
        Files.createSymbolicLink(checkout.resolve("data"), cluster.directory());
        copy("README.md", checkout);
        copy("docs", checkout);
        List<MarkdownPage> pages = MarkdownPage.all();
        Path report = checkout.resolve("report");

        Process runner = startRunner(pages, checkout, report);
        try {
            assertThat(runner.waitFor(WAIT_MAX)).as("%s", Files.readString(report)).isTrue();
        } finally {
            runner.destroyForcibly();
        }

        // The events command bypasses System.out, and its JSON lines would hide the failures.
        String output = Files.readString(report).replaceAll("(?m)^\\{.*\\R", "");
        assertThat(runner.exitValue()).as("%s", output).isZero();
        assertThat(output.lines().filter(line -> line.startsWith(CommandRunner.PASSED)))
                .isNotEmpty()
                .containsExactlyElementsOf(
                        pages.stream()
                                .flatMap(page -> page.blocks().stream())
                                .flatMap(block -> CommandRunner.commandsToRun(block).stream())
                                .map(command -> CommandRunner.PASSED + command)
                                .toList());
    }

    private static Process startRunner(List<MarkdownPage> pages, Path directory, Path report)
            throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--add-modules=jdk.incubator.vector",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:MetaspaceSize=256m",
                                "-Xmx512m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                CommandRunner.class.getName()));
        pages.forEach(page -> command.add(page.file().toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(report.toFile());
        // The developer's settings must not point the commands at another cluster.
        builder.environment().keySet().removeIf(name -> name.matches("(AWS|CYXCLOUD)_.*"));
        return builder.start();
    }

    private static void copy(String path, Path checkout) throws IOException {
        try (Stream<Path> files = Files.walk(MarkdownPage.ROOT.resolve(path))) {
            for (Path file : files.toList()) {
                Files.copy(file, checkout.resolve(MarkdownPage.ROOT.relativize(file)));
            }
        }
    }
}
