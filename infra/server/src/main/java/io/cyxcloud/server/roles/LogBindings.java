package io.cyxcloud.server.roles;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The fold of one log's {@link BindingEvent}s, and its comparison with data directories. A
 * directory records its log and its former logs in the names of empty files. Not thread-safe.
 */
final class LogBindings {
    private static final String MARKER_PREFIX = "log-id-";
    private static final String FORMER = "former-";

    private boolean isDeclared;
    private boolean isRestored;

    void apply(BindingEvent event) {
        isDeclared = true;
        isRestored |= event instanceof LogRestored;
    }

    /** Returns whether an operator has created or restored this log. */
    boolean isDeclared() {
        return isDeclared;
    }

    /**
     * Binds the directories to this log, unless one belongs to another that it does not replace. A
     * failing directory is skipped while another works. Blocking.
     *
     * @param logId the id of this log
     * @throws OperatorException if one belongs to another log
     */
    void bind(String logId, List<Path> directories) throws IOException {
        List<Path> others = new ArrayList<>();
        WorkingDirectories.forEach(
                directories, "read the log's id in", one -> others.addAll(markers(one)));
        others.removeIf(marker -> marker.endsWith(MARKER_PREFIX + logId));
        boolean isSuperseded =
                directories.stream()
                        .anyMatch(one -> Files.exists(one.resolve(FORMER + MARKER_PREFIX + logId)));
        if (!others.isEmpty() && (!isRestored || isSuperseded)) {
            String boundId =
                    String.valueOf(others.getFirst().getFileName())
                            .substring(MARKER_PREFIX.length());
            throw new OperatorException(
                    "the data in %s belongs to log %s, but the brokers have another log, %s. No data was changed. Check kafka.bootstrapServers. %s. Keep this data for the recovery; a new cluster needs other, empty directories"
                            .formatted(directories, boundId, logId, LogGuard.ADVICE));
        }

        WorkingDirectories.forEach(directories, "record the log's id in", one -> mark(logId, one));
    }

    private static void mark(String logId, Path directory) throws IOException {
        Path own = directory.resolve(MARKER_PREFIX + logId);
        if (!Files.exists(own)) {
            var _ = Files.createFile(own);
            DurableFiles.sync(directory);
        }
        for (Path marker : markers(directory)) {
            if (!marker.equals(own)) {
                DurableFiles.move(marker, marker.resolveSibling(FORMER + marker.getFileName()));
            }
        }
    }

    private static List<Path> markers(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (var markers = Files.newDirectoryStream(directory, MARKER_PREFIX + "*")) {
            markers.forEach(found::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }
}
