package io.cyxcloud.server.process;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies a child's standard output and error to a file, and watches them for the end of its
 * startup. The output passes through a pipe so that this also works on a full disk. Thread-safe.
 */
final class ChildOutput {
    private static final String ERROR_PREFIX = "cyxcloud: ";
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

    private final Thread copier;
    private volatile boolean started;
    private volatile @Nullable String error;

    /** Starts copying, until the process ends. Replaces the file. */
    ChildOutput(Process process, Path file) {
        copier = Thread.ofPlatform().daemon().name("child-output").start(() -> copy(process, file));
    }

    /** Whether the child has printed {@link ChildProcess#STARTED}. */
    boolean hasStarted() {
        return started;
    }

    /** The fatal error that the child printed. Call it after the child has exited. */
    Optional<String> error() {
        try {
            var _ = copier.join(DRAIN_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.ofNullable(error);
    }

    private void copy(Process process, Path file) {
        write(file, "", false);
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals(ChildProcess.STARTED)) {
                    started = true;
                    continue;
                }
                if (line.startsWith(ERROR_PREFIX)) {
                    error = line.substring(ERROR_PREFIX.length());
                }
                write(file, line + "\n", true);
            }
        } catch (IOException e) {
            // killing the process closes the pipe
        }
    }

    private static void write(Path file, String text, boolean append) {
        try (OutputStream out = new FileOutputStream(file.toFile(), append)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // the pipe must be drained even when the disk is full
        }
    }
}
