package io.cyxcloud.server.roles;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.events.integrity.BindingEvent.NodeBound;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fold of one log's {@link BindingEvent}s, and its comparison with data directories. A
 * directory records its log and its former logs in the names of empty files. Not thread-safe.
 */
final class LogBindings {
    private static final String MARKER_PREFIX = "log-id-";
    private static final String FORMER = "former-";
    private static final String ADVICE =
            "Correct kafka.bootstrapServers. If the brokers lost their data, stop all roles, empty the brokers, and run 'cyxcloud log recover'";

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
     */
    Optional<String> hold(Collection<NodeId> members) {
        long ownCount = nodes.values().stream().filter(logId::equals).count();
        long count = Stream.concat(members.stream(), nodes.keySet().stream()).distinct().count();
        if (isRestored || 2 * ownCount > count) {
            return Optional.empty();
        }
        return Optional.of(
                count == 0
                        ? "the log is new, and waits for its first storage node"
                        : "%d of %d storage nodes belong to another log. %s"
                                .formatted(count - ownCount, count, ADVICE));
    }

    /**
     * Binds the directories to this log, unless one belongs to another that it does not replace.
     * Blocking.
     *
     * @return the id of their log
     */
    String bind(List<Path> directories) throws IOException {
        List<Path> others = new ArrayList<>();
        for (Path directory : directories) {
            try (var markers = Files.newDirectoryStream(directory, MARKER_PREFIX + "*")) {
                markers.forEach(others::add);
            }
        }
        others.removeIf(marker -> marker.endsWith(MARKER_PREFIX + logId));
        boolean isSuperseded =
                directories.stream()
                        .anyMatch(one -> Files.exists(one.resolve(FORMER + MARKER_PREFIX + logId)));
        if (!others.isEmpty() && (!isRestored || isSuperseded)) {
            return String.valueOf(others.getFirst().getFileName())
                    .substring(MARKER_PREFIX.length());
        }

        for (Path directory : directories) {
            if (Files.notExists(directory.resolve(MARKER_PREFIX + logId))) {
                var _ = Files.createFile(directory.resolve(MARKER_PREFIX + logId));
                DurableFiles.sync(directory);
            }
        }
        for (Path other : others) {
            DurableFiles.move(other, other.resolveSibling(FORMER + other.getFileName()));
        }
        return logId;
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
