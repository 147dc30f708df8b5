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
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentWriter;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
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
 */
public final class CommitLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommitLog.class);

    /** The records covered by one sync, plus the no-op records that only wait for it. */
    private static final class Batch {
        final List<PendingRecord> written = new ArrayList<>();
        final List<PendingRecord> noOps = new ArrayList<>();
        final IndexFold fold;
        long bytes;

        Batch(IndexFold fold) {
            this.fold = fold;
        }
    }

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final SegmentWriter writer;
    private final EngineConfig config;
    private final EngineListener listener;
    private final LongConsumer onSuspectSegment;
    private volatile @Nullable String readOnlyReason;
    private volatile LogPoint end;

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
        this.writer = new SegmentWriter(files, recovered.end(), config.segmentSizeBytesMax());
        this.end = recovered.end();
        usage.setSizeBytes(end.segment(), end.offset());
    }

    /** Returns the position of the next record as of the last commit. */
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
                files.freeBytes() - config.freeBytesMin());
    }

    /**
     * Makes the records durable and completes them. Every record has succeeded or failed on return.
     */
    public synchronized void commit(List<PendingRecord> records) {
        try {
            long reclaimingBytes =
                    records.stream()
                            .filter(record -> record.purpose() != PendingRecord.Purpose.PUT)
                            .mapToLong(PendingRecord::recordBytes)
                            .sum();
            if (reclaimingBytes > 0) {
                files.ensureHeadroom(reclaimingBytes);
            }
            long remaining = remainingBytes();
            Batch batch = newBatch();
            for (PendingRecord record : records) {
                if (!needsWrite(record, batch, remaining)) {
                    continue;
                }
                long bytes = batch.bytes + record.recordBytes();
                boolean fits = writer.fits(bytes);
                // Recovery verifies only one batch of the log's tail, so a sync must not cover more
                // than that.
                if (!fits || bytes > config.batchBytesMax()) {
                    remaining -= batch.bytes;
                    write(batch);
                    if (!fits) {
                        roll();
                    }
                    batch = newBatch();
                }
                LogPoint at = writer.end().plus(batch.bytes);
                batch.fold.add(record.header(), at);
                batch.written.add(record);
                batch.bytes += record.recordBytes();
            }
            write(batch);
        } catch (IOException e) {
            failUnfinished(records, handleFatalError("log write failed: " + e.getMessage(), e));
        } catch (RuntimeException e) {
            failUnfinished(records, handleFatalError("index or log failed: " + e.getMessage(), e));
        }
    }

    /**
     * Marks a segment as obsolete. Its file may be deleted after the next {@link ShardIndex#flush}.
     *
     * @return false if the segment still has live records
     */
    public synchronized boolean markObsolete(
            long segment, Set<ShardId> shards, Set<ShardId> deleted) {
        IndexFold fold = new IndexFold(index, usage);
        if (readOnlyReason != null
                || !fold.markObsolete(segment, shards, deleted, index.published())) {
            return false;
        }
        fold.apply(writer.end());
        return true;
    }

    /** Seals the open segment so that it can be compacted. Does nothing if that is not possible. */
    public synchronized void seal(long segment) {
        if (readOnlyReason != null || writer.end().segment() != segment) {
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

    private Batch newBatch() {
        return new Batch(new IndexFold(index, usage));
    }

    private void roll() throws IOException {
        try {
            writer.roll();
        } catch (IOException e) {
            if (DiskErrors.isFull(e)) {
                throw new ShardException(ShardFailure.DISK_FULL, "no space for a new segment", e);
            }
            LOG.warn("failed to close segment {}", writer.end().segment(), e);
            writer.abandon();
        }
        onSegmentStarted();
    }

    private void onSegmentStarted() {
        end = writer.end();
        usage.setSizeBytes(end.segment(), 0);
        // Recovery replays from the last index flush, so flushing here limits it to one or two
        // segments.
        index.startFlush();
    }

    private void write(Batch batch) throws IOException {
        if (!batch.written.isEmpty()) {
            List<LogPoint> positions;
            try {
                positions = writer.append(batch.written);
            } catch (IOException e) {
                ShardException failure = recoverFromWriteFailure(e);
                batch.written.forEach(record -> record.fail(failure));
                batch.noOps.forEach(record -> record.fail(failure));
                return;
            }
            index(batch);
            end = writer.end();
            usage.setSizeBytes(end.segment(), end.offset());
            for (int i = 0; i < positions.size(); i++) {
                PendingRecord record = batch.written.get(i);
                if (record.purpose() != PendingRecord.Purpose.MOVE) {
                    listener.onDurable(DurableChange.of(record.header(), positions.get(i)));
                }
                record.succeed();
            }
        }
        batch.noOps.forEach(PendingRecord::succeed);
    }

    /** RocksDB rejects writes after a flush ran out of space, and resumes when there is space. */
    private void index(Batch batch) throws IOException {
        try {
            batch.fold.apply(writer.end());
        } catch (ShardIndex.IndexException e) {
            if (DiskErrors.isFull(e)) {
                writer.rewind(end);
            }
            throw e;
        }
    }

    /**
     * Returns whether the record must be written. If not, it fails here or completes with the
     * batch.
     */
    private boolean needsWrite(PendingRecord record, Batch batch, long remaining) {
        if (readOnlyReason != null) {
            record.fail(
                    new ShardException(ShardFailure.UNAVAILABLE, "read only: " + readOnlyReason));
            return false;
        }
        ShardId shard = record.header().shard();
        Optional<IndexEntry> current = batch.fold.find(shard);
        return switch (record.purpose()) {
            case PUT -> {
                if (current.isPresent() && !current.get().position().equals(record.replaces())) {
                    resolveDuplicatePut(record, current.get(), batch);
                    yield false;
                }
                boolean fits = batch.bytes + record.recordBytes() <= remaining;
                if (!fits) {
                    record.fail(diskFull(remaining));
                }
                yield fits;
            }
            case DELETE -> {
                if (current.isEmpty()) {
                    batch.noOps.add(record);
                }
                yield current.isPresent();
            }
            case MOVE -> {
                Optional<LogPoint> place =
                        switch (record.header().kind()) {
                            case SHARD -> current.map(IndexEntry::position);
                            case TOMBSTONE -> batch.fold.tombstone(shard);
                        };
                boolean isLive = place.isPresent() && place.get().equals(record.replaces());
                if (!isLive) {
                    batch.noOps.add(record);
                }
                yield isLive;
            }
        };
    }

    private static void resolveDuplicatePut(PendingRecord record, IndexEntry current, Batch batch) {
        if (current.blake3().equals(record.header().blake3())) {
            batch.noOps.add(record);
        } else {
            record.fail(PutVerifier.conflictingContent(record.header().shard()));
        }
    }

    /**
     * Restores the log to a writable state after a failed append and returns the error for the
     * batch.
     */
    private ShardException recoverFromWriteFailure(IOException cause) throws IOException {
        String message = "write failed: " + cause.getMessage();
        if (DiskErrors.isFull(cause)) {
            try {
                writer.rewind(writer.end());
                return diskFull(0);
            } catch (IOException e) {
                LOG.warn(
                        "abandoning segment {} after a failed truncate", writer.end().segment(), e);
            }
        }
        LOG.error("abandoning segment {} after a failed write", writer.end().segment(), cause);
        onSuspectSegment.accept(writer.end().segment());
        writer.abandon();
        onSegmentStarted();
        return new ShardException(ShardFailure.UNAVAILABLE, message, cause);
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

    private static void failUnfinished(List<PendingRecord> records, ShardException failure) {
        for (PendingRecord record : records) {
            if (!record.isFinished()) {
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
