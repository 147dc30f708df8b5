package io.cyxcloud.server.roles;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.events.integrity.BindingEvent.NodeBound;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fold of one log's {@link BindingEvent}s, and its comparison with data directories. A
 * directory records its log and its former logs in the names of empty files. Not thread-safe.
 */
final class LogBindings {
    private static final Logger LOG = LoggerFactory.getLogger(LogBindings.class);
    private static final String MARKER_PREFIX = "log-id-";
    private static final String FORMER = "former-";
    private static final String ADVICE =
            "Correct kafka.bootstrapServers. If the brokers lost their data, stop all roles, empty the brokers, and run 'cyxcloud recover' with the disks' directories";

    private final String logId;
    private final Map<NodeId, String> nodes = new HashMap<>();
    private boolean isRestored;

    LogBindings(String logId) {
        this.logId = logId;
    }

    void apply(BindingEvent event) {
        switch (event) {
            case NodeBound bound -> nodes.put(bound.node(), bound.logId());
            case LogRestored _ -> isRestored = true;
        }
    }

    boolean contains(NodeBound event) {
        return event.logId().equals(nodes.get(event.node()));
    }

    /**
     * Returns why the log must not be served; empty if it may. A member without a binding has been
     * running since before the log was created.
     *
     * @param nodesMin the cluster's configured size; nodes that have not started may have data
     */
    Optional<String> hold(Collection<NodeId> members, int nodesMin) {
        long ownCount = nodes.values().stream().filter(logId::equals).count();
        long count = Stream.concat(members.stream(), nodes.keySet().stream()).distinct().count();
        if (isRestored || 2 * ownCount > Math.max(count, nodesMin)) {
            return Optional.empty();
        }
        return Optional.of(
                count == ownCount
                        ? "the log is new, and only %d of %d disks (cluster.disksMin) have started"
                                .formatted(count, nodesMin)
                        : "%d of %d disks belong to another log. %s"
                                .formatted(count - ownCount, count, ADVICE));
    }

    /**
     * Binds the directories to this log, unless one belongs to another that it does not replace. A
     * failing directory is skipped while another works. Blocking.
     *
     * @return the id of their log
     */
    String bind(List<Path> directories) throws IOException {
        List<Path> others = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (Path directory : directories) {
            try {
                others.addAll(markers(directory));
            } catch (IOException e) {
                failures.add(e);
            }
        }
        requireOneWorking(directories, failures);
        others.removeIf(marker -> marker.endsWith(MARKER_PREFIX + logId));
        boolean isSuperseded =
                directories.stream()
                        .anyMatch(one -> Files.exists(one.resolve(FORMER + MARKER_PREFIX + logId)));
        if (!others.isEmpty() && (!isRestored || isSuperseded)) {
            return String.valueOf(others.getFirst().getFileName())
                    .substring(MARKER_PREFIX.length());
        }

        failures.clear();
        for (Path directory : directories) {
            try {
                mark(directory);
            } catch (IOException e) {
                LOG.warn("cannot record the log's id in {}: {}", directory, e.toString());
                failures.add(e);
            }
        }
        requireOneWorking(directories, failures);
        return logId;
    }

    private static void requireOneWorking(List<Path> directories, List<IOException> failures)
            throws IOException {
        if (failures.size() == directories.size()) {
            throw failures.getFirst();
        }
    }

    private void mark(Path directory) throws IOException {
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

    /** Throws {@link OperatorException} unless the directories' log is this one. */
    void requireOwn(List<Path> directories, String boundId) {
        if (!boundId.equals(logId)) {
            throw new OperatorException(
                    "the data in %s belongs to log %s, but the brokers have log %s. No data was changed. %s. Keep this data for the recovery; a new cluster needs other, empty directories"
                            .formatted(directories, boundId, logId, ADVICE));
        }
    }
}
