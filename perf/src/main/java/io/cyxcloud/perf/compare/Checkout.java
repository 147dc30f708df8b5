package io.cyxcloud.perf.compare;

import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.server.process.DirectoryTree;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * A CyxCloud checkout, started through its own launcher. Only options, output and files that every
 * version since commit a6af9d04 has are used.
 *
 * @param home the absolute path of the directory that contains the launcher
 */
record Checkout(String name, Path home) implements Product {
    static final String LAUNCHER = "cyxcloud";

    /** The only variable that is passed on. The others would change the default settings. */
    private static final String JAVA_OPTIONS = "CYXCLOUD_JAVA_OPTS";

    private static final Pattern ENDPOINT = Pattern.compile("endpoint +(http://\\S+)");
    private static final Pattern RESTORED = Pattern.compile("restore +\\d+ +rows, ([\\d.,]+) s");
    private static final List<String> PORTS =
            List.of(
                    "gateway.port",
                    "broker.port",
                    "broker.controllerPort",
                    "placement.port",
                    "dev.nodePort");

    /**
     * Returns the checkout that a command-line option names.
     *
     * @throws ParameterException if the directory has no launcher
     */
    static Checkout ofOption(CommandSpec spec, String name, String option, Path home) {
        if (!Files.isExecutable(home.resolve(LAUNCHER))) {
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
        String options = System.getenv(JAVA_OPTIONS);
        return version + ", " + (options == null ? "default settings" : "JVM options " + options);
    }

    @Override
    public Server start(Layout layout, Path directory) throws IOException, InterruptedException {
        ProcessBuilder builder = isolated(command(layout, directory), directory);
        ServerProcess process = new ServerProcess(name, builder, directory.resolve("output"));
        try {
            process.await(() -> process.output().contains("Ready in"));
            Matcher endpoint = ENDPOINT.matcher(process.output());
            if (!endpoint.find()) {
                throw process.failure("did not print its endpoint");
            }
            RootCredentials root = RootCredentials.read(data(directory).resolve("credentials"));
            return new Server(
                    URI.create(endpoint.group(1)),
                    AwsBasicCredentials.create(root.accessKey(), root.secret()),
                    process);
        } catch (IOException | InterruptedException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    /** Prepares a command that runs in a directory, without settings from the environment. */
    static ProcessBuilder isolated(List<String> command, Path directory) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment()
                .keySet()
                .removeIf(key ->
                        key.equals("AWS_ENDPOINT_URL")
                                || (key.startsWith("CYXCLOUD_") && !key.equals(JAVA_OPTIONS)));
        return builder;
    }

    /**
     * Starts {@code cyxcloud server} on four directories, of which the first is {@link #data}, and
     * returns once it is ready.
     */
    Server startServer(Path directory) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(launcher(), "server", "--address", "127.0.0.1"));
        int port;
        try (ServerSocket s3 = new ServerSocket(0);
                ServerSocket console = new ServerSocket(0)) {
            port = s3.getLocalPort();
            command.addAll(List.of("--port=" + port, "--console-port=" + console.getLocalPort()));
        }
        for (String suffix : List.of("", "2", "3", "4")) {
            command.add(Files.createDirectories(Path.of(data(directory) + suffix)).toString());
        }
        AwsBasicCredentials root = AwsBasicCredentials.create("benchmark", "benchmark-secret");
        ProcessBuilder builder = isolated(command, directory);
        builder.environment().put("CYXCLOUD_ROOT_ACCESS_KEY", root.accessKeyId());
        builder.environment().put("CYXCLOUD_ROOT_SECRET_KEY", root.secretAccessKey());
        ServerProcess process = new ServerProcess(name, builder, directory.resolve("output"));
        try {
            process.await(() -> process.output().contains("Ready"));
            return new Server(URI.create("http://127.0.0.1:" + port), root, process);
        } catch (IOException | InterruptedException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    String launcher() {
        return home.resolve(LAUNCHER).toString();
    }

    /** Kills one node in each of the first datacenters. */
    @Override
    public void killNodes(Path directory, int count) throws IOException {
        for (int datacenter = 1; datacenter <= count; datacenter++) {
            Path file = data(directory).resolve("run").resolve("dc" + datacenter + "-n2.pid");
            long pid = Long.parseLong(Files.readString(file).strip());
            if (!ProcessHandle.of(pid).map(ProcessHandle::destroyForcibly).orElse(false)) {
                throw new IOException("could not kill process " + pid + " from " + file);
            }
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
        try (ServerProcess process = new ServerProcess(name, isolated(command, parent), output)) {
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
                List.of(launcher(), "log", "checkpoint", "--data", data(directory).toString());
        try (ServerProcess process =
                new ServerProcess(
                        name, isolated(command, directory), directory.resolve("checkpoint"))) {
            if (process.awaitExit() != 0) {
                throw process.failure("did not write a checkpoint");
            }
        }
    }

    /** Deletes the state stores of a stopped server. */
    void deleteState(Path directory) throws IOException {
        Path state = data(directory).resolve("state");
        if (!Files.isDirectory(state)) {
            throw new IOException(name + " has no state stores in " + state);
        }
        DirectoryTree.delete(state);
    }

    private List<String> command(Layout layout, Path directory) {
        List<String> command = new ArrayList<>(List.of(launcher(), "dev"));
        command.addAll(List.of("--data", data(directory).toString(), "--no-restart"));
        PORTS.forEach(port -> command.addAll(List.of("--set", port + "=0")));
        if (layout == Layout.PROCESSES) {
            command.addAll(List.of("--processes", "--set", "net.transport=tcp"));
        }
        return command;
    }

    static Path data(Path directory) {
        return directory.resolve("data");
    }
}
