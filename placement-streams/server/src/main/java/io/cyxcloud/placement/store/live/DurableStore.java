package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.placement.store.RocksStore;
import io.cyxcloud.placement.store.live.Snapshot.Compaction;
import io.cyxcloud.placement.store.live.StorePreparation.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open store with its snapshots.
 *
 * <p>A snapshot is taken while the task keeps writing, so no command waits for it. It may therefore
 * hold rows of the open transaction, and is published only once that has committed. Its position is
 * the one from before it was taken: restoring a record twice is harmless.
 *
 * <p>One thread at a time may take snapshots and compact, while another closes the store.
 */
final class DurableStore {
    /** Covers the flush of the write buffers. */
    private static final long FREE_BYTES_MIN = 8L << 20;

    /** A smaller store never fills a level, so RocksDB would keep its dead rows. */
    private static final long SMALL_BYTES = 4L << 20;

    private static final List<KeyRange> EVERYTHING = List.of(new KeyRange("00", "ff"));
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READERS_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Logger LOG = LoggerFactory.getLogger(DurableStore.class);

    /** Runs a compaction to its end. The calling thread may take snapshots meanwhile. */
    interface Compactor {
        void run(Runnable compaction) throws InterruptedException;
    }

    private final StoreDirectory directory;
    private final String task;
    private final String topicId;
    private final OpenStore store;
    private final UnerasedKeys unerased;
    private volatile @Nullable Thread opener;
    private volatile Compaction compaction;

    // guarded by this
    private long snapshotsBegun;
    private long publishedNumber;
    private long publishedOffset;
    private boolean closed;

    private DurableStore(StoreDirectory directory, String task, Start start, RocksStore rows) {
        this.directory = directory;
        this.task = task;
        this.topicId = start.topicId();
        ChangelogPosition position =
                start.snapshot().map(Snapshot::position).orElse(ChangelogPosition.START);
        this.unerased =
                new UnerasedKeys(
                        start.store(), start.snapshot().map(Snapshot::unerased).orElse(List.of()));
        unerased.resize(rows.tableFiles().size());
        this.store = new OpenStore(rows, position, unerased);
        this.publishedOffset = position.next();
        this.compaction =
                start.snapshot()
                        .map(Snapshot::compaction)
                        .orElseGet(() -> new Compaction(0, System.currentTimeMillis()));
    }

