package io.cyxcloud.shardstore.engine.maintenance;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.api.EngineListener;
import io.cyxcloud.shardstore.engine.api.SpacePressure;
import io.cyxcloud.shardstore.engine.index.IndexFold;
import io.cyxcloud.shardstore.engine.index.Recovery;
import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordHeader;
import io.cyxcloud.shardstore.engine.log.RecordKind;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import io.cyxcloud.shardstore.engine.write.CommitLog;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims the space of deleted shards by copying the live records of a sealed segment to the end
 * of the log and then deleting the segment.
 *
 * <pre>
 *   copy live records -> sync -> index the new positions      (per batch, by the CommitLog)
 *   mark segment obsolete -> flush index -> delete file -> clear the mark
 * </pre>
 *
 * <p>On a nearly full file system the copies would not fit. The compactor then punches holes over
 * the segment's dead shards first, and over each batch once its copy is durable, so that it needs
 * free space for one batch only. Tombstones are never punched.
 *
 * <p>A crash between any two steps loses nothing: copies are ordinary records, later records win,
 * and obsolete segments are deleted at the next start. A segment with an unreadable live record is
 * kept, because its intact parts may still be useful. Not thread-safe.
 */
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long BATCH_BYTES = 1 << 20;

    /** Less garbage than this is not worth closing the open segment. */
    private static final long SEAL_GARBAGE_BYTES_MIN = 32 << 10;

    /** Assumed maximum number of nodes that share the file system and compact at the same time. */
    private static final int SHARING_NODES_MAX = 16;

    /** A segment that is skipped until its garbage changes or {@code freeBytes} are free. */
    private record Deferral(long garbageBytes, long freeBytes) {}

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUsage usage;
    private final CommitLog log;
    private final int garbagePercentMin;
    private final EngineListener listener;
    private final Map<Long, Deferral> deferred = new HashMap<>();
    // A segment that is marked obsolete but whose file still exists because the index flush failed.
    private OptionalLong pendingDeletion = OptionalLong.empty();

    public Compactor(
            SegmentFiles files,
            Recovery.Result found,
            CommitLog log,
            int garbagePercentMin,
            EngineListener listener) {
        this.files = files;
        this.index = found.index();
        this.usage = found.usage();
        this.log = log;
        this.garbagePercentMin = garbagePercentMin;
        this.listener = listener;
    }

    /**
     * Compacts the sealed segment with the highest garbage ratio, if one reaches the threshold.
     * Otherwise seals the open segment for a later step if it reaches the threshold.
     *
     * @return whether a segment was deleted
     */
    public boolean step(SpacePressure pressure, MaintenanceThrottle throttle) throws IOException {
        if (pendingDeletion.isPresent()) {
            remove(pendingDeletion.getAsLong());
            return true;
        }
        double ratioMin = pressure.garbagePercentMin(garbagePercentMin) / 100.0;
        Optional<Long> victim = victim(log.writableSegments(), ratioMin);
        if (victim.isPresent()) {
            try {
                return compact(victim.get(), throttle);
            } finally {
                usage.setCopiedBytes(victim.get(), 0);
            }
        }
        log.sealIf(used ->
                used.garbageBytes() >= SEAL_GARBAGE_BYTES_MIN && used.garbageRatio() >= ratioMin);
        return false;
    }

    private Optional<Long> victim(NavigableSet<Long> writable, double ratioMin) throws IOException {
        long freeBytes = deferred.isEmpty() ? 0 : files.freeBytes();
        for (SegmentUsage.Candidate candidate : usage.byGarbage()) {
            long segment = candidate.segment();
            if (candidate.sizes().garbageRatio() < ratioMin) {
                break;
            }
            Deferral before = deferred.get(segment);
            boolean eligible =
                    before == null
                            || before.garbageBytes != candidate.sizes().garbageBytes()
                            || before.freeBytes <= freeBytes;
            if (eligible && segment < writable.last() && !writable.contains(segment)) {
                return Optional.of(segment);
            }
        }
        return Optional.empty();
    }

    private boolean compact(long segment, MaintenanceThrottle throttle) throws IOException {
        SegmentUsage.Sizes used = usage.all().get(segment);
        long sizeBytes = used == null ? 0 : used.sizeBytes();
        CompactionPlan plan = new CompactionPlan();
        new SegmentScan(files).scan(new LogPoint(segment, 0), sizeBytes, plan::classify);
        long liveBytes = plan.waiting.stream().mapToLong(one -> one.header.recordBytes()).sum();
        boolean inPlace = files.freeBytes() < SHARING_NODES_MAX * liveBytes;
        if (inPlace && !punch(plan.dead)) {
            inPlace = false;
            files.ensureHeadroom(liveBytes);
            if (files.freeBytes() < liveBytes) {
                defer(segment, liveBytes);
                return false;
            }
        }
        long moved = 0;
        while (!plan.waiting.isEmpty()) {
            List<LocatedRecord> batch = plan.nextBatch();
            long bytes = move(batch);
            if (bytes < 0) {
                defer(segment, files.freeBytes() + BATCH_BYTES);
                return false;
            }
            if (inPlace) {
                var _ = punch(batch.stream().filter(this::isDeadShard).toList());
            }
            moved += bytes;
            usage.setCopiedBytes(segment, moved);
            if (!throttle.charge(bytes)) {
                return false;
            }
        }
        files.ensureHeadroom(0);
        if (!log.markObsolete(segment, plan.records, plan.deleted)) {
            defer(segment, Long.MAX_VALUE);
            return false;
        }
        remove(segment);
        LOG.info("compacted segment {}: moved {} of {} bytes", segment, moved, sizeBytes);
        return true;
    }

    /** Copies records to the end of the log. Returns their bytes, or -1 if the disk is full. */
    private long move(List<LocatedRecord> batch) {
        List<PendingRecord> records = new ArrayList<>();
        List<CompletableFuture<Void>> outcomes = new ArrayList<>();
        long streamedBytes = 0;
        for (LocatedRecord found : batch) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            if (found.header.streamed() || found.header.sizeBytes() > BATCH_BYTES) {
                // Committed at once, so that a later failure cannot leave its reservation open.
                Optional<PendingRecord> copy = stream(found, done);
                if (copy.isPresent()) {
                    log.commit(List.of(copy.get()));
                    streamedBytes += found.header.recordBytes();
                }
            } else {
                read(found, done).ifPresent(records::add);
            }
            outcomes.add(done);
        }
        log.commit(records);
        boolean full =
                outcomes.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(done -> ShardException.of(done.exceptionNow()).failure())
                        .anyMatch(ShardFailure.DISK_FULL::equals);
        return full
                ? -1
                : streamedBytes + records.stream().mapToLong(PendingRecord::recordBytes).sum();
    }

    private void defer(long segment, long untilFreeBytes) {
        SegmentUsage.Sizes used = usage.all().get(segment);
        deferred.put(segment, new Deferral(used == null ? 0 : used.garbageBytes(), untilFreeBytes));
    }

    private void remove(long segment) throws IOException {
        pendingDeletion = OptionalLong.of(segment);
        files.ensureHeadroom(0);
        index.flush();
        files.delete(segment);
        log.onSegmentDeleted(segment);
        deferred.remove(segment);
        pendingDeletion = OptionalLong.empty();
    }

    /** A shard that was deleted after the segment was scanned is wiped, not corrupt. */
    private void reportUnreadable(LocatedRecord found, RuntimeException failure) {
        if (!isDeadShard(found)) {
            listener.onCorrupt(found.header.shard(), String.valueOf(failure.getMessage()));
        }
    }

    /** Whether a durable later record has replaced or deleted this copy of a shard. */
    private boolean isDeadShard(LocatedRecord found) {
        return found.header.kind() == RecordKind.SHARD
                && index.find(found.header.shard())
                        .filter(e -> e.position().equals(found.at))
                        .isEmpty();
    }

    /** Frees the blocks of records, given in log order. Returns false if that is not supported. */
    private boolean punch(List<LocatedRecord> records) throws IOException {
        int next = 0;
        while (next < records.size()) {
            LogPoint from = records.get(next).at;
            long bytes = 0;
            while (next < records.size() && records.get(next).at.equals(from.plus(bytes))) {
                bytes += records.get(next++).header.recordBytes();
            }
            if (!files.punchHole(from, bytes)) {
                return false;
            }
        }
        return true;
    }

    private record LocatedRecord(RecordHeader header, LogPoint at) {}

    /** The contents of a segment, and the live records that must be copied. */
    private final class CompactionPlan {
        final List<ShardIndex.DeadRecord> records = new ArrayList<>();
        final Set<ShardId> deleted = new HashSet<>();
        final List<LocatedRecord> dead = new ArrayList<>();
        List<LocatedRecord> waiting = new ArrayList<>();

        void classify(RecordHeader header, LogPoint at) {
            ShardId shard = header.shard();
            boolean isLive =
                    switch (header.kind()) {
                        case SHARD -> {
                            records.add(new ShardIndex.DeadRecord(shard, at, header.recordBytes()));
                            yield index.find(shard)
                                    .filter(e -> e.position().equals(at))
                                    .isPresent();
                        }
                        case TOMBSTONE -> {
                            deleted.add(shard);
                            yield index.tombstone(shard).filter(at::equals).isPresent()
                                    && new IndexFold(index, usage)
                                            .isTombstoneNeededWithout(
                                                    at.segment(), shard, at, index.published());
                        }
                    };
            if (isLive) {
                waiting.add(new LocatedRecord(header, at));
            } else if (header.kind() == RecordKind.SHARD) {
                dead.add(new LocatedRecord(header, at));
            }
        }

        List<LocatedRecord> nextBatch() {
            long bytes = 0;
            int taken = 0;
            while (taken < waiting.size() && bytes < BATCH_BYTES) {
                bytes += waiting.get(taken++).header.recordBytes();
            }
            List<LocatedRecord> batch = waiting.subList(0, taken);
            waiting = waiting.subList(taken, waiting.size());
            return batch;
        }
    }

    /**
     * Copies a large shard piece by piece. Returns the record to commit, or empty if unreadable.
     */
    private Optional<PendingRecord> stream(LocatedRecord found, CompletableFuture<Void> done) {
        RecordHeader header = found.header;
        int sizeBytes = header.sizeBytes();
        IndexEntry entry = IndexEntry.of(header, found.at);
        Reservation reservation = new Reservation(PendingRecord.Purpose.MOVE, sizeBytes);
        int[] crcs = new int[ShardLimits.blockCount(sizeBytes)];
        try {
            for (int from = 0;
                    from < sizeBytes && reservation.failure() == null;
                    from += RecordReader.STEP_BYTES) {
                int lengthBytes = Math.min(RecordReader.STEP_BYTES, sizeBytes - from);
                ShardSlice piece =
                        RecordReader.read(files, header.shard(), entry, from, lengthBytes);
                int[] pieceCrcs = piece.checksums().values();
                System.arraycopy(pieceCrcs, 0, crcs, piece.firstBlock(), pieceCrcs.length);
                var _ = log.write(reservation, piece.blocks()); // The commit reports a failure.
                piece.blocks().release();
            }
        } catch (RuntimeException e) {
            log.abort(reservation);
            if (!(e instanceof ShardException)) {
                throw e;
            }
            reportUnreadable(found, e);
            return Optional.empty();
        }
        RecordHeader copy =
                new RecordHeader(
                        RecordKind.SHARD,
                        header.shard(),
                        sizeBytes,
                        header.blake3(),
                        header.atMs(),
                        true);
        PendingRecord record =
                new PendingRecord(
                        PendingRecord.Purpose.MOVE,
                        copy,
                        Unpooled.EMPTY_BUFFER,
                        crcs,
                        () -> {},
                        done);
        record.setSource(found.at);
        record.setReservation(reservation);
        return Optional.of(record);
    }

    private Optional<PendingRecord> read(LocatedRecord found, CompletableFuture<Void> done) {
        RecordHeader header = found.header;
        PendingRecord.Purpose move = PendingRecord.Purpose.MOVE;
        if (header.kind() == RecordKind.TOMBSTONE) {
            PendingRecord record =
                    new PendingRecord(
                            move, header, Unpooled.EMPTY_BUFFER, new int[0], () -> {}, done);
            record.setSource(found.at);
            return Optional.of(record);
        }
        try {
            IndexEntry entry = IndexEntry.of(header, found.at);
            ShardSlice slice =
                    RecordReader.read(files, header.shard(), entry, 0, header.sizeBytes());
            PendingRecord record =
                    new PendingRecord(
                            move,
                            header,
                            slice.blocks(),
                            slice.checksums().values(),
                            () -> {},
                            done);
            record.setSource(found.at);
            return Optional.of(record);
        } catch (ShardException e) {
            reportUnreadable(found, e);
            return Optional.empty();
        }
    }
}
