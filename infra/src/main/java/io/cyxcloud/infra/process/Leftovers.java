package io.cyxcloud.infra.process;

import io.cyxcloud.infra.OperatorException;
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
public final class Leftovers {
    private static final Duration END_MAX = Duration.ofSeconds(20);

    private Leftovers() {}

    /** Waits for every process that has a pid file in the directory, and kills those that hang. */
    public static void await(Path folder) throws IOException, InterruptedException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.toString().endsWith(".pid")).toList();
        }
        for (Path file : files) {
            Optional<ProcessHandle> left = running(file);
            if (left.isPresent() && !ends(left.get())) {
                left.get().destroyForcibly();
                if (!ends(left.get())) {
                    throw new OperatorException(
                            "process %d of an earlier run cannot be killed (%s)"
                                    .formatted(left.get().pid(), file));
                }
            }
            Files.deleteIfExists(file);
        }
    }

    private static boolean ends(ProcessHandle process) throws InterruptedException {
        try {
            process.onExit().get(END_MAX.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return process.info().command().isEmpty(); // a zombie has released its ports and files
        }
    }

    /**
 * Returns the live process of a pid file, unless an unrelated process has reused the id.
 */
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
