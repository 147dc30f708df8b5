package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the space of deleted shards back: what still counts in a closed segment is written again at
 * the end of the log, then the segment is removed.
 *
 * <pre>
 *   copy what counts -> sync -> index: new places        (each batch by the CommitLog)
 *   index: the segment is forgotten -> index durable -> file removed -> forgotten no more
 * </pre>
 *
 * <p>On a nearly full file system the copies would not fit. The compactor then punches holes over
 * the segment's dead shards first, and over each batch once its copy is durable, so that it needs
 * free space for one batch only. Tombstones are never punched.
 *
 * <p>A crash between any two steps loses nothing: copies are records like any other, later ones
 * win, and a forgotten segment is removed at the next start. A segment with a record that counts
 * and cannot be read is left alone: what is sound in it may still be of use. Used by one thread.
 */
final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long BATCH_BYTES = 1 << 20;

    /** Less garbage than this is not worth closing the open segment. */
    private static final long SEAL_GARBAGE_BYTES_MIN = 32 << 10;

    /** Nodes may share a file system: this many may compact a segment like ours at once. */
    private static final int SHARING_NODES_MAX = 16;

    /** A segment that is skipped until its garbage changes or {@code freeBytes} are free. */
    private record Held(long garbageBytes, long freeBytes) {}

    private final SegmentFiles files;
    private final ShardIndex index;
    private final SegmentUse use;
    private final CommitLog log;
    private final int garbagePercentMin;
    private final EngineListener listener;
    private final Map<Long, Held> held = new HashMap<>();
    // Forgotten by the index, but its file still exists because the index could not be flushed.
    private OptionalLong unremoved = OptionalLong.empty();

    Compactor(
            SegmentFiles files,
            Recovery.Result found,
            CommitLog log,
            int garbagePercentMin,
            EngineListener listener) {
        this.files = files;
        this.index = found.index();
        this.use = found.use();
        this.log = log;
        this.garbagePercentMin = garbagePercentMin;
        this.listener = listener;
    }

    /**
     * Compacts the closed segment with the largest share of garbage, if any has enough. Otherwise
     * closes the open segment if that has enough, for a later step.
     *
     * @return whether a segment was removed
     */
    boolean step(SpacePressure pressure, Pace pace) throws IOException {
        if (unremoved.isPresent()) {
            remove(unremoved.getAsLong());
            return true;
        }
        double shareMin = pressure.garbagePercentMin(garbagePercentMin) / 100.0;
        long open = log.end().segment();
        Optional<Long> victim = victim(open, shareMin);
        if (victim.isPresent()) {
            try {
                return compact(victim.get(), pace);
            } finally {
                use.copied(victim.get(), 0);
            }
        }
        SegmentUse.Use used = use.all().get(open);
        if (used != null
                && used.garbageBytes() >= SEAL_GARBAGE_BYTES_MIN
                && garbageShare(used) >= shareMin) {
            log.seal(open);
        }
        return false;
    }

    private Optional<Long> victim(long open, double shareMin) throws IOException {
        long freeBytes = held.isEmpty() ? 0 : files.freeBytes();
        Optional<Long> best = Optional.empty();
        double bestShare = shareMin;
        for (var segment : use.all().headMap(open).entrySet()) {
            SegmentUse.Use used = segment.getValue();
            Held before = held.get(segment.getKey());
            boolean eligible =
                    before == null
                            || before.garbageBytes != used.garbageBytes()
                            || before.freeBytes <= freeBytes;
            if (eligible && garbageShare(used) >= bestShare) {
                best = Optional.of(segment.getKey());
                bestShare = garbageShare(used);
            }
        }
        return best;
    }

    private static double garbageShare(SegmentUse.Use used) {
        return used.sizeBytes() == 0 ? 1 : (double) used.garbageBytes() / used.sizeBytes();
    }

    private boolean compact(long segment, Pace pace) throws IOException {
        SegmentUse.Use used = use.all().get(segment);
        long sizeBytes = used == null ? 0 : used.sizeBytes();
        Moves moves = new Moves();
        new SegmentScan(files).scan(new LogPoint(segment, 0), sizeBytes, moves::found);
        long liveBytes = moves.waiting.stream().mapToLong(one -> one.header.recordBytes()).sum();
        boolean inPlace = files.freeBytes() < SHARING_NODES_MAX * liveBytes;
        if (inPlace && !punch(moves.dead)) {
            inPlace = false;
            files.ensureHeadroom(liveBytes);
            if (files.freeBytes() < liveBytes) {
                hold(segment, liveBytes);
                return false;
            }
        }
        long moved = 0;
        while (!moves.waiting.isEmpty()) {
            List<Found> batch = moves.nextBatch();
            long bytes = move(batch);
            if (bytes < 0) {
                hold(segment, files.freeBytes() + BATCH_BYTES);
                return false;
            }
            if (inPlace) {
                var _ = punch(batch.stream().filter(this::isDeadShard).toList());
            }
            moved += bytes;
            use.copied(segment, moved);
            if (!pace.spent(bytes)) {
                return false;
            }
        }
        files.ensureHeadroom(0);
        if (!log.forget(segment, moves.shards, moves.deleted)) {
            hold(segment, Long.MAX_VALUE);
            return false;
        }
        remove(segment);
        LOG.info("segment {}: {} of {} bytes moved, removed", segment, moved, sizeBytes);
        return true;
    }

    /** Copies records to the end of the log. Returns their bytes, or -1 if the disk is full. */
    private long move(List<Found> batch) {
        List<PendingRecord> records = new ArrayList<>();
        List<CompletableFuture<Void>> outcomes = new ArrayList<>();
        for (Found found : batch) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            read(found, done).ifPresent(records::add);
            outcomes.add(done);
        }
        log.commit(records);
        boolean full =
                outcomes.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(done -> ShardException.of(done.exceptionNow()).failure())
                        .anyMatch(ShardFailure.DISK_FULL::equals);
        return full ? -1 : records.stream().mapToLong(PendingRecord::recordBytes).sum();
    }

    private void hold(long segment, long untilFreeBytes) {
        SegmentUse.Use used = use.all().get(segment);
        held.put(segment, new Held(used == null ? 0 : used.garbageBytes(), untilFreeBytes));
    }

    private void remove(long segment) throws IOException {
        unremoved = OptionalLong.of(segment);
        files.ensureHeadroom(0);
        index.flush();
        files.delete(segment);
        log.removed(segment);
        held.remove(segment);
        unremoved = OptionalLong.empty();
    }

    /** Whether a durable later record has replaced or deleted this copy of a shard. */
    private boolean isDeadShard(Found found) {
        return found.header.kind() == RecordKind.SHARD
                && index.find(found.header.shard()).filter(e -> e.at().equals(found.at)).isEmpty();
    }

    /** Frees the blocks of records, given in log order. Returns false if that is not supported. */
    private boolean punch(List<Found> records) throws IOException {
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

    private record Found(RecordHeader header, LogPoint at) {}

    /** What a segment holds, and what of it has to be written again. */
    private final class Moves {
        final Set<ShardId> shards = new HashSet<>();
        final Set<ShardId> deleted = new HashSet<>();
        final List<Found> dead = new ArrayList<>();
        List<Found> waiting = new ArrayList<>();

        void found(RecordHeader header, LogPoint at) {
            ShardId shard = header.shard();
            boolean counts =
                    switch (header.kind()) {
                        case SHARD -> {
                            shards.add(shard);
                            yield index.find(shard).filter(e -> e.at().equals(at)).isPresent();
                        }
                        case TOMBSTONE -> {
                            deleted.add(shard);
                            yield index.tombstone(shard).filter(at::equals).isPresent()
                                    && new IndexFold(index, use)
                                            .countsWithout(
                                                    at.segment(), shard, at, index.published());
                        }
                    };
            if (counts) {
                waiting.add(new Found(header, at));
            } else if (header.kind() == RecordKind.SHARD) {
                dead.add(new Found(header, at));
            }
        }

        List<Found> nextBatch() {
            long bytes = 0;
            int taken = 0;
            while (taken < waiting.size() && bytes < BATCH_BYTES) {
                bytes += waiting.get(taken++).header.recordBytes();
            }
            List<Found> batch = waiting.subList(0, taken);
            waiting = waiting.subList(taken, waiting.size());
            return batch;
        }
    }

    private Optional<PendingRecord> read(Found found, CompletableFuture<Void> done) {
        RecordHeader header = found.header;
        PendingRecord.Purpose move = PendingRecord.Purpose.MOVE;
        if (header.kind() == RecordKind.TOMBSTONE) {
            PendingRecord record =
                    new PendingRecord(move, header, Unpooled.EMPTY_BUFFER, () -> {}, done);
            record.checked(new int[0], found.at);
            return Optional.of(record);
        }
        try {
            IndexEntry entry = IndexEntry.of(header, found.at);
            ShardSlice slice =
                    RecordReader.read(files, header.shard(), entry, 0, header.sizeBytes());
            PendingRecord record = new PendingRecord(move, header, slice.blocks(), () -> {}, done);
            record.checked(slice.checksums().values(), found.at);
            return Optional.of(record);
        } catch (ShardException e) {
            listener.corrupt(header.shard(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
