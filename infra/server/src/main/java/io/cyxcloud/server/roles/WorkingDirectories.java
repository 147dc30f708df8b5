package io.cyxcloud.server.roles;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a role start with those of its data directories that work. Blocking and thread-safe. */
final class WorkingDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(WorkingDirectories.class);

    /** Work on one directory. */
    interface Action {
        void run(Path directory) throws IOException;
    }

    private WorkingDirectories() {}

    /**
     * Runs an action on each directory, and skips those in which it fails.
     *
     * @param what the action for the log, as in "cannot {@code what} DIRECTORY"
     * @throws IOException the first failure, if the action fails in every directory
     */
    static void forEach(List<Path> directories, String what, Action action) throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (Path directory : directories) {
            try {
                action.run(directory);
            } catch (IOException e) {
                LOG.warn("cannot {} {}: {}", what, directory, e.toString());
                failures.add(e);
            }
        }
        if (failures.size() == directories.size()) {
            throw failures.getFirst();
        }
    }
}
