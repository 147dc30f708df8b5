package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.store.CheckpointSource.Image;
import io.cyxcloud.placement.store.RocksStore;
import io.cyxcloud.placement.store.live.Changelogs.Extent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the state from which a closed store can continue its changelog: the local snapshot, a
 * checkpoint, or no rows if the changelog is complete. Blocking; confined to one thread.
 *
 * @param progress receives a description of a long load, as it proceeds
 */
record StorePreparation(
        String store,
        String task,
        StoreDirectory directory,
        StoreContext context,
        Consumer<String> progress) {
    /** Fewer records are restored in less time than it takes to find the checkpoints. */
    static final long SKIPPED_RECORDS_MIN = 100_000;

    /** Loading this many rows takes about as long as restoring one changelog record. */
    private static final long ROWS_PER_RECORD = 3;

    private static final long ROWS_PER_REPORT = 100_000;
    private static final Logger LOG = LoggerFactory.getLogger(StorePreparation.class);

    /**
     * The result.
     *
     * @param snapshot empty if the store starts without rows, at offset 0
     */
    record Start(String store, String topicId, Optional<Snapshot> snapshot) {}

    /**
     * Makes one attempt.
     *
     * @throws IOException if the brokers or a required checkpoint are unavailable
     */
    Start run() throws IOException, InterruptedException {
        context.changelogs().requireTurn(changelog());
        directory.deleteLeftovers(false);
        String topicId = context.changelogs().topicId(changelog());
        Extent extent = context.changelogs().extent(changelog());
        Optional<Snapshot> local = directory.snapshot();
        if (local.isPresent() && !isUsable(local.get(), topicId, extent)) {
            directory.deleteAll();
            directory.deleteLeftovers(false);
            local = Optional.empty();
        }
        long rowCount = local.map(Snapshot::rowCount).orElse(0L);
        long from = local.map(snapshot -> snapshot.position().firstNeeded()).orElse(0L);
        boolean isRequired = from < extent.start();
        if (directory.hasOtherFormat()) {
            LOG.info("Rebuilding the local store of {}: another version wrote it", changelog());
            // Without the whole changelog, it may be the only copy until a checkpoint has loaded.
            if (!isRequired) {
                directory.deleteAll();
                directory.deleteLeftovers(false);
            }
        }
        long offsetMin =
                isRequired
                        ? extent.start()
                        : from + Math.max(SKIPPED_RECORDS_MIN, rowCount / ROWS_PER_RECORD);
        if (isRequired || (offsetMin <= extent.end() && !isCompacted())) {
            try {
                return new Start(store, topicId, Optional.of(loadNewest(topicId, offsetMin)));
            } catch (IOException e) {
                if (isRequired) {
                    throw new IOException(
                            "its changelog is truncated, so it needs a checkpoint from the"
                                    + " disks: "
                                    + e.getMessage(),
                            e);
                }
                LOG.info("Restoring {} without a checkpoint: {}", changelog(), e.getMessage());
                local = directory.snapshot();
            }
        }
        return new Start(store, topicId, local);
    }

    private boolean isUsable(Snapshot snapshot, String topicId, Extent extent) throws IOException {
        ChangelogPosition position = snapshot.position();
        if (!snapshot.topicId().equals(topicId)) {
            LOG.info("Discarding the local store of {}: it is from another log", changelog());
            return false;
        }
        if (position.firstNeeded() < extent.start()) {
            LOG.info("Discarding the local store of {}: it is too far behind", changelog());
            return false;
        }
        if (hasPosition(context.changelogs(), extent, position)) {
            return true;
        }
        // A deposed leader reports an old end offset, so a new client must confirm the loss.
        try (Changelogs second = context.changelogs().connectAgain()) {
            if (hasPosition(second, second.extent(changelog()), position)) {
                return true;
            }
        }
        requireTopic(topicId);
        LOG.warn("Discarding the local store of {}: it is ahead of the changelog", changelog());
        if (!isCompacted()) {
            context.lossListener()
                    .accept(
                            "%s no longer has the records that a store applied before offset %d"
                                    .formatted(changelog(), position.endMin()));
        }
        return false;
    }

    /** Detects a changelog that lost its tail, also if it has grown again since. */
    private boolean hasPosition(Changelogs changelogs, Extent extent, ChangelogPosition position)
            throws IOException {
        if (position.endMin() > extent.end()) {
            return false;
        }
        if (position.anchorOffset() < extent.start()) {
            return true;
        }
        OptionalInt found = changelogs.checksum(changelog(), position.anchorOffset());
        return found.isPresent() ? found.getAsInt() == position.anchorChecksum() : isCompacted();
    }

    private Snapshot loadNewest(String topicId, long offsetMin)
            throws IOException, InterruptedException {
        context.loads().acquire();
        try {
            IOException failure = new IOException("no readable checkpoint is recent enough");
            for (Image image : context.checkpoints().images(store, changelog().partition())) {
                // The end is read after the list, so that it covers a checkpoint that is new.
                long offset = image.changelogOffset();
                if (offset >= offsetMin
                        && offset <= context.changelogs().extent(changelog()).end()) {
                    try {
                        return load(image, topicId);
                    } catch (IOException e) {
                        LOG.warn("Cannot load a checkpoint of {}: {}", changelog(), e.getMessage());
                        failure = e;
                    }
                }
            }
            throw failure;
        } finally {
            context.loads().release();
        }
    }

    private Snapshot load(Image image, String topicId) throws IOException {
        Path target = directory.newSnapshot();
        try (RocksStore rows =
                RocksStore.open(directory.live(), context.settings().budgetBytes())) {
            rows.load(new Reported(image, progress));
            rows.snapshotTo(target);
            requireTopic(topicId);
            long offset = image.changelogOffset();
            Snapshot snapshot =
                    new Snapshot(
                            String.valueOf(target.getFileName()),
                            topicId,
                            task,
                            ChangelogPosition.at(offset),
                            rows.rowCount(),
                            new Snapshot.Compaction(offset, System.currentTimeMillis()),
                            List.of());
            directory.publish(snapshot);
            LOG.info("Loaded {} rows of {} from a checkpoint", snapshot.rowCount(), changelog());
            return snapshot;
        } catch (RocksStore.Failure e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            directory.deleteLeftovers(false);
        }
    }

    private void requireTopic(String topicId) throws IOException {
        if (!context.changelogs().topicId(changelog()).equals(topicId)) {
            throw new IOException("its changelog has just been replaced");
        }
    }

    private boolean isCompacted() {
        return context.settings().compacted().contains(store);
    }

    private TopicPartition changelog() {
        return directory.changelog();
    }

    /** Reports the progress of reading an image, and stops if the thread is interrupted. */
    private record Reported(Image image, Consumer<String> progress) implements Image {
        @Override
        public long changelogOffset() {
            return image.changelogOffset();
        }

        @Override
        public void read(BiConsumer<byte[], byte[]> sink) throws IOException {
            long[] rowCount = {0};
            image.read((key, value) -> {
                if (Thread.currentThread().isInterrupted()) {
                    throw new CancellationException();
                }
                if (rowCount[0] % ROWS_PER_REPORT == 0) {
                    progress.accept(
                            "has loaded %s from a checkpoint"
                                    .formatted(Plural.of(rowCount[0], "row")));
                }
                rowCount[0]++;
                sink.accept(key, value);
            });
        }
    }
}
