package io.cyxcloud.placement.store;

import io.cyxcloud.events.log.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database without a write-ahead log. It holds the rows of live and of replayed stores.
 * Rows are durable only after {@link #flush}, or in a {@link #snapshotTo snapshot}.
 *
 * <p>Thread-safe, except that writes must not overlap and each iterator belongs to one thread.
 * Methods throw {@link Failure} if RocksDB fails, and {@link InvalidStateStoreException} once the
 * store is closed.
 */
public final class RocksStore implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    /** An error of RocksDB. */
    public static final class Failure extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private final boolean isDamage;

        Failure(Path directory, RocksDBException cause) {
            super(directory + ": " + cause.getMessage(), cause);
            Status status = cause.getStatus();
            isDamage =
                    status != null
                            && switch (status.getCode()) {
                                case Corruption -> true;
                                case IOError -> status.getSubCode() != Status.SubCode.NoSpace;
                                default -> false;
                            };
        }

        /** Returns whether the files may be unreadable. A full disk is not damage. */
        public boolean isDamage() {
            return isDamage;
        }
    }

    private interface Operation<T extends @Nullable Object> {
        T run() throws RocksDBException;
    }

    private interface Action {
        void run() throws RocksDBException;
    }

    private static final long SKIPPED_ROWS_MAX = 10_000;
    private static final long PROBED_ROWS_MAX = 100;

    /** A prime, so that each deletion of a command gets its turn. */
    private static final int DELETIONS_PER_SEARCH = 251;

    private final EmptyPrefixes empty = new EmptyPrefixes(this::isKnownEmpty);
    private final SlowGaps gaps = new SlowGaps();
    private final Path directory;
    private final Options options;
    private final RocksDB db;
    private final WriteOptions noWal;
    private final Set<Range> iterators = ConcurrentHashMap.newKeySet();

    /** Shared by every native call and exclusive for closing, after which a call would crash. */
    private final StampedLock handles = new StampedLock();

    /** Shrinks before a write and grows after a deletion, so it is true at every moment. */
    private volatile DeletedRuns deleted = DeletedRuns.NONE;

    private long deletionCount;
    private volatile boolean closed;
    private volatile boolean damaged;

    /** Opens or creates a store, and takes ownership of the options. */
    RocksStore(Path directory, Options options) {
        this.directory = directory;
        this.options = options.setCreateIfMissing(true).setAvoidFlushDuringShutdown(true);
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            options.close();
            throw new Failure(directory, e);
        }
        noWal = new WriteOptions().setDisableWAL(true);
    }

    /**
     * Opens or creates a store within the memory budget of the process.
     *
     * @param directory its parent must exist
     */
    public static RocksStore open(Path directory, long budgetBytes) {
        return new RocksStore(directory, BoundedRocksDb.options(budgetBytes));
    }

    /**
     * Opens a copy of a {@link #snapshotTo snapshot}. RocksDB takes a manifest that has lost its
     * end for an earlier state, so this fails with damage unless the manifest lists every table
     * file.
     */
    public static RocksStore openSnapshot(Path directory, long budgetBytes) throws IOException {
        Set<Path> tables;
        try (Stream<Path> files = Files.list(directory)) {
            tables =
                    files.filter(file -> file.toString().endsWith(".sst"))
                            .collect(Collectors.toSet());
        }
        RocksStore store =
                new RocksStore(
                        directory,
                        BoundedRocksDb.options(budgetBytes).setDisableAutoCompactions(true));
        try {
            if (!store.tableFiles().equals(tables)) {
                Status status = new Status(Status.Code.Corruption, Status.SubCode.None, "");
                throw new Failure(
                        directory, new RocksDBException("the manifest is incomplete", status));
            }
            store.run(() ->
                    store.db.enableAutoCompaction(List.of(store.db.getDefaultColumnFamily())));
            return store;
        } catch (Failure e) {
            store.close();
            throw e;
        }
    }

    public byte @Nullable [] get(byte[] key) {
        return this.<byte @Nullable []>call(() -> {
            if (empty.covers(key)) {
                return null;
            }
            byte[] value = db.get(key);
            if (value == null) {
                empty.onMiss(key);
            }
            return value;
        });
    }

    /** Returns how often RocksDB was asked for a row that it did not have. */
    long missCount() {
        return empty.missCount();
    }

    /** Writes a row, or deletes it if the value is null. */
    public void put(byte[] key, byte @Nullable [] value) {
        empty.beforeWrite(key);
        DeletedRuns runs = deleted;
        if (value == null) {
            run(() -> db.delete(noWal, key));
            if (++deletionCount % DELETIONS_PER_SEARCH == 0) {
                deleted = runs.withDeleted(Bytes.wrap(key), deletionCount, this::lastRow);
            }
        } else {
            deleted = runs.withRow(Bytes.wrap(key));
            run(() -> db.put(noWal, key, value));
        }
    }

    /** Writes rows atomically. A null value deletes its row, and a key's last entry counts. */
    public void putAll(List<KeyValue<byte[], byte[]>> rows) {
        empty.clear();
        deleted = DeletedRuns.NONE;
        // In key order, RocksDB starts each insert from the previous position. The sort is stable.
        List<KeyValue<byte[], byte[]>> sorted = new ArrayList<>(rows);
        sorted.sort((a, b) -> Arrays.compareUnsigned(a.key, b.key));
        run(() -> {
            try (WriteBatch batch = new WriteBatch()) {
                for (int i = 0; i < sorted.size(); i++) {
                    KeyValue<byte[], byte[]> row = sorted.get(i);
                    if (i + 1 < sorted.size() && Arrays.equals(row.key, sorted.get(i + 1).key)) {
                        continue;
                    }
                    if (row.value == null) {
                        batch.delete(row.key);
                    } else {
                        batch.put(row.key, row.value);
                    }
                }
                db.write(noWal, batch);
            }
        });
    }

    /** Iterates over the rows that an inclusive key range has at the time of the call. */
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to, boolean backward) {
        return call(() -> new Range(from.get(), to.get(), backward));
    }

    /**
     * Fills an empty store with a checkpoint's rows, by writing its table files directly.
     *
     * @throws IOException if the image is damaged or unavailable
     */
    public void load(CheckpointSource.Image image) throws IOException {
        empty.clear();
        deleted = DeletedRuns.NONE;
        try (TableLoader loader = new TableLoader(directory, options)) {
            image.read(loader::add);
            run(() -> loader.ingestInto(db));
        }
    }

    /** Blocks until all rows are in table files. */
    public void flush() {
        run(() -> {
            try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
                db.flush(wait);
            }
        });
    }

    /**
     * Creates a directory that holds the store as of one moment during the call. Its files are
     * synced, and its table files are hard links. Writes can continue meanwhile.
     */
    public void snapshotTo(Path target) {
        run(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(target.toString());
            }
        });
    }

    /**
     * Removes the rows in ascending ranges that were deleted or overwritten before the call. It
     * rewrites only the table files around them. The old files are deleted once no iterator reads
     * them.
     */
    public void compact(List<KeyRange> ranges) {
        flush();
        List<LiveFileMetaData> files = call(db::getLiveFilesMetaData);
        int first = 0;
        for (int index = 0; index < ranges.size(); index++) {
            byte[] from = ranges.get(first).floor();
            byte[] to = ranges.get(index).ceiling();
            // Ranges without a file between them would rewrite the same files one after another.
            if (index + 1 == ranges.size()
                    || hasFileBetween(files, to, ranges.get(index + 1).floor())) {
                run(() -> {
                    try (CompactRangeOptions down = new CompactRangeOptions()) {
                        down.setExclusiveManualCompaction(false);
                        down.setBottommostLevelCompaction(
                                BottommostLevelCompaction.kForceOptimized);
                        db.compactRange(db.getDefaultColumnFamily(), from, to, down);
                    }
                });
                first = index + 1;
            }
        }
    }

    /** Returns a range to {@link #compact}, because scans keep passing its deleted rows. */
    public Optional<KeyRange> takeSlowGap() {
        return gaps.take().filter(this::hasManyDeletedRows);
    }

    /** A busy disk or processor makes scans slow too. */
    boolean hasManyDeletedRows(KeyRange gap) {
        // A gap may begin with the last row before it.
        return probe(gap.floor(), gap.ceiling(), SKIPPED_ROWS_MAX).isEmpty();
    }

    private boolean isKnownEmpty(Bytes prefix) {
        return !probe(prefix.get(), StoreKeys.after(prefix).get(), PROBED_ROWS_MAX).orElse(true);
    }

    /** Returns whether a range has a row; empty if too many deleted ones precede its first two. */
    private Optional<Boolean> probe(byte[] from, byte[] before, long skippedMax) {
        return probe(
                from,
                before,
                skippedMax,
                rows -> {
                    rows.seek(from);
                    boolean hasRow = rows.isValid();
                    if (hasRow) {
                        rows.next();
                    }
                    return hasRow;
                });
    }

    private @Nullable Bytes lastRow(Bytes from, Bytes to) {
        Function<RocksIterator, Bytes> last =
                rows -> {
                    rows.seekForPrev(to.get());
                    return rows.isValid() ? Bytes.wrap(rows.key()) : DeletedRuns.NO_ROW;
                };
        return probe(from.get(), StoreKeys.next(to).get(), SKIPPED_ROWS_MAX, last).orElse(null);
    }

    private <T> Optional<T> probe(
            byte[] from, byte[] before, long skippedMax, Function<RocksIterator, T> read) {
        return call(() -> {
            try (Slice start = new Slice(from);
                    Slice end = new Slice(before);
                    ReadOptions probe =
                            new ReadOptions()
                                    .setIterateLowerBound(start)
                                    .setIterateUpperBound(end)
                                    .setMaxSkippableInternalKeys(skippedMax);
                    RocksIterator rows = db.newIterator(probe)) {
                T result = read.apply(rows);
                rows.status();
                return Optional.of(result);
            } catch (RocksDBException e) {
                if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
                return Optional.empty();
            }
        });
    }

    private static boolean hasFileBetween(List<LiveFileMetaData> files, byte[] from, byte[] to) {
        return files.stream()
                .anyMatch(file ->
                        Arrays.compareUnsigned(file.smallestKey(), from) > 0
                                && Arrays.compareUnsigned(file.largestKey(), to) < 0);
    }

    /** Returns the table files that hold the current rows. */
    public Set<Path> tableFiles() {
        return call(() ->
                db.getLiveFilesMetaData().stream()
                        .map(file -> directory.resolve(file.fileName().replace("/", "")))
                        .collect(Collectors.toSet()));
    }

    /** Returns an estimate of the number of rows. */
    public long rowCount() {
        return property("rocksdb.estimate-num-keys");
    }

    /** Returns the total size of the {@link #tableFiles}. */
    public long sizeBytes() {
        return property("rocksdb.live-sst-files-size");
    }

    /** Returns whether a call has failed in a way that {@link Failure#isDamage is damage}. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Aborts a compaction and waits for other calls. Rows that were not flushed are lost. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        db.cancelAllBackgroundWork(false);
        long stamp = handles.writeLock();
        try {
            iterators.forEach(Range::free);
            db.close();
            noWal.close();
            options.close();
        } finally {
            handles.unlockWrite(stamp);
        }
    }

    long property(String name) {
        return call(() -> db.getLongProperty(name));
    }

    private void run(Action action) {
        var _ =
                call(() -> {
                    action.run();
                    return true;
                });
    }

    private <T extends @Nullable Object> T call(Operation<T> operation) {
        long stamp = handles.readLock();
        try {
            if (closed) {
                throw new InvalidStateStoreException(directory + " is closed");
            }
            return operation.run();
        } catch (RocksDBException e) {
            Failure failure = new Failure(directory, e);
            if (failure.isDamage()) {
                damaged = true;
            }
            throw failure;
        } finally {
            handles.unlockRead(stamp);
        }
    }

    /**
     * Moves only when the caller asks for another row, because a move may pass many tombstones. The
     * bound keeps it from passing those beyond the range, such as the head of the next queue.
     */
    private final class Range implements KeyValueIterator<Bytes, byte[]>, Seekable {
        private final ReadOptions reading = new ReadOptions();
        private final Slice bound;
        private final RocksIterator rows;
        private final DeletedRuns skipped;
        private final byte[] last;
        private final boolean backward;
        private @Nullable KeyValue<Bytes, byte[]> ahead;
        private byte[] position;
        private boolean started;
        private boolean ended;

        Range(byte[] from, byte[] to, boolean backward) {
            this.position = backward ? to : from;
            this.last = backward ? from : to;
            this.bound = new Slice(backward ? from : Arrays.copyOf(to, to.length + 1));
            DeletedRuns runs = deleted;
            this.rows =
                    db.newIterator(
                            backward
                                    ? reading.setIterateLowerBound(bound)
                                    : reading.setIterateUpperBound(bound));
            // Runs that have changed meanwhile may not match the iterator's snapshot.
            this.skipped = !backward && runs.equals(deleted) ? runs : DeletedRuns.NONE;
            this.backward = backward;
            iterators.add(this);
        }

        @Override
        public boolean hasNext() {
            if (ahead == null && !ended) {
                run(this::advance);
            }
            return ahead != null;
        }

        @Override
        public boolean trySeek(Bytes key) {
            position = key.get();
            started = false;
            ahead = null;
            return true;
        }

        private void advance() throws RocksDBException {
            long startNs = System.nanoTime();
            Bytes at = Bytes.wrap(position);
            Bytes runEnd = skipped.endOf(started ? StoreKeys.next(at) : at);
            if (runEnd != null) {
                rows.seek(runEnd.get());
            } else if (started && backward) {
                rows.prev();
            } else if (started) {
                rows.next();
            } else if (backward) {
                rows.seekForPrev(position);
            } else {
                rows.seek(position);
            }
            started = true;
            if (rows.isValid()) {
                ahead = KeyValue.pair(Bytes.wrap(rows.key()), rows.value());
            } else {
                rows.status(); // A read error must not look like the end of the range.
            }
            ended = ahead == null;
            byte[] reached = ahead == null ? last : ahead.key.get();
            long timeNs = System.nanoTime() - startNs;
            if (timeNs >= SlowGaps.SLOW_NS) {
                gaps.add(
                        backward ? KeyRange.of(reached, position) : KeyRange.of(position, reached),
                        timeNs);
            }
            position = reached;
        }

        @Override
        public KeyValue<Bytes, byte[]> next() {
            KeyValue<Bytes, byte[]> row = peek();
            ahead = null;
            return row;
        }

        @Override
        public Bytes peekNextKey() {
            return peek().key;
        }

        private void free() {
            rows.close();
            reading.close();
            bound.close();
        }

        private KeyValue<Bytes, byte[]> peek() {
            if (!hasNext() || ahead == null) {
                throw new NoSuchElementException();
            }
            return ahead;
        }

        @Override
        public void close() {
            ended = true;
            long stamp = handles.readLock();
            try {
                iterators.remove(this);
                free(); // Has no effect if the store has closed it.
            } finally {
                handles.unlockRead(stamp);
            }
        }
    }
}