    /**
     * Opens a prepared store.
     *
     * @throws IOException if it cannot be opened; a damaged snapshot is then deleted
     */
    static DurableStore open(StoreDirectory directory, String task, Start start, long budgetBytes)
            throws IOException {
        try {
            if (start.snapshot().isPresent()) {
                directory.linkLive(start.snapshot().get());
            }

            RocksStore rows =
                    start.snapshot().isPresent()
                            ? RocksStore.openSnapshot(directory.live(), budgetBytes)
                            : RocksStore.open(directory.live(), budgetBytes);
            return new DurableStore(directory, task, start, rows);
        } catch (NoSuchFileException e) {
            directory.deleteAll();
            throw new IOException(e.getMessage() + " is missing", e);
        } catch (RocksStore.Failure e) {
            if (e.isDamage()) {
                directory.deleteAll();
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Gives the store to a task of the calling thread. */
    void claim() throws IOException {
        directory.announce(task, store.position());
        opener = Thread.currentThread();
    }

    OpenStore store() {
        return store;
    }

    /** Returns whether the store belongs to a task of the calling thread. */
    boolean isOpenedByCaller() {
        return Thread.currentThread().equals(opener);
    }

    Compaction lastCompaction() {
        return compaction;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Returns whether the store has moved on since its snapshot. */
    synchronized boolean isAheadOfSnapshot() {
        return store.position().next() != publishedOffset;
    }

    /**
     * Replaces the snapshot.
     *
     * @return false if the store closed first, or its transaction did not commit
     */
    boolean snapshot() throws IOException, InterruptedException {
        requireSpace(0);
        return takeSnapshot();
    }

    private boolean takeSnapshot() throws IOException, InterruptedException {
        long number = beginSnapshot();
        Compaction compacted = compaction;
        ChangelogPosition before = store.position();
        unerased.resize(store.rows().tableFiles().size());
        List<KeyRange> ranges = unerased.all();
        Path target = directory.newSnapshot();
        String name = String.valueOf(target.getFileName());
        try {
            long rowCount = store.rows().rowCount();
            store.rows().snapshotTo(target);
            Optional<ChangelogPosition> after = store.awaitCommitted(OpenStore.COMMIT_TIMEOUT);
            if (after.isEmpty()) {
                return false;
            }
            ChangelogPosition position = before.withAnchorOf(after.get());
            return publish(
                    number,
                    new Snapshot(name, topicId, task, position, rowCount, compacted, ranges));
        } finally {
            if (directory.snapshot().filter(kept -> kept.directory().equals(name)).isEmpty()) {
                StoreDirectory.delete(target);
            }
        }
    }

    /**
     * Removes the rows that were due for erasure before the call from all files.
     *
     * @return false if the store closed first, or its transaction did not commit
     */
    boolean compact(Changelogs changelogs, Compactor compactor)
            throws IOException, InterruptedException {
        requireSpace(store.rows().sizeBytes());
        Compaction started = new Compaction(store.position().next(), System.currentTimeMillis());
        Compaction previous = compaction;
        boolean isDone = false;
        try {
            List<KeyRange> ranges = unerased.take();
            boolean isFinal = ranges.isEmpty() || awaitTransactionEnd(changelogs);
            boolean isSmall = store.rows().sizeBytes() < SMALL_BYTES;
            compactor.run(() -> store.rows().compact(isSmall ? EVERYTHING : ranges));
            if (isFinal) {
                unerased.onErased();
            }
            compaction = started;
            isDone = snapshot() && awaitObsoleteFilesDeleted();
            return isDone;
        } finally {
            if (!isDone) {
                compaction = previous;
            }
        }
    }

    /** Takes a last snapshot if every row is committed, and deletes the live files. */
    void close() {
        try {
            if (store.isCommitted() && isAheadOfSnapshot() && !store.rows().isDamaged()) {
                var _ = takeSnapshot();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot take a snapshot of {}: {}", directory.root(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            closed = true;
        }
        store.close();
        try {
            if (store.rows().isDamaged()) {
                // The snapshot shares its table files with the live store.
                LOG.warn("Discarding the damaged store {}", directory.root());
                directory.deleteAll();
            } else {
                StoreDirectory.delete(directory.live());
            }
        } catch (IOException e) {
            LOG.warn("Cannot clean up {}: {}", directory.root(), e.toString());
        }
    }

    /**
     * A write can make a row due that its transaction replaces only later, and a standby applies a
     * transaction in several batches. Returns whether the store has all of those that have begun.
     */
    private boolean awaitTransactionEnd(Changelogs changelogs)
            throws IOException, InterruptedException {
        if (store.awaitCommitted(CATCH_UP_TIMEOUT).isEmpty()) {
            return false;
        }
        long end = changelogs.extent(directory.changelog()).end();
        long deadlineNs = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        while (store.position().firstNeeded() < end && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(POLL_INTERVAL);
        }
        return store.position().firstNeeded() >= end;
    }

    /** Compacts a range whose deleted rows slow scans down, if there is one. */
    void compactSlowGap(Compactor compactor) throws IOException, InterruptedException {
        Optional<KeyRange> gap = store.rows().takeSlowGap();
        if (gap.isPresent()) {
            requireSpace(store.rows().sizeBytes());
            compactor.run(() -> store.rows().compact(List.of(gap.get())));
        }
    }

    /** RocksDB rejects all writes after a flush has run out of space. */
    private void requireSpace(long bytes) throws IOException {
        long neededBytes = bytes + FREE_BYTES_MIN;
        if (directory.root().toFile().getUsableSpace() < neededBytes) {
            throw new IOException(
                    "%s needs %d MiB of free disk space"
                            .formatted(directory.root(), neededBytes >> 20));
        }
    }

    private synchronized long beginSnapshot() {
        return ++snapshotsBegun;
    }

    private synchronized boolean publish(long number, Snapshot snapshot) throws IOException {
        if (closed || number < publishedNumber) {
            return false;
        }
        directory.publish(snapshot);
        publishedNumber = number;
        publishedOffset = snapshot.position().next();
        return true;
    }

    /** An iterator keeps the files from before a compaction until it is closed. */
    private boolean awaitObsoleteFilesDeleted() throws IOException, InterruptedException {
        Set<Path> files = new HashSet<>(StoreDirectory.list(directory.live()));
        files.removeIf(file -> !file.toString().endsWith(".sst"));
        long deadlineNs = System.nanoTime() + READERS_TIMEOUT.toNanos();
        while (true) {
            files.removeAll(store.rows().tableFiles());
            files.removeIf(Files::notExists);
            if (files.isEmpty()) {
                return deleteLeftovers();
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("a reader still uses " + files.iterator().next());
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Deletes the remains of failed snapshots, and makes all deletions durable. */
    private synchronized boolean deleteLeftovers() throws IOException {
        if (closed || snapshotsBegun != publishedNumber) {
            return false; // The store is closing.
        }
        directory.deleteLeftovers(true);
        DurableFiles.sync(directory.live());
        DurableFiles.sync(directory.root());
        return true;
    }
}
