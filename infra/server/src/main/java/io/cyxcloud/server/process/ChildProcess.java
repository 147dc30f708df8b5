package io.cyxcloud.server.process;

import io.cyxcloud.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Runs a role in a separate JVM with this process's class path. The child exits when it is closed
 * or when this process ends for any reason. Thread-safe.
 */
public final class ChildProcess implements AutoCloseable {
    private static final Duration GRACEFUL_STOP_TIMEOUT = Duration.ofSeconds(8);

    /**
     * Describes a child process.
     *
     * @param name the display name, also used for its files
     * @param javaFlags JVM flags such as memory limits
     * @param arguments the arguments of the {@code cyxcloud} command
     * @param logFile the child's log file
     * @param pidFile holds the process id while the child runs
     */
    public record Spec(
            String name,
            List<String> javaFlags,
            List<String> arguments,
            Path logFile,
            Path pidFile) {
        public Spec {
            javaFlags = List.copyOf(javaFlags);
            arguments = List.copyOf(arguments);
        }
    }

    private static final List<String> COMMON_JVM_FLAGS =
            List.of(
                    "--add-modules=jdk.incubator.vector",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    // Lets Netty allocate direct memory without zeroing it.
                    "--add-opens=java.base/java.nio=ALL-UNNAMED",
                    "-Dio.netty.tryReflectionSetAccessible=true",
                    "-Xlog:disable",
                    "-Xlog:all=error:stderr",
                    "-XX:-UsePerfData",
                    "-XX:+UseSerialGC",
                    // Avoids stop-the-world pauses to unload classes and code; there is nothing to
                    // unload.
                    "-XX:MetaspaceSize=256m",
                    "-XX:SweeperThreshold=100",
                    // The launcher script has these five flags too, and explains them.
                    "-XX:MaxTenuringThreshold=1",
                    "-XX:FreqInlineSize=100",
                    "-XX:InlineSmallCode=1000",
                    "-XX:MaxInlineLevel=8",
                    "-XX:+UseTransparentHugePages",
                    "-XX:+ExitOnOutOfMemoryError");

    /** The line that a child prints once its role has started. */
    public static final String STARTED = "cyxcloud: started";

    /** A killed process that is blocked on a disk may not end; stopping then goes on without it. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    private final Spec spec;
    private final Process process;
    private final ChildOutput output;

    private ChildProcess(Spec spec, Process process) {
        this.spec = spec;
        this.process = process;
        this.output = new ChildOutput(process, spec.logFile().resolveSibling(spec.name() + ".out"));
    }

    /** Starts the process. Its standard output and error go to a file next to its log. */
    public static ChildProcess start(Spec spec) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add(marker(spec.pidFile()));
        command.addAll(COMMON_JVM_FLAGS);
        command.addAll(spec.javaFlags());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("io.cyxcloud.cli.CyxCloud");
        command.addAll(spec.arguments());
        command.addAll(List.of("--child", "--log-file", spec.logFile().toString()));
        Files.createDirectories(spec.logFile().toAbsolutePath().getParent());
        Files.createDirectories(spec.pidFile().toAbsolutePath().getParent());

        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectInput(ProcessBuilder.Redirect.PIPE)
                        .redirectErrorStream(true);
        // The child's configuration file already has the resolved settings, such as the port chosen
        // for 0.
        builder.environment().keySet().removeIf(ConfigKey::isEnvironmentVariable);
        Process process = builder.start();
        RUNNING.add(process);
        var _ = process.onExit().thenAccept(RUNNING::remove);
        try {
            Files.writeString(spec.pidFile(), process.pid() + "\n");
        } catch (IOException e) {
            // The child must run even on a full disk, because it releases its space reserve.
            LoggerFactory.getLogger(ChildProcess.class)
                    .warn("could not write {}: {}", spec.pidFile(), e.toString());
        }
        return new ChildProcess(spec, process);
    }

    /**
     * The argument that identifies the process of a pid file. It comes first, because Java reports
     * only the first 4 KiB of another process's command line.
     */
    static String marker(Path pidFile) {
        return "-Dcyxcloud.pidFile=" + pidFile.toAbsolutePath().normalize();
    }

    /** Kills every child of this process, waits for them, and ends with this exit code. */
    static void killAllAndHalt(int exitCode) {
        Runnable end =
                () -> {
                    killAll();
                    Runtime.getRuntime().halt(exitCode);
                };
        try {
            // The children's exit releases the main thread, which must not exit with 0 first.
            Runtime.getRuntime().addShutdownHook(new Thread(end));
        } catch (IllegalStateException e) {
            // the main thread has already finished its orderly stop
        }
        end.run();
    }

    private static void killAll() {
        var exits =
                RUNNING.stream()
                        .map(process -> process.destroyForcibly().onExit())
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(exits)
                .completeOnTimeout(null, KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    ChildOutput output() {
        return output;
    }

    /** Describes the child's progress so far; see {@link ProcessProgress}. */
    String describeProgress() {
        return ProcessProgress.describe(process.toHandle());
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Completes with the exit code. */
    public CompletableFuture<Integer> exit() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Kills the process immediately, like {@code kill -9}. */
    public void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Requests a graceful stop without waiting for it. */
    public void requestStop() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            process.destroy();
        }
    }

    /** Stops the process gracefully, and kills it if that takes more than a few seconds. */
    @Override
    public void close() {
        requestStop();
        try {
            if (!process.waitFor(GRACEFUL_STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                kill();
            }
            Files.deleteIfExists(spec.pidFile());
        } catch (InterruptedException e) {
            kill();
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // The next start recognises a stale pid file.
        }
    }
}
