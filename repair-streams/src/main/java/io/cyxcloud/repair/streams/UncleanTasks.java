package io.cyxcloud.repair.streams;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the stores that a killed process has left, which are then restored from the changelog.
 * Kafka Streams would do the same, but reports it as corruption and starts its tasks twice.
 */
public final class UncleanTasks {
    private static final Logger LOG = LoggerFactory.getLogger(UncleanTasks.class);

    /** With exactly-once processing, a task has this file only while it is not processing. */
    private static final String CHECKPOINT = ".checkpoint";

    private UncleanTasks() {}

    /**
     * Deletes the task directories that have no checkpoint. A failure is left to Kafka Streams.
     *
     * @param application the state directory of an application that is created but not started, and
     *     therefore locked
     */
    public static void delete(Path application) {
        try (Stream<Path> entries = Files.list(application)) {
            List<Path> unclean =
                    entries.filter(task -> String.valueOf(task.getFileName()).matches("\\d+_\\d+"))
                            .filter(task -> Files.notExists(task.resolve(CHECKPOINT)))
                            .toList();
            for (Path task : unclean) {
                Utils.delete(task.toFile());
            }
            if (!unclean.isEmpty()) {
                LOG.info("repair did not stop cleanly; restoring its state from the log");
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot clean {}: {}", application, e.toString());
        }
    }
}
