package io.cyxcloud.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.server.roles.RoleKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A {@code cyxcloud} command in a process of its own, which ends with this JVM at the latest.
 * Thread-safe.
 */
public final class CommandProcess implements AutoCloseable {

    private final Process process;
    private final Path output;

    /**
     * Starts a command with the real launcher, and returns at once.
     *
     * @param output receives standard output and standard error
     */
    public CommandProcess(Path output, List<String> javaFlags, String... arguments)
            throws IOException {
        this(output, TestInstallation.command(List.of(), javaFlags, List.of(arguments)));
    }

    CommandProcess(Path output, ProcessBuilder builder) throws IOException {
        this.output = output;
        this.process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /** Starts a bash script, in which {@code $0} is the real launcher, and returns at once. */
    public static CommandProcess script(Path output, String script, String... arguments)
            throws IOException {
        List<String> shell = List.of("bash", "-ec", script);
        return new CommandProcess(
                output, TestInstallation.command(shell, List.of(), List.of(arguments)));
    }

    /**
     * Starts a role's command. Its configuration and output are NAME.yaml and NAME.out in the
     * directory.
     */
    public static CommandProcess role(
            Path directory, String name, RoleKind kind, ConfigLoader config, List<String> javaFlags)
            throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), config.toYaml());
        return new CommandProcess(
                directory.resolve(name + ".out"),
                javaFlags,
                "role",
                kind.command(),
                "--config=" + file);
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String output() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    /** Waits for a condition, and fails the test if the process ends first. */
    public void await(Callable<Boolean> condition) throws IOException {
        Awaitility.await(output.toString())
                .atMost(TestServer.WAIT_MAX)
                .until(() -> !isAlive() || condition.call());
        assertThat(isAlive()).as("%s: %s", output, output()).isTrue();
    }

    public int awaitExitCode() {
        Awaitility.await(output.toString()).atMost(TestServer.WAIT_MAX).until(() -> !isAlive());
        return process.exitValue();
    }

    /** Sends SIGTERM, and returns the exit code. */
    public int stop() {
        process.destroy();
        return awaitExitCode();
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    @Override
    public void close() {
        process.destroyForcibly()
                .onExit()
                .orTimeout(TestServer.WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
