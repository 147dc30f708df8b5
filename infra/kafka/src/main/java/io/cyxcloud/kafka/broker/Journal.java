package io.cyxcloud.kafka.broker;

import io.cyxcloud.kafka.broker.JournalBlock.Extent;
import io.cyxcloud.runtime.process.Parallel;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Group commit across all partitions of a replica. Appends to segments become durable together, by
 * one write to the {@link JournalFile}. A checkpoint syncs the segments themselves and clears that
 * file. Appends are numbered from 1, and become durable in that order.
 *
 * <p>Thread-safe. A thread that needs a sync performs it, unless another is doing so; no lock of
 * Kafka's is needed for that. After an I/O error nothing becomes durable any more, and the methods
 * that wait throw {@link KafkaStorageException}.
 */
final class Journal implements AutoCloseable {
    /** Writing more than this twice takes longer than a checkpoint. It also bounds memory. */
    private static final int GROUP_BYTES_MAX = 2 << 20;

    /** A request's other partitions get this share of a sync's duration to join its first. */
    private static final int LINGER_DIVISOR = 16;

    private static final long LINGER_NS_MAX = 1_000_000;

    private record Range(int from, int to) {}

    private final JournalFile file;
    private final Consumer<String> onFailure;
    private final Semaphore requests = new Semaphore(0);
    private final RecentSyncs recent = new RecentSyncs();

    // guarded by this
    private final Map<FileRecords, Range> pending = new HashMap<>();
    private final Set<FileRecords> unsynced = new HashSet<>();
    private final Set<FileRecords> journaled = new HashSet<>();
    private final Map<Runnable, Long> callbacks = new HashMap<>();
    private long lastNumber;
    private long syncCount;
    private boolean isWriting;
    private @Nullable Throwable failure;

    private volatile long durableNumber;
    private volatile long syncNs;

    /** Starts the thread for {@link #whenDurable}, and owns the file from now on. */
    Journal(JournalFile file, Consumer<String> onFailure) {
        this.file = file;
        this.onFailure = onFailure;
        var _ = Thread.ofPlatform().daemon().name("log-journal").start(this::run);
    }

    /** Records an append that began at a position of a segment, and returns its number. */
    synchronized long add(FileRecords segment, int position) {
        pending.merge(
                segment,
                new Range(position, segment.sizeInBytes()),
                (earlier, later) -> new Range(earlier.from, later.to));
        unsynced.add(segment);
        return ++lastNumber;
    }

    /** Returns whether a replay would know where a segment's unsynced appends begin. */
    synchronized boolean covers(FileRecords segment) {
        return journaled.contains(segment);
    }

    /** Returns the number of syncs that have begun. */
    synchronized long syncCount() {
        return syncCount;
    }

    /** See {@link RecentSyncs#sustainedMs}. */
    long sustainedSyncMs() {
        return recent.sustainedMs(System.nanoTime());
    }

    boolean isDurable(long number) {
        return number <= durableNumber;
    }

    /** Makes an append durable in the background. Equal callbacks that are waiting run once. */
    synchronized void whenDurable(long number, Runnable callback) {
        callbacks.merge(callback, number, Math::max);
        requests.release();
    }

    /** Returns when an append is durable. */
    void sync(long number) {
        commit(() -> isDurable(number), false);
    }

    /**
     * Returns when a segment is synced and no replay can write to it. Call it before any change
     * other than an append, and not concurrently with one.
     */
    void release(FileRecords segment) {
        commit(() -> !unsynced.contains(segment), true);
    }

    /** Does not sync: what no {@link #release} has covered is left to a replay. */
    @Override
    public void close() throws IOException {
        synchronized (this) {
            awaitWriter(() -> false);
            failure = new ClosedChannelException();
        }
        whenDurable(Long.MAX_VALUE, () -> {}); // fails, which ends the thread
        file.close();
    }

    private void commit(BooleanSupplier isDone, boolean needsCheckpoint) {
        Map<FileRecords, Range> group;
        long number;
        synchronized (this) {
            awaitWriter(isDone);
            if (isDone.getAsBoolean()) {
                return;
            }
            if (failure != null) {
                throw new KafkaStorageException("the journal has stopped", failure);
            }
            isWriting = true;
            syncCount++;
            group = Map.copyOf(pending);
            number = lastNumber;
            pending.clear();
        }
        try {
            if (needsCheckpoint || !append(group)) {
                checkpoint();
            }
            durableNumber = number;
            endWriting(null);
        } catch (IOException | RuntimeException | Error e) {
            endWriting(e);
            onFailure.accept("cannot write its journal: " + e);
            throw new KafkaStorageException(e);
        }
    }

    private synchronized void awaitWriter(BooleanSupplier isDone) {
        try {
            while (isWriting && !isDone.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private synchronized void endWriting(@Nullable Throwable error) {
        failure = error;
        isWriting = false;
        notifyAll();
    }

    /** Returns false if the group is too large for the file. */
    private boolean append(Map<FileRecords, Range> group) throws IOException {
        if (group.values().stream().mapToLong(one -> one.to - one.from).sum() > GROUP_BYTES_MAX) {
            return false;
        }
        List<Extent> extents = new ArrayList<>();
        for (Map.Entry<FileRecords, Range> entry : group.entrySet()) {
            if (entry.getKey().channel() instanceof WriteBehindChannel deferred) {
                deferred.drain(); // peers and the scrub expect durable records in the file
            }
            Range range = entry.getValue();
            File segment = entry.getKey().file();
            String name = segment.getParentFile().getName() + "/" + segment.getName();
            ByteBuffer data = ByteBuffer.allocate(range.to - range.from);
            Utils.readFullyOrFail(entry.getKey().channel(), data, range.from, name);
            extents.add(new Extent(name, range.from, data.flip()));
        }
        long startNs = System.nanoTime();
        boolean fits = file.append(extents);
        long endNs = System.nanoTime();
        syncNs = endNs - startNs;
        if (fits) {
            recent.add(startNs, endNs);
            synchronized (this) {
                journaled.addAll(group.keySet());
            }
        }
        return fits;
    }

    /** Concurrent syncs share the file system's commit and the device's flushes. */
    private void checkpoint() throws IOException {
        List<FileRecords> segments;
        synchronized (this) {
            journaled.clear();
            segments = List.copyOf(unsynced);
        }
        Parallel.forEach(
                segments,
                segment -> {
                    try {
                        segment.flush();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        file.clear();
        synchronized (this) {
            unsynced.retainAll(pending.keySet());
        }
    }

    private void run() {
        try {
            while (true) {
                requests.acquireUninterruptibly();
                LockSupport.parkNanos(Math.min(syncNs / LINGER_DIVISOR, LINGER_NS_MAX));
                Map<Runnable, Long> due;
                synchronized (this) {
                    var _ = requests.drainPermits();
                    due = Map.copyOf(callbacks);
                    callbacks.clear();
                }
                due.values().forEach(this::sync);
                due.keySet().forEach(Runnable::run);
            }
        } catch (RuntimeException | Error e) {
            if (!hasStopped()) {
                onFailure.accept("cannot acknowledge records: " + e);
            }
        }
    }

    private synchronized boolean hasStopped() {
        return failure != null;
    }
}
