package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.placement.store.CheckpointSource.Image;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of one or more logs, newest first. Recovery, reconciliation, export, replay,
 * salvage and a store's start all load them here, and differ only in which one they accept.
 * Blocking and thread-safe.
 */
public final class Checkpoints implements CheckpointSource {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    /** Builds something from a checkpoint. */
    public interface Loader<T> {
        /**
         * Reads the files that it needs.
         *
         * @throws OperatorException if the checkpoint is damaged or does not fit
         */
        T load(LogBackup backup, CheckpointManifest checkpoint) throws IOException;
    }

    private interface Logs {
        List<LogBackup> newestFirst() throws IOException;
    }

    private final Logs logs;

    private Checkpoints(Logs logs) {
        this.logs = logs;
    }

    /** Returns the checkpoints of one log. */
    public static Checkpoints of(LogBackup backup) {
        return new Checkpoints(() -> List.of(backup));
    }

    /**
     * Returns the checkpoints of all logs. A restored log has the offsets of its predecessor, so it
     * can use that log's checkpoints until it has its own. The caller must compare their anchors
     * with the log.
     */
    public static Checkpoints ofAllLogs(BackupStore root) {
        return new Checkpoints(() ->
                LogBackup.logs(root).reversed().stream()
                        .map(id -> new LogBackup(root, id))
                        .toList());
    }

    /** Returns the checkpoints of the log that the brokers have at the time of each use. */
    public static Checkpoints ofCurrentLog(BackupStore root, KafkaAccess kafka) {
        return new Checkpoints(() -> List.of(new LogBackup(root, currentLog(kafka))));
    }

    /**
     * Loads the newest checkpoint that is intact and fits; empty if there is none.
     *
     * @param rejections receives the reason for each checkpoint that is skipped
     * @throws IOException if a file cannot be read now, which is never taken for damage
     */
    public <T> Optional<T> load(Loader<T> loader, Consumer<String> rejections) throws IOException {
        for (LogBackup backup : logs.newestFirst()) {
            for (String name : backup.checkpoints()) {
                try {
                    return Optional.of(loader.load(backup, backup.checkpoint(name)));
                } catch (OperatorException e) {
                    rejections.accept(String.valueOf(e.getMessage()));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Also skips a manifest that is unavailable, because the log continues any image. Fails if that
     * leaves none.
     */
    @Override
    public List<Image> images(String store, int partition) throws IOException {
        List<Image> images = new ArrayList<>();
        IOException failure = null;
        for (LogBackup backup : logs.newestFirst()) {
            for (String name : backup.checkpoints()) {
                try {
                    backup.checkpoint(name)
                            .image(store, partition)
                            .ifPresent(image -> images.add(new StoredImage(backup, image)));
                } catch (IOException | OperatorException e) {
                    failure = new IOException(e.getMessage(), e);
                }
            }
        }
        if (failure != null) {
            if (images.isEmpty()) {
                throw failure;
            }
            LOG.warn("Skipping a checkpoint: {}", failure.getMessage());
        }
        return images;
    }

    /** Returns the id of the log on the brokers, whether or not it is intact. */
    public static LogId currentLog(KafkaAccess kafka) throws IOException {
        try {
            Admin admin = Admin.create(kafka.withShortTimeout().with(Map.of()));
            try {
                return new LogIdentity(kafka, admin).read();
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException | OperatorException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while identifying the log");
        }
    }

    private record StoredImage(LogBackup backup, StoreImage image) implements Image {
        @Override
        public long changelogOffset() {
            return image.changelogOffset();
        }

        @Override
        public void read(BiConsumer<byte[], byte[]> sink) throws IOException {
            try {
                backup.readRows(image, sink);
            } catch (OperatorException | UnreadableRecordException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }
}
