package io.cyxcloud.server.backup;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.server.backup.core.BackupFile;
import io.cyxcloud.server.backup.core.StoreImage;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store images in the checkpoints of one log. Blocking and thread-safe. */
public final class BackupCheckpoints implements CheckpointSource {
    private static final Logger LOG = LoggerFactory.getLogger(BackupCheckpoints.class);

    private final LogBackup backup;

    public BackupCheckpoints(LogBackup backup) {
        this.backup = backup;
    }

    /** Returns a reader of one image. It verifies each file before it passes on the file's rows. */
    public static Image image(LogBackup backup, StoreImage image) {
        return new StoredImage(backup, image);
    }

    /**
     * Skips a checkpoint whose manifest is damaged or unavailable, unless no other has the image.
     */
    @Override
    public List<Image> images(String store, int partition) throws IOException {
        List<Image> images = new ArrayList<>();
        IOException failure = null;
        for (String name : backup.checkpoints()) {
            try {
                backup.checkpoint(name)
                        .image(store, partition)
                        .ifPresent(image -> images.add(image(backup, image)));
            } catch (IOException | OperatorException e) {
                failure = new IOException(e.getMessage(), e);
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

    private record StoredImage(LogBackup backup, StoreImage image) implements Image {
        @Override
        public long changelogOffset() {
            return image.changelogOffset();
        }

        @Override
        public void read(BiConsumer<byte[], byte[]> sink) throws IOException {
            try {
                for (BackupFile file : image.files()) {
                    backup.readRows(file, sink);
                }
            } catch (OperatorException | UnreadableRecordException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }
}
