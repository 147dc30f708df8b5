package io.cyxcloud.server.process;

import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Children of an earlier run whose parent was killed. They normally stop within seconds. */
public final class OrphanProcesses {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(20);

    private OrphanProcesses() {}

    /** Waits for every process that has a pid file in the directory, and kills those that hang. */
    public static void await(Path directory) throws IOException, InterruptedException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> file.toString().endsWith(".pid")).toList();
        }
        for (Path file : files) {
            Optional<ProcessHandle> orphan = running(file);
            if (orphan.isPresent() && !awaitExit(orphan.get())) {
                orphan.get().destroyForcibly();
                if (!awaitExit(orphan.get())) {
                    throw new OperatorException(
                            "process %d of an earlier run cannot be killed (%s)"
                                    .formatted(orphan.get().pid(), file));
                }
            }
            Files.deleteIfExists(file);
        }
    }

    private static boolean awaitExit(ProcessHandle process) throws InterruptedException {
        try {
            process.onExit().get(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return process.info().command().isEmpty(); // a zombie has released its ports and files
        }
    }

    /** Returns the live process of a pid file, unless an unrelated process has reused the id. */
    private static Optional<ProcessHandle> running(Path file) throws IOException {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                    .filter(ProcessHandle::isAlive)
                    .filter(handle ->
                            handle.info()
                                    .commandLine()
                                    .map(line -> line.contains(ChildProcess.marker(file)))
                                    .orElse(false));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
