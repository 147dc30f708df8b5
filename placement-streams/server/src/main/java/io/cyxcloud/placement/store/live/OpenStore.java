package io.cyxcloud.placement.store.live;

import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.placement.store.RocksStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a store together with their changelog position.
 *
 * <p>Every write of the task becomes exactly one changelog record. The position moves only when as
 * many records have been committed as rows were written. After an aborted transaction the counts
 * never agree again, so its rows can reach no snapshot.
 *
 * <p>One thread at a time writes: the task's thread, or the one that restores it. Any thread may
 * read.
 */
final class OpenStore {
    /** Restoring a record costs as much as restoring this many additional bytes. */
    private static final int RECORD_COST_BYTES = 300;

    /** Longer than any transaction. */
    static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(15);

    private final RocksStore rows;
    private final UnerasedKeys unerased;

    /** Incremented before the write, so a thread that has seen the row also sees the count. */
    private volatile long writeCount;

    private volatile long growthBytes;
    private volatile @Nullable RuntimeException failure;

    // guarded by this
    private ChangelogPosition position;
    private long positionWriteCount;
    private long committedCount;
    private long fetchedRecordsEnd;
    private long fetchedEnd;
    private boolean closed;

    OpenStore(RocksStore rows, ChangelogPosition position, UnerasedKeys unerased) {
        this.unerased = unerased;
        this.rows = rows;
        this.position = position;
    }

    RocksStore rows() {
        return rows;
    }

    /** Returns the position of the last moment at which all rows were committed. */
    synchronized ChangelogPosition position() {
        return position;
    }

    /** Returns the cost of restoring all writes since the store was opened, in bytes. */
    long growthBytes() {
        return growthBytes;
    }

    /** Returns whether every write so far is committed. */
    synchronized boolean isCommitted() {
        return positionWriteCount == writeCount;
    }

    /** Writes a row of the task's open transaction; a null value deletes it. */
    void put(byte[] key, byte @Nullable [] value) {
        beginWrite(costBytes(key, value));
        rows.put(key, value);
        unerased.onWrite(key, value);
    }

    /**
     * Records that a transaction has committed, given its records in this store's changelog.
     *
     * @param lastOffset -1 if the broker did not return it; the position then waits for a later
     *     transaction
     */
    synchronized void onCommitted(long recordCount, long lastOffset, int lastChecksum) {
        committedCount += recordCount;
        if (committedCount == writeCount && lastOffset >= 0) {
            position = position.after(lastOffset, lastChecksum, true);
            positionWriteCount = committedCount;
            notifyAll();
        }
    }

    /** Returns the offset at which a consumer must continue to restore this store. */
    synchronized long beginRestore() {
        restoring(this::requireCommitted);
        fetchedRecordsEnd = position.next();
        fetchedEnd = position.next();
        return position.next();
    }

    /**
     * Records the consumer's progress, so that the position passes markers and aborted records. A
     * changelog may be truncated up to its end, behind the last record.
     *
     * @param lastRecord the offset of the last record fetched; -1 if there was none this time
     * @param end the consumer's new position
     */
    synchronized void onFetched(long lastRecord, long end) {
        fetchedRecordsEnd = Math.max(fetchedRecordsEnd, lastRecord + 1);
        fetchedEnd = end;
        skipEmptyOffsets();
    }

    /** Runs a step of a restore, unless one has failed. See {@link #fail}. */
    void restoring(Runnable step) {
        try {
            if (failure == null) {
                step.run();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /**
     * Makes the store unusable, so that its stream thread fails. An exception must not reach the
     * state updater of Kafka Streams 4.2: that can die, and leave all of its tasks locked.
     */
    void fail(RuntimeException cause) {
        failure = cause;
    }

    /** Throws if a restore has failed. */
    void requireComplete() {
        if (failure != null) {
            throw new IllegalStateException("the store could not be restored", failure);
        }
    }

    /** Applies committed changelog records, which must follow the position. */
    void restore(Collection<ConsumerRecord<byte[], byte[]>> records) {
        requireCommitted();
        List<KeyValue<byte[], byte[]>> batch = new ArrayList<>(records.size());
        long next = position().next();
        long bytes = 0;
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (record.offset() < next) {
                throw new IllegalStateException(
                        "restored offset %d of %s again"
                                .formatted(record.offset(), record.topic()));
            }
            next = record.offset() + 1;
            bytes += costBytes(record.key(), record.value());
            batch.add(KeyValue.pair(record.key(), record.value()));
        }
        if (!batch.isEmpty()) {
            beginWrite(bytes);
            rows.putAll(batch);
            batch.forEach(row -> unerased.onWrite(row.key, row.value));
            KeyValue<byte[], byte[]> last = batch.getLast();
            onRestored(next - 1, ChangelogPosition.checksum(last.key, last.value));
        }
    }

    /**
     * Waits until all writes that have begun are committed.
     *
     * @return the position then; empty if the store closes or the time passes first
     */
    synchronized Optional<ChangelogPosition> awaitCommitted(Duration timeout)
            throws InterruptedException {
        long count = writeCount;
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (positionWriteCount < count) {
            long remainingNs = deadlineNs - System.nanoTime();
            if (closed || remainingNs <= 0) {
                return Optional.empty();
            }
            TimeUnit.NANOSECONDS.timedWait(this, remainingNs);
        }
        return Optional.of(position);
    }

    /** See {@link LiveRows#scan}. */
    long scan(LiveRows.Sink sink) throws IOException, InterruptedException {
        long from = position().firstNeeded();
        // The first byte of every key is ASCII.
        try (var all = rows.range(Bytes.wrap(new byte[0]), Bytes.wrap(new byte[] {-1}), false)) {
            while (all.hasNext()) {
                KeyValue<Bytes, byte[]> row = all.next();
                sink.accept(row.key.get(), row.value);
            }
        }
        if (awaitCommitted(COMMIT_TIMEOUT).isEmpty()) {
            throw new IOException("a store closed or did not commit while it was read");
        }
        return from;
    }

    void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        rows.close();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
    private void beginWrite(long bytes) {
        writeCount++;
        growthBytes += bytes;
    }

    private synchronized void onRestored(long lastOffset, int lastChecksum) {
        positionWriteCount = ++committedCount;
        position = position.after(lastOffset, lastChecksum, false);
        skipEmptyOffsets();
        notifyAll();
    }

    private void skipEmptyOffsets() {
        if (position.next() >= fetchedRecordsEnd && position.next() < fetchedEnd) {
            position = position.skipTo(fetchedEnd);
        }
    }

    private void requireCommitted() {
        if (!isCommitted()) {
            throw new IllegalStateException("a store with uncommitted rows cannot be restored");
        }
    }

    private static long costBytes(byte[] key, byte @Nullable [] value) {
        return RECORD_COST_BYTES + (long) key.length + (value == null ? 0 : value.length);
    }
}
