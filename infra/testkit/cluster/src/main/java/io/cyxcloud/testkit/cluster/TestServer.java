package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.ServerLog;
import io.cyxcloud.server.machine.LocalServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * One machine of a test: its disks, and the {@code cyxcloud server} process that runs on them. It
 * can be started again after it has ended. For one thread, except for {@link #isAlive}.
 */
public final class TestServer implements AutoCloseable {
    /** Bounds every wait. It is far above normal times, because a test machine may stall. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(3);

    /** The root keys, which every server gets through its environment. */
    public static final RootCredentials ROOT = new RootCredentials("admin", "password");

    private static final int OUTPUT_SHOWN_MAX = 8_000;

    /** A warning or error, with its stack trace. */
    private static final Pattern WARNING =
            Pattern.compile(
                    "(?m)^(WARNING:|Warning:|\\S+ (WARN|ERROR) ).*(\\n(\\s|Caused by: |\\w+\\.[\\w.$]+(:|$)).*)*+");

    /**
     * Reports of a missed deadline. Those of a stop are absent, because a defect causes them too.
     */
    private static final Pattern SLOW_HOST =
            Pattern.compile(
                    String.join(
                            "|",
                            "has been blocked for",
                            "event queue overloaded",
                            "Exceptionally slow",
                            "REQUEST_TIMED_OUT",
                            "TimeoutException",
                            "did not respond (in time|within)",
                            "is not responding",
                            "could not join its group for",
                            "stopped sending heartbeats",
                            "cannot keep up",
                            // Kafka's names for a request and a coordinator's write that have timed
                            // out.
                            "with a network exception|COORDINATOR_NOT_AVAILABLE|coordinator is not available",
                            // A transaction or a group session has expired.
                            "state is COMPLETE_ABORT|InvalidTxnStateException",
                            "TaskMigratedException|ProducerFencedException|InvalidProducerEpochException"));

    /**
     * The outcome of a command.
     *
     * @param output standard output
     * @param errors standard error
     */
    public record Result(int exitCode, String output, String errors) {}

    private final List<String> wrapper;
    private final int loopbackPort = TestPorts.next(1 + PortBlock.SIZE);
    private final List<String> javaFlags;
    private final Path directory;
    private final List<Path> disks = new ArrayList<>();
    private Map<String, String> environment = Map.of();
    private volatile @Nullable CommandProcess process;
    private int startCount;
    private @Nullable Path launcher;

    /**
     * Creates a machine without disks.
     *
     * @param wrapper a command that replaces itself with the launcher, such as {@code ip netns exec
     *     NAME}
     * @param javaFlags additional flags for the server's JVM
     * @param directory receives the disks, the run directory and the output
     */
    public TestServer(List<String> wrapper, List<String> javaFlags, Path directory)
            throws IOException {
        this.wrapper = List.copyOf(wrapper);
        this.javaFlags = List.copyOf(javaFlags);
        this.directory = Files.createDirectories(directory);
        Files.createDirectories(directory.resolve("run"), DurableFiles.PRIVATE_DIRECTORY);
    }

    /** Creates a machine for {@link #loopbackOptions}, whose processes are short-lived. */
    public TestServer(Path directory) throws IOException {
        this(List.of(), TestInstallation.SHORT_LIVED, directory);
    }

    /** Returns the options with which the server listens on free loopback ports. */
    public List<String> loopbackOptions() {
        return List.of(
                "--address=127.0.0.1",
                "--port=" + loopbackPort,
                "--set=machine.port=" + (loopbackPort + 1));
    }

    /**
     * Returns a retrying client for a server with {@link #loopbackOptions}. The caller must close
     * it.
     */
    public TestBucketClient client(String bucket) {
        return client(URI.create("http://127.0.0.1:" + loopbackPort), bucket, 10);
    }

    /** Returns a client with the credentials of {@link #ROOT}. The caller must close it. */
    public static TestBucketClient client(URI endpoint, String bucket, int attemptsMax) {
        var keys = AwsBasicCredentials.create(ROOT.accessKey(), ROOT.secret());
        return new TestBucketClient(
                endpoint, StaticCredentialsProvider.create(keys), bucket, attemptsMax);
    }

    /** Prints a line of progress with the time, for comparison with the servers' logs. */
    public static void report(String line) {
        System.out.printf("%tT.%<tL %s%n", LocalTime.now(ZoneId.systemDefault()), line);
    }

    /** Adds empty directories, which the next start uses as disks. */
    public void addDisks(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            disks.add(Files.createDirectory(directory.resolve("d" + (disks.size() + 1))));
        }
    }

    public List<Path> disks() {
        return List.copyOf(disks);
    }

    /** Sets additional environment variables for the following starts and commands. */
    public void setEnvironment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
    }

    /** Uses another build's launcher for the following starts and commands; null for this one. */
    public void install(@Nullable Path other) {
        launcher = other;
    }

    /** Returns the latest server process. */
    public ProcessHandle process() {
        return Objects.requireNonNull(process).handle();
    }

    /** Finds the running server as a command on its machine does. */
    public LocalServer local() {
        return LocalServer.ofDisk(
                        Map.of("XDG_RUNTIME_DIR", directory.resolve("run").toString()),
                        disks.getFirst())
                .orElseThrow();
    }

    /** Removes what a reboot removes. The server must have ended. */
    public void clearRunDirectory() throws IOException {
        DirectoryTree.delete(directory.resolve("run/cyxcloud"));
    }

    /** Starts the server on all disks, and returns at once. */
    public void start(List<String> options) throws IOException {
        assertThat(isAlive()).as("%s is already running", this).isFalse();
        List<String> arguments = new ArrayList<>(List.of("server"));
        arguments.addAll(options);
        disks.forEach(disk -> arguments.add(disk.toString()));
        startCount++;
        report("starting " + this);
        ProcessBuilder builder = builder(arguments, javaFlags);
        builder.environment().put(ServerLog.VARIABLE, "-"); // a failure shows the details
        builder.environment().put("CYXCLOUD_ROOT_ACCESS_KEY", ROOT.accessKey());
        builder.environment().put("CYXCLOUD_ROOT_SECRET_KEY", ROOT.secret());
        process = new CommandProcess(outputFile(startCount), builder);
    }

    /** Waits until the server prints that it accepts writes. */
    public void awaitReady() {
        await().atMost(WAIT_MAX).until(() -> !isAlive() || output().contains("Ready in "));
        requireAlive();
    }

    /** Fails the test with the end of the server's output if it has exited. */
    public void requireAlive() {
        if (!isAlive()) {
            throw new AssertionError(this + " has exited:\n" + outputTail());
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns everything that the latest server process has printed. */
    public String output() {
        return read(outputFile(startCount));
    }

    /**
     * Fails the test if the latest server process has printed a warning or an error, unless that
     * reports a slow host.
     */
    public void requireNoWarnings() {
        List<String> warnings =
                WARNING.matcher(output()).results().map(MatchResult::group).toList();
        warnings.forEach(TestServer::report);
        assertThat(warnings).as("%s", this).allMatch(SLOW_HOST.asPredicate());
    }

    /** Returns the end of {@link #output}, for the report of a failure. */
    public String outputTail() {
        String output = startCount == 0 ? "" : output();
        return output.substring(Math.max(0, output.length() - OUTPUT_SHOWN_MAX));
    }

    /** Returns the files with the output of all of this machine's server processes. */
    public List<Path> outputFiles() {
        return IntStream.rangeClosed(1, startCount).mapToObj(this::outputFile).toList();
    }

    /** Runs a command on this machine, to completion. */
    public Result run(String... arguments) throws IOException, InterruptedException {
        Path output = directory.resolve("command.out");
        Path errors = directory.resolve("command.err");
        // Commands prefer the server in ./data to any others that this user runs.
        Path data = directory.resolve("data");
        if (isAlive()) {
            Files.createSymbolicLink(data, Path.of("."));
        }
        Process command =
                builder(List.of(arguments), TestInstallation.SHORT_LIVED)
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
        try {
            assertThat(command.waitFor(WAIT_MAX.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ends: %s%s", List.of(arguments), read(output), read(errors))
                    .isTrue();
            return new Result(command.exitValue(), read(output), read(errors));
        } finally {
            command.destroyForcibly();
            Files.deleteIfExists(data);
        }
    }

    /** Runs a command that must succeed, and returns its standard output. */
    public String output(String... arguments) throws IOException, InterruptedException {
        Result result = run(arguments);
        assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result).isZero();
        return result.output();
    }

    /** Waits until {@code status} prints all of the texts. Each call costs a JVM's start. */
    public void awaitStatus(String... parts) {
        await().atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(run("status").output()).contains(parts));
        report("status: " + String.join("; ", parts));
    }

    /** Sends SIGTERM, and checks that the server stops cleanly. */
    public void stop() {
        requireAlive();
        int exitCode = Objects.requireNonNull(process).stop();
        assertThat(exitCode).as("exit code of %s:%n%s", this, outputTail()).isZero();
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    public void kill() {
        requireAlive();
        report("killing " + this);
        close();
    }

    public int awaitExitCode() {
        return Objects.requireNonNull(process).awaitExitCode();
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }

    @Override
    public String toString() {
        return String.valueOf(directory.getFileName());
    }

    private ProcessBuilder builder(List<String> arguments, List<String> flags) throws IOException {
        ProcessBuilder builder =
                TestInstallation.command(wrapper, flags, arguments).directory(directory.toFile());
        if (launcher != null) {
            builder.command().set(wrapper.size(), launcher.toString());
            // Without this, the other build would replace the installation's class archive.
            builder.environment().merge("CYXCLOUD_JAVA_OPTS", " -Xshare:auto", String::concat);
        }
        builder.environment().remove("RUNTIME_DIRECTORY");
        builder.environment().put("XDG_RUNTIME_DIR", directory.resolve("run").toString());

        builder.environment().putAll(environment);
        return builder;
    }

    private Path outputFile(int start) {
        return directory.resolve("server-" + start + ".out");
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
