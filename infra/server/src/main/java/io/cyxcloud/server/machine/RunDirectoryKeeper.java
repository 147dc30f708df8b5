package io.cyxcloud.server.machine;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the run directory after a logout or a cleaner of temporary files has deleted any part of
 * it. Each file counts: without a revocation list, the roles accept revoked certificates.
 *
 * <p>It has its own thread, because a restoration can wait for a write to a disk that hangs, which
 * the disks' monitor must be free to detect. {@link #problem} is thread-safe.
 */
final class RunDirectoryKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunDirectoryKeeper.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final MachineFiles files;
    private final List<BlockingTask> steps = new CopyOnWriteArrayList<>();
    private final Consumer<String> onFailure;
    private final BackgroundThread thread = new BackgroundThread("run-directory");
    private Set<Path> known = Set.of();
    private boolean isSettled;
    private volatile Optional<String> problem = Optional.empty();

    RunDirectoryKeeper(MachineFiles files, Consumer<String> onFailure) {
        this.files = files;
        this.onFailure = onFailure;
    }

    /** Adds a step that runs once the keys and certificates are restored. Thread-safe. */
    void add(BlockingTask step) {
        steps.add(step);
    }

    void start() {
        thread.start(() -> {
            while (thread.pause(PERIOD)) {
                check();
            }
        });
    }

    /** Restores the directory if a file is gone since the last call. Blocking. */
    void check() throws InterruptedException {
        try {
            if (!claim()) {
                return;
            }
            Set<Path> present = list();
            if (!isSettled || !present.containsAll(known)) {
                isSettled = false;
                files.roster().copyToRunDirectory(); // the refused names before any certificate
                files.shared().restoreRunDirectory();
                for (BlockingTask step : steps) {
                    step.run();
                }
                problem = Optional.empty();
                // A deletion may still be in progress, until a restoration finds nothing to add.
                isSettled = !present.isEmpty() && present.equals(list());
            }
            known = present;
        } catch (IOException | OperatorException e) {
            if (problem.isEmpty()) {
                problem =
                        Optional.of(
                                "%s cannot restore its run directory (%s). Restart it with another RUNTIME_DIRECTORY"
                                        .formatted(files.roster().self().name(), e));
                problem.ifPresent(LOG::warn);
            }
        }
    }

    /** Returns why the last restoration failed, if it did. */
    Optional<String> problem() {
        return problem;
    }

    @Override
    public void close() {
        thread.stop(STOP_TIMEOUT);
    }

    /** Stops the machine if another user has the path: the roles cannot read their keys there. */
    private boolean claim() throws IOException {
        try {
            files.run().claim();
            return true;
        } catch (OperatorException e) {
            onFailure.accept(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Omits the files that are being written. Returns nothing if one disappears meanwhile. */
    private Set<Path> list() {
        try (Stream<Path> paths = Files.walk(files.run().root())) {
            return paths.filter(path -> !path.toString().endsWith(".part"))
                    .collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException e) {
            return Set.of();
        }
    }
}
