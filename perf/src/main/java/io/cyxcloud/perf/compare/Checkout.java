package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * A CyxCloud checkout, started through its own launcher.
 *
 * @param home the absolute path of the directory that contains the launcher
 */
record Checkout(String name, Path home) implements Product {
    static final Checkout OWN = new Checkout("CyxCloud", BenchServer.HOME);

    private static final Pattern RESTORED = Pattern.compile("restore +\\d+ +rows, ([\\d.,]+) s");

    /**
     * Returns the checkout that a command-line option names.
     *
     * @throws ParameterException if the directory has no launcher
     */
    static Checkout ofOption(CommandSpec spec, String name, String option, Path home) {
        if (!Files.isExecutable(home.resolve(BenchServer.LAUNCHER))) {
            throw new ParameterException(
                    spec.commandLine(),
                    option + ": " + home + " is not a CyxCloud checkout: it has no launcher");
        }
        return new Checkout(name, home.toAbsolutePath());
    }

    @Override
    public String description() throws InterruptedException {
        String version =
                ServerProcess.firstLineOf(
                                "git", "-C", home.toString(), "describe", "--always", "--dirty")
                        .orElse("unknown version");
        String options = System.getenv(BenchServer.JAVA_OPTIONS);
        return version + ", " + (options == null ? "default settings" : "JVM options " + options);
    }

    @Override
    public BenchServer start(Layout layout, int diskCount, Path directory)
            throws IOException, InterruptedException {
        List<String> options =
                layout == Layout.TCP ? List.of("--set=net.transport=tcp") : List.of();
        return BenchServer.start(name, home, directory, diskCount, options);
    }

    /** Starts a server with default settings, and returns once it is ready. */
    BenchServer start(int diskCount, Path directory) throws IOException, InterruptedException {
        return BenchServer.start(name, home, directory, diskCount, List.of());
    }

    String launcher() {
        return home.resolve(BenchServer.LAUNCHER).toString();
    }

    @Override
    public void pullDisks(Path directory, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            BenchServer.pullDisk(directory, BenchServer.FIRST_PLAIN_DISK + i);
        }
    }

    /**
     * Runs this checkout's metadata benchmark, which writes its own log format, and returns the
     * seconds that a metadata instance without local state takes to answer a query.
     */
    double restoreSeconds(long objectCount, Path parent, Consumer<String> progress)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher(), "bench", "metadata"));
        command.addAll(List.of("--restore", "--keys=" + objectCount, "--loads=LOOK_UPS"));
        command.addAll(List.of("--lookups=1", "--rounds=1", "--seconds=1", "--warmup-seconds=1"));
        command.add("--nice=0"); // By default it raises its priority, and our run does not.
        Path output = Files.createTempFile(parent.toAbsolutePath(), "cyxcloud-restore", ".log");
        progress.accept(name + ": writing and restoring the keys; its output is in " + output);
        try (ServerProcess process =
                new ServerProcess(name, BenchServer.isolated(command, parent), output)) {
            var _ = process.awaitExit();
            Matcher restored = RESTORED.matcher(process.output());
            if (!restored.find()) {
                throw process.failure("did not report a restore");
            }
            return Double.parseDouble(restored.group(1).replace(',', '.'));
        } finally {
            Files.delete(output);
        }
    }

    /** Has a running server write a checkpoint, and waits for it. */
    void checkpoint(Path directory) throws IOException, InterruptedException {
        List<String> command =
                List.of(
                        launcher(),
                        "log",
                        "checkpoint",
                        "--data",
                        BenchServer.disk(directory, 1).toString());
        try (ServerProcess process =
                new ServerProcess(
                        name,
                        BenchServer.isolated(command, directory),
                        directory.resolve("checkpoint"))) {
            if (process.awaitExit() != 0) {
                throw process.failure("did not write a checkpoint");
            }
        }
    }
}
