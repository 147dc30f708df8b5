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
 * Deletes the stores of an earlier run, which are then restored from the changelog. They are small,
 * and Kafka Streams would trust a damaged offset or manifest.
 */
public final class StoredTasks {
    private static final Logger LOG = LoggerFactory.getLogger(StoredTasks.class);

    private StoredTasks() {}

    /**
     * Deletes the task directories. A failure is left to Kafka Streams.
     *
     * @param application the state directory of an application that is created but not started, and
     *     therefore locked
     */
    public static void delete(Path application) {
        try (Stream<Path> entries = Files.list(application)) {
            List<Path> tasks =
                    entries.filter(task -> String.valueOf(task.getFileName()).matches("\\d+_\\d+"))
                            .toList();
            for (Path task : tasks) {
                Utils.delete(task.toFile());
            }

        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot clean {}: {}", application, e.toString());
        }
    }
}
