package io.cyxcloud.perf.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.perf.measure.ProcessTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server's process and its descendants. Not thread-safe. */
public final class ServerProcess implements AutoCloseable {
    /** The launcher of a checkout may have to build it first. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int OUTPUT_CHARS_SHOWN_MAX = 2_000;

    /** A condition that is polled during startup. */
    public interface Readiness {
        boolean isReady() throws IOException, InterruptedException;
    }

    private final String name;
    private final Process process;
    private final Path output;

    /** Remembered because Ctrl-C also reaches the server, which may exit before its children. */
    private final Set<ProcessHandle> descendants = new LinkedHashSet<>();

    private long peakResidentBytes;

    /** Starts the process, with standard output and standard error going to {@code output}. */
    public ServerProcess(String name, ProcessBuilder command, Path output) throws IOException {
        this.name = name;
        this.output = output;
        this.process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }

    /** Runs a command to its end and returns its output. Throws unless its exit code is 0. */
    public static String run(String name, ProcessBuilder command, Path output)
            throws IOException, InterruptedException {
        try (var running = new ServerProcess(name, command, output)) {
            running.awaitSuccess();
            return running.output();
        }
    }

    /** Runs a short command and returns its first line, or empty if it fails. */
    public static Optional<String> firstLineOf(String... command) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                return process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                && process.exitValue() == 0
                        ? Optional.ofNullable(process.inputReader(UTF_8).readLine())
                        : Optional.empty();
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }

    /** Waits until the server is ready, and throws if it exits or takes too long. */
    public void await(Readiness readiness) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!readiness.isReady()) {
            requireAlive();
            if (System.nanoTime() - endNs > 0) {
                throw failure("was not ready after " + START_TIMEOUT.toMinutes() + " minutes");
            }
            Thread.sleep(POLL_INTERVAL);
        }
        process.descendants().forEach(descendants::add);
    }

    /** Waits for a command that ends by itself, and returns its exit code. */
    public int awaitExit() throws InterruptedException {
        while (!process.waitFor(POLL_INTERVAL)) {
            var _ = peakResidentBytes();
        }
        return process.exitValue();
    }

    /** Waits for a command that ends by itself, and throws unless its exit code is 0. */
    public void awaitSuccess() throws IOException, InterruptedException {
        if (awaitExit() != 0) {
            throw failure("failed");
        }
    }

    /** Returns the peak resident memory of the process, as last seen if it has exited. */
    public long peakResidentBytes() {
        try (Stream<String> lines = Files.lines(proc("status"))) {
            lines.filter(line -> line.startsWith("VmHWM:"))
                    .forEach(line ->
                            peakResidentBytes = Long.parseLong(line.replaceAll("\\D", "")) << 10);
        } catch (IOException | UncheckedIOException exited) {
            // The last reading stands.
        }
        return peakResidentBytes;
    }

    public int openFileCount() throws IOException {
        try (Stream<Path> descriptors = Files.list(proc("fd"))) {
            return (int) descriptors.count();
        }
    }

    /** Like {@link #cpuSeconds}, less the JIT compiler's time, which favors long runs. */
    public double cpuSecondsWithoutJit() throws IOException {
        return cpuSeconds() - ProcessTable.compilerCpuSeconds(proc("task"));
    }

    private Path proc(String entry) {
        return Path.of("/proc", String.valueOf(pid()), entry);
    }

    public String output() throws IOException {
        return new String(Files.readAllBytes(output), UTF_8);
    }

    /** Returns the CPU time of the process tree so far, and throws if the server has exited. */
    public double cpuSeconds() throws IOException {
        double seconds = ProcessTable.read().cpuSecondsOf(List.of(process.pid()));
        requireAlive();
        return seconds;
    }

    public long pid() {
        return process.pid();
    }

    /** Stops the server with SIGTERM, and then kills what is left of its descendants. */
    public void stop() throws IOException, InterruptedException {
        terminate();
        close();
    }

    /** Sends SIGTERM to the server alone, and waits until it has exited. */
    public void terminate() throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw failure("did not stop within " + STOP_TIMEOUT.toSeconds() + " s");
        }
    }

    /** Returns an error that includes the end of the server's output. */
    public IOException failure(String what) throws IOException {
        String text = output().strip();
        String end = text.substring(Math.max(0, text.length() - OUTPUT_CHARS_SHOWN_MAX));
        return new IOException(name + " " + what + ". Its output ends with:\n" + end);
    }

    /** Throws if the server has exited. */
    public void requireAlive() throws IOException {
        if (!process.isAlive()) {
            throw failure("exited with code " + process.exitValue());
        }
    }

    /** Kills all processes, because their data is disposable. Works on an interrupted thread. */
    @Override
    public void close() {
        process.descendants().forEach(descendants::add);
        // Children first, while their parent can still reap them.
        kill(descendants);
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        kill(Set.of(process.toHandle()));
    }

    private static void kill(Set<ProcessHandle> processes) {
        processes.forEach(ProcessHandle::destroyForcibly);
        boolean interrupted = false;
        long endNs = System.nanoTime() + EXIT_TIMEOUT.toNanos();
        while (processes.stream().anyMatch(ProcessHandle::isAlive)
                && System.nanoTime() - endNs < 0) {
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
