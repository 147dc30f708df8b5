package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.DurableChange;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.index.IndexChanges;
import io.cyxcloud.shardstore.engine.index.IndexFold;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentWriter;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only writer of segments and the index. Records are written, made durable with one sync,
 * indexed and then acknowledged. Calls from the committer and the compactor are serialized.
 *
 * <p>After a failed sync the disk contents are unknown and a later sync may falsely succeed. The
 * segment is therefore truncated to its last durable offset and abandoned, and writing continues in
 * a new segment. If that also fails, or the index fails, the engine is read-only until it is
 * reopened and recovered. A full file system is not fatal: the failed append is truncated away.
 * Either failure also fails the streamed records that are still being written to the segment.
 *
 * <p>A streamed record is committed in its {@link Reservation}, possibly after records that follow
 * it in the log. The index's checkpoint therefore lists the reservations that it has passed.
 */
public final class CommitLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommitLog.class);

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final SegmentWriter writer;
    private final DeletedPayloads deletedPayloads;
    private final EngineConfig config;
    private final EngineListener listener;
    private final LongConsumer onSuspectSegment;
    private volatile @Nullable String readOnlyReason;
    private volatile LogPoint end;
    private volatile long unwrittenBytes;

    /**
     * Opens the log at its recovered end.
     *
     * @param onSuspectSegment receives each segment on which an operation failed
     */
    public CommitLog(
            SegmentFiles files,
            Recovery.Result recovered,
            EngineConfig config,
            EngineListener listener,
            LongConsumer onSuspectSegment)
            throws IOException {
        this.files = files;
        this.index = recovered.index();
        this.usage = recovered.usage();
        this.config = config;
        this.listener = listener;
        this.onSuspectSegment = onSuspectSegment;
        this.writer =
                new SegmentWriter(
                        files,
                        recovered.end(),
                        config.segmentSizeBytesMax(),
                        config.batchBytesMax(),
                        usage::setSizeBytes);
        this.end = recovered.end();
        try {
            // The owner of the callback is still being constructed.
            new DeletedPayloads(files, index, usage, _ -> {}).wipeAllPending();
        } catch (ShardIndex.IndexException e) {
            writer.close();
            throw e;
        }
        this.deletedPayloads = new DeletedPayloads(files, index, usage, onSuspectSegment);
    }

    /** Returns the position before which the log is durable and has no reservations. */
    public LogPoint end() {
        return end;
    }

    /** Returns the reason that the log is read-only, or null if it is writable. */
    @Nullable
    public String readOnlyReason() {
        return readOnlyReason;
    }

    /**
     * Returns the bytes still available to puts under both the capacity and the file system limit.
     */
    public long remainingBytes() throws IOException {
        return Math.min(
                config.capacityBytes() - usage.chargedBytes(),
                files.freeBytes() - unwrittenBytes - config.freeBytesMin());
    }

    /**
     * Makes the records durable and completes them. Every record has succeeded or failed on return.
     */
    public synchronized void commit(List<PendingRecord> records) {
        try {
            long reclaimingBytes = 0;
            List<PendingRecord> streamed = new ArrayList<>();
            for (PendingRecord record : records) {
                Reservation reservation = record.reservation();
                if (reservation != null) {
                    addStreamed(streamed, record, reservation);
                } else if (record.purpose() != PendingRecord.Purpose.PUT) {
                    reclaimingBytes += record.recordBytes();
                }
            }
            commitStreamed(streamed);
            if (reclaimingBytes > 0) {
                files.ensureHeadroom(reclaimingBytes);
            }
            commitWhole(records);
        } catch (IOException e) {
            failUnfinished(records, handleFatalError("log write failed: " + e.getMessage(), e));
        } catch (RuntimeException e) {
            failUnfinished(records, handleFatalError("index or log failed: " + e.getMessage(), e));
        }
        updateStatus();
    }

    /**
     * Writes the next piece of a streamed record, without a sync. The first piece reserves the
     * record's space. The caller ends the reservation with {@link #commit} or {@link #abort}.
     *
     * @param piece whole pages, unless it is the last piece; not released
     * @return false if the reservation has ended with a {@link Reservation#failure}
     */
    public synchronized boolean write(Reservation reservation, ByteBuf piece) {
        try {
            if (reservation.failure() == null) {
                requireWritable();
                if (!reservation.isPlaced()) {
                    reserve(reservation);
                }
                writePiece(reservation, piece);
            }
        } catch (IOException | RuntimeException e) {
            reservation.fail(handleFatalError("log write failed: " + e.getMessage(), e));
        }
        if (reservation.failure() != null) {
            release(reservation);
        }
        updateStatus();
        return reservation.failure() == null;
    }

    /** Discards an uncommitted streamed record and frees its space. Idempotent. */
    public synchronized void abort(Reservation reservation) {
        reservation.fail(new ShardException(ShardFailure.REJECTED, "the upload was aborted"));
        release(reservation);
        updateStatus();
    }

    /** Returns the segments that may still change. The last one is the open segment. */
    public synchronized NavigableSet<Long> writableSegments() {
        return writer.writableSegments();
    }

    /**
     * Marks a segment as obsolete. Its file may be deleted after the next {@link ShardIndex#flush}.
     *
     * @return false if the segment still has live records
     */
    public synchronized boolean markObsolete(
            long segment, List<ShardIndex.DeadRecord> records, Set<ShardId> deleted) {
        IndexFold fold = new IndexFold(index, usage);
        if (readOnlyReason != null
                || !fold.markObsolete(segment, records, deleted, index.published())) {
            return false;
        }
        apply(fold);
        return true;
    }

    /**
     * Seals the open segment so that it can be compacted, if its usage meets the condition. Does
     * nothing if that is not possible, or while reservations distort its usage.
     */
    public synchronized void sealIf(Predicate<SegmentUsage.Sizes> condition) {
        long segment = writer.end().segment();
        SegmentUsage.Sizes used = usage.all().get(segment);
        if (readOnlyReason != null
                || writer.hasReservations()
                || used == null
                || !condition.test(used)) {
            return;
        }
        try {
            files.ensureHeadroom(0);
            roll();
        } catch (IOException | RuntimeException e) {
            var _ =
                    handleFatalError(
                            "could not close segment " + segment + ": " + e.getMessage(), e);
        }
    }

    /** Records that the file of an obsolete segment has been deleted. */
    public synchronized void onSegmentDeleted(long segment) {
        IndexChanges changes = new IndexChanges();
        changes.obsolete.put(segment, false);
        index.apply(changes);
    }

    private void commitWhole(List<PendingRecord> records) throws IOException {
        long remaining = remainingBytes();
        CommitBatch batch = newBatch();
        for (PendingRecord record : records) {
            if (record.isFinished()) {
                continue;
            }
            requireWritable();
            if (!batch.needsWrite(record)) {
                continue;
            }
            long bytes = batch.bytes + record.recordBytes();
            if (record.purpose() == PendingRecord.Purpose.PUT && bytes > remaining) {
                record.fail(diskFull(remaining));
                continue;
            }
            // Recovery verifies only one batch of the log's tail, so a sync must not cover more
            // than that.
            if (!writer.fits(bytes) || bytes > config.batchBytesMax()) {
                remaining -= batch.bytes;
                append(batch);
                if (!writer.fits(record.recordBytes())) {
                    roll();
                }
                batch = newBatch();
            }
            batch.add(record, writer.end().plus(batch.bytes));
        }
        append(batch);
    }

    private void append(CommitBatch batch) throws IOException {
        LogPoint at = writer.end();
        if (!batch.written.isEmpty()) {
            LogPoint durable = writer.durableEnd();
            try {
                writer.append(batch.written, batch.bytes);
            } catch (IOException e) {
                batch.fail(recoverFromWriteFailure(durable, e));
                return;
            }
            try {
                apply(batch.fold);
            } catch (ShardIndex.IndexException e) {
                // RocksDB rejects writes after a flush ran out of space, and resumes when there is
                // space.
                if (DiskErrors.isFull(e)) {
                    writer.rewind(durable, diskFull(0));
                }
                throw e;
            }
            updateStatus();
        }
        complete(batch, at);
    }

    /**
     * Completes a durable batch that starts at {@code from}, in log order. Its deletions are wiped
     * together, just before the first of them is acknowledged.
     */
    private void complete(CommitBatch batch, LogPoint from) {
        Map<ShardId, Exception> unwiped = null;
        LogPoint at = from;
        int writtenCount = batch.written.size();
        for (int i = 0; i < writtenCount + batch.noOps.size(); i++) {
            boolean written = i < writtenCount;
            PendingRecord record =
                    written ? batch.written.get(i) : batch.noOps.get(i - writtenCount);
            Exception failure = null;
            if (record.purpose() == PendingRecord.Purpose.DELETE) {
                if (unwiped == null) {
                    unwiped = deletedPayloads.wipe(batch.deletedShards());
                }
                failure = unwiped.get(record.header().shard());
            }
            at = at.plus(record.recordBytes());
            if (failure != null) {
                // No event is published, so the deletion is sent again and repeats the wipe.
                String reason = "cannot wipe the deleted shard: " + failure.getMessage();
                record.fail(new ShardException(ShardFailure.UNAVAILABLE, reason, failure));
            } else if (written) {
                acknowledge(record, at.compareTo(end) < 0 ? at : end);
            } else {
                record.succeed();
            }
        }
    }

    private void reserve(Reservation reservation) throws IOException {
        if (reservation.purpose() == PendingRecord.Purpose.PUT) {
            long remaining = remainingBytes();
            if (reservation.regionBytes() > remaining) {
                throw diskFull(remaining);
            }
        } else {
            files.ensureHeadroom(reservation.regionBytes());
        }
        if (!writer.fits(reservation.regionBytes())) {
            roll();
        }
        writer.reserve(reservation);
    }

    private void writePiece(Reservation reservation, ByteBuf piece) throws IOException {
        try {
            writer.write(reservation, piece);
        } catch (IOException e) {
            throw recoverFromWriteFailure(writer.durableEnd(reservation.position().segment()), e);
        }
    }

    /** Completes a streamed record, or adds it to a group of different shards in one segment. */
    private void addStreamed(
            List<PendingRecord> group, PendingRecord record, Reservation reservation)
            throws IOException {
        if (reservation.failure() == null
                && !group.stream().allMatch(other -> canShareSyncs(record, other))) {
            commitStreamed(group);
            group.clear();
        }
        if (hasFailed(record)) {
            return;
        }
        CommitBatch batch = newBatch();
        if (batch.needsWrite(record)) {
            group.add(record);
        } else {
            abort(reservation);
            append(batch);
        }
    }

    private static boolean canShareSyncs(PendingRecord one, PendingRecord other) {
        return one.region().position().segment() == other.region().position().segment()
                && !one.header().shard().equals(other.header().shard());
    }

    /** Fails a streamed record if its reservation has failed. */
    private boolean hasFailed(PendingRecord record) {
        requireWritable();
        ShardException failure = record.region().failure();
        if (failure != null) {
            record.fail(failure);
        }
        return failure != null;
    }

    private void commitStreamed(List<PendingRecord> group) throws IOException {
        group.removeIf(this::hasFailed); // An abort since they were added may have hit an error.
        if (group.isEmpty()) {
            return;
        }
        CommitBatch batch = newBatch();
        group.forEach(record -> batch.add(record, record.region().position()));
        LogPoint durable = writer.durableEnd(group.getFirst().region().position().segment());
        try {
            writer.commit(durable.segment(), group);
            apply(batch.fold);
        } catch (IOException e) {
            group.forEach(record -> writer.revoke(record.region()));
            batch.fail(recoverFromWriteFailure(durable, e));
            return;
        } catch (ShardIndex.IndexException e) {
            if (DiskErrors.isFull(e)) {
                group.forEach(record -> writer.revoke(record.region()));
                writer.rewind(durable, diskFull(0));
            }
            throw e;
        }
        // The published position may pass the group only with its last record.
        LogPoint before = end;
        group.forEach(record -> release(record.region()));
        updateStatus();
        group.forEach(record -> acknowledge(record, record == group.getLast() ? end : before));
    }

    private void release(Reservation reservation) {
        // A read-only log may hold records that are durable but not indexed.
        if (!reservation.isPlaced() || readOnlyReason != null) {
            return;
        }
        try {
            try {
                writer.release(reservation);
            } catch (IOException e) {
                var _ =
                        recoverFromWriteFailure(
                                writer.durableEnd(reservation.position().segment()), e);
            }
        } catch (IOException | RuntimeException e) {
            var _ = handleFatalError("could not free a reservation: " + e.getMessage(), e);
        }
    }

    private void acknowledge(PendingRecord record, LogPoint settled) {
        if (record.purpose() != PendingRecord.Purpose.MOVE) {
            listener.onDurable(DurableChange.of(record.header(), settled));
        }
        record.succeed();
    }

    private CommitBatch newBatch() {
        return new CommitBatch(files, new IndexFold(index, usage));
    }

    private void apply(IndexFold fold) {
        LogPoint checkpoint = writer.durableEnd();
        fold.apply(checkpoint, writer.reservationsBefore(checkpoint));
    }

    private void updateStatus() {
        if (readOnlyReason == null) {
            end = writer.settledEnd();
            unwrittenBytes = writer.unwrittenBytes();
        }
    }

    private void requireWritable() {
        if (readOnlyReason != null) {
            throw new ShardException(ShardFailure.UNAVAILABLE, "read only: " + readOnlyReason);
        }
    }

    private void roll() throws IOException {
        try {
            writer.roll();
        } catch (IOException e) {
            if (DiskErrors.isFull(e)) {
                throw new ShardException(ShardFailure.DISK_FULL, "no space for a new segment", e);
            }
            LOG.warn("failed to close segment {}", writer.end().segment(), e);
            writer.abandon(writer.end().segment(), writeFailed(e));
        }
        onSegmentStarted();
    }

    private void onSegmentStarted() {
        updateStatus();
        // Recovery replays from the last index flush, so flushing here limits it to one or two
        // segments.
        index.startFlush();
    }

    /**
     * Restores the log to a writable state after a failed write and returns the error to report.
     *
     * @param durable the end of the durable records in the segment that failed
     */
    private ShardException recoverFromWriteFailure(LogPoint durable, IOException cause)
            throws IOException {
        if (DiskErrors.isFull(cause)) {
            try {
                writer.rewind(durable, diskFull(0));
                return diskFull(0);
            } catch (IOException e) {
                LOG.warn("abandoning segment {} after a failed truncate", durable.segment(), e);
            }
        }
        LOG.error("abandoning segment {} after a failed write", durable.segment(), cause);
        onSuspectSegment.accept(durable.segment());
        ShardException failure = writeFailed(cause);
        writer.abandon(durable.segment(), failure);
        onSegmentStarted();
        return failure;
    }

    private static ShardException writeFailed(IOException cause) {
        return new ShardException(
                ShardFailure.UNAVAILABLE, "write failed: " + cause.getMessage(), cause);
    }

    private ShardException handleFatalError(String reason, Exception cause) {
        if (cause instanceof ShardException rejected) {
            return rejected;
        }
        if (cause instanceof ShardIndex.IndexException && DiskErrors.isFull(cause)) {
            return diskFull(0);
        }
        if (readOnlyReason == null) {
            readOnlyReason = reason;
            LOG.error("engine is now read-only: {}", reason, cause);
        }
        return new ShardException(ShardFailure.UNAVAILABLE, "read only: " + reason, cause);
    }

    private void failUnfinished(List<PendingRecord> records, ShardException failure) {
        for (PendingRecord record : records) {
            if (!record.isFinished()) {
                Reservation reservation = record.reservation();
                if (reservation != null) {
                    abort(reservation);
                }
                record.fail(failure);
            }
        }
    }

    private static ShardException diskFull(long remaining) {
        return new ShardException(
                ShardFailure.DISK_FULL,
                "not enough space: " + Math.max(0, remaining) + " bytes left");
    }

    @Override
    public synchronized void close() throws IOException {
        writer.close();
    }
}
