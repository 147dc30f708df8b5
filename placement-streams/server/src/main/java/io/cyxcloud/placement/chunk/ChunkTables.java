package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.ChunkLevels;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.ChunkState.Chunk;
import io.cyxcloud.placement.chunk.core.CommittedChunks;
import io.cyxcloud.placement.chunk.core.PackFold;
import io.cyxcloud.placement.chunk.core.RemnantRules;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.chunk.core.UnavailableDisks;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.DisksDownRow;
import io.cyxcloud.placement.row.ScanCursorRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.row.WatermarkRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the chunks and streams of one partition in {@link Rows}, with stream indexes by due time
 * and by disk. Every chunk row is written by {@link #write}, which keeps the {@link ChunkCounters}.
 */
final class ChunkTables implements ChunkState {
    static final AvroCodec<StreamRow> STREAM = AvroCodec.strict(StreamRow.class);
    private static final AvroCodec<DisksDownRow> DOWN = AvroCodec.strict(DisksDownRow.class);
    private static final AvroCodec<ScanCursorRow> SCAN = AvroCodec.strict(ScanCursorRow.class);
    private static final AvroCodec<WatermarkRow> WATERMARK = AvroCodec.strict(WatermarkRow.class);

    private static final Bytes DUE = StoreKeys.table('q');
    private static final List<CompactionReason> REASONS = List.of(CompactionReason.values());

    private final Rows rows;
    private final BiConsumer<ChunkId, ChunkRow> onWrite;
    private ChunkLevels levels = new ChunkLevels(List.of());
    private UnavailableDisks unavailable = UnavailableDisks.NONE;

    private long droppedCount;

    /** Opens the tables for reading. */
    ChunkTables(Rows rows) {
        this(rows, (_, _) -> {});
    }

    ChunkTables(Rows rows, BiConsumer<ChunkId, ChunkRow> onWrite) {
        this.rows = rows;
        this.onWrite = onWrite;
    }

    ChunkCounters counters() {
        return new ChunkCounters(rows);
    }

    /** Sets the disks from which the levels of later writes follow. */
    void countWith(List<DiskInfo> members, UnavailableDisks current) {
        levels = new ChunkLevels(members);
        unavailable = current;
    }

    @Override
    public @Nullable ChunkRow chunk(ChunkId chunk) {
        return rows.find(ChunkView.CHUNK, key(chunk));
    }

    /**
     * Writes a decision's rows. A released chunk is removed once no disk holds any of its shards.
     */
    void store(ChunkDecision decision) {
        ChunkId chunk = decision.chunk();
        ChunkDecision.StreamChange stream = decision.stream();
        if (stream != null) {
            replace(chunk.stream(), stream.before(), stream.after());
        }
        ChunkRow row = decision.row();
        if (row == null) {
            return;
        }
        // A change of the stream may have changed the level.
        ChunkRow before =
                stream == null && decision.before() != null ? decision.before() : chunk(chunk);
        // The level remembers the commit, which saves a read of the stream for each shard event.
        boolean isCommitted =
                (before != null && ChunkLevels.isUnconfirmed(before))
                        ? ChunkLevels.isAwaited(before.level())
                        : ChunkLevels.isUnconfirmed(row)
                                && StreamFold.committedChunks(
                                                chunk.stream(), stream(chunk.stream()))
                                        .contains(chunk.index());
        write(chunk, before == null ? ChunkRow.EMPTY : before, row, isCommitted);
    }

    /** Updates the level of a stored row. */
    void recount(ChunkId chunk, ChunkRow row) {
        write(chunk, row, row, ChunkLevels.isAwaited(row.level()));
    }

    private void write(ChunkId chunk, ChunkRow before, ChunkRow row, boolean isCommitted) {
        ChunkRow after = row.withLevel(levels.of(chunk, row, unavailable, isCommitted));
        if (after.equals(before)) {
            return;
        }
        if (after.released() && after.holders().isEmpty()) {
            rows.drop(key(chunk));
        } else {
            rows.put(ChunkView.CHUNK, key(chunk), after);
        }
        counters().replace(chunk, before, after);
        boolean wasErased = ChunkLevels.isErased(before.level());
        if (!wasErased && ChunkLevels.isErased(after.level())) {
            rows.mark(ChunkKeys.erased(isOwned(chunk), chunk));
        } else if (wasErased && !ChunkLevels.isErased(after.level())) {
            rows.drop(ChunkKeys.erased(true, chunk));
            rows.drop(ChunkKeys.erased(false, chunk));
        }
        if (after.released() && !before.released() && earlyDeletionMs(chunk) > 0) {
            rows.drop(ChunkKeys.earlyDeletion(chunk));
        }
        onWrite.accept(chunk, after);
    }

    /** Notes the deletion of a shard's last copy, unless its chunk is released already. */
    void noteDeletion(ShardId shard, ChunkRow after, long atMs) {
        if (!after.released()
                && after.holders().stream()
                        .noneMatch(copy ->
                                copy.index() == shard.index()
                                        && copy.state() == ShardState.STORED)) {
            rows.putBytes(
                    ChunkKeys.earlyDeletion(shard.chunk()),
                    ByteBuffer.allocate(Long.BYTES).putLong(Math.max(1, atMs)).array());
        }
    }

    /** Returns the broker's time of the last {@link #noteDeletion}, Unix ms; 0 without one. */
    long earlyDeletionMs(ChunkId chunk) {
        byte[] row = rows.findBytes(ChunkKeys.earlyDeletion(chunk));
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    private boolean isOwned(ChunkId chunk) {
        StreamRow stream = stream(chunk.stream());
        return stream != null && stream.isOwned();
    }

    /**
     * Returns chunks that are {@link ChunkLevels#isErased}.
     *
     * @param wasOwned whether they had an owner when that happened, which keeps the likely losses
     *     apart from a replay's garbage
     */
    List<ChunkId> erased(boolean wasOwned, int countMax) {
        Bytes prefix = ChunkKeys.erased(wasOwned).key();
        return rows.list(
                prefix, StoreKeys.after(prefix), countMax, (key, _) -> ChunkKeys.erasedChunk(key));
    }

    /** Visits the committed chunks that are {@link ChunkLevels#isUnconfirmed}. */
    void forEachUnconfirmed(
            StreamId stream, CommittedChunks committed, BiConsumer<ChunkId, ChunkRow> visitor) {
        if (committed.count() == 0) {
            return;
        }
        for (Chunk chunk : chunks(stream, committed.first(), committed.count())) {
            if (committed.contains(chunk.index()) && ChunkLevels.isUnconfirmed(chunk.row())) {
                visitor.accept(new ChunkId(stream, chunk.index()), chunk.row());
            }
        }
    }

    @Override
    public List<Chunk> chunks(StreamId stream, int first, int countMax) {
        return rows.list(
                ChunkKeys.chunk(stream, first),
                StoreKeys.after(ChunkKeys.chunks(stream)),
                countMax,
                (key, row) -> new Chunk(ChunkKeys.chunkIndex(key), ChunkView.CHUNK.decode(row)));
    }

    @Override
    public @Nullable StreamRow stream(StreamId stream) {
        return rows.find(STREAM, ChunkKeys.stream(stream));
    }

    /** Writes the changes to a stream's row and updates the indexes. */
    void replace(StreamId stream, @Nullable StreamRow before, @Nullable StreamRow after) {
        long dueBefore = before == null ? 0 : before.dueMs();
        long dueAfter = after == null ? 0 : after.dueMs();
        if (dueBefore != dueAfter) {
            if (dueBefore > 0) {
                rows.drop(ChunkKeys.due(dueBefore, stream));
            }
            if (dueAfter > 0) {
                rows.mark(ChunkKeys.due(dueAfter, stream));
            }
        }
        List<DiskId> disksBefore = before == null ? List.of() : before.disks();
        List<DiskId> disksAfter = after == null ? List.of() : after.disks();
        if (!disksBefore.equals(disksAfter)) {
            without(disksBefore, disksAfter)
                    .forEach(disk -> rows.drop(ChunkKeys.streamOnDisk(disk, stream)));
            without(disksAfter, disksBefore)
                    .forEach(disk -> rows.mark(ChunkKeys.streamOnDisk(disk, stream)));
        }
        boolean isSuspect = RemnantRules.isSuspect(after);
        if (isSuspect != RemnantRules.isSuspect(before)) {
            if (isSuspect) {
                rows.mark(ChunkKeys.suspect(stream));
            } else {
                rows.drop(ChunkKeys.suspect(stream));
            }
        }
        if (isKeptStream(before) && !isKeptStream(after)) {
            dropAll(CopyKeys.purges(stream));
        }
        if (isKeptPack(before) || isKeptPack(after)) {
            replacePack(stream, before, after);
        }
        // A chunk that stops being committed is about to be released, which ends its counting.
        CommittedChunks committed = StreamFold.committedChunks(stream, after);
        if (!committed.equals(StreamFold.committedChunks(stream, before))) {
            forEachUnconfirmed(stream, committed, (chunk, row) -> write(chunk, row, row, true));
        }
        if (after == null) {
            rows.drop(ChunkKeys.stream(stream));
        } else if (!after.equals(before)) {
            rows.put(STREAM, ChunkKeys.stream(stream), after);
        }
    }

    private static boolean isKeptPack(@Nullable StreamRow row) {
        return row != null && row.pack() != null && row.phase() == StreamPhase.KEPT;
    }

    /** Updates the compaction index, and drops the members of a pack that is being released. */
    private void replacePack(StreamId pack, @Nullable StreamRow before, @Nullable StreamRow after) {
        for (CompactionReason reason : REASONS) {
            long beforeMs = PackFold.compactionMs(before, reason);
            long afterMs = PackFold.compactionMs(after, reason);
            if (beforeMs != afterMs && beforeMs > 0) {
                rows.drop(ChunkKeys.compaction(reason, beforeMs, pack));
            }
            if (beforeMs != afterMs && afterMs > 0) {
                rows.mark(ChunkKeys.compaction(reason, afterMs, pack));
            }
        }
        if (!isKeptPack(after)) {
            dropAll(ChunkKeys.members(pack));
        }
    }

    private static boolean isKeptStream(@Nullable StreamRow row) {
        return row != null && row.shared() != null && row.phase() == StreamPhase.KEPT;
    }

    private void dropAll(Bytes prefix) {
        List<Bytes> keys = new ArrayList<>();
        rows.scan(prefix, StoreKeys.after(prefix), (key, _) -> keys.add(key));
        keys.forEach(rows::drop);
        droppedCount += keys.size();
    }

    /** Returns how many rows, such as the members of packs, were dropped with their streams. */
    long droppedCount() {
        return droppedCount;
    }

    /**
     * Returns false if {@link #due} is known to find nothing, or if {@code nowMs} is 0 (unknown).
     */
    boolean mayHaveDue(long nowMs) {
        return nowMs > 0 && rows.lastHead(DUE).compareTo(ChunkKeys.dueBefore(nowMs + 1)) < 0;
    }

    /** Returns whether a stream is due at {@code nowMs}. */
    boolean hasDue(long nowMs) {
        return mayHaveDue(nowMs) && !due(nowMs, 1).isEmpty();
    }

    /** Returns the streams that are due at {@code nowMs}, most overdue first. */
    List<StreamId> due(long nowMs, int countMax) {
        return rows.list(
                rows.head(DUE),
                ChunkKeys.dueBefore(nowMs + 1),
                countMax,
                (key, _) -> ChunkKeys.dueStream(key));
    }

    /** Returns the last key of the due index before {@code end}, or null if there is none. */
    @Nullable Bytes lastDueBefore(Bytes end) {
        List<Bytes> last = new ArrayList<>();
        rows.scanBackward(rows.lastHead(DUE), end, (key, _) -> !last.add(key));
        return last.isEmpty() ? null : last.getFirst();
    }

    /**
     * Returns the streams with shards on a disk, starting at {@code first}, in unsigned id order.
     */
    List<StreamId> streamsOn(DiskId disk, StreamId first, int countMax) {
        return rows.list(
                ChunkKeys.streamOnDisk(disk, first),
                StoreKeys.after(ChunkKeys.streamsOnDisk(disk)),
                countMax,
                (key, _) -> ChunkKeys.indexedStream(key));
    }

    DisksDownRow down() {
        DisksDownRow row = rows.find(DOWN, ChunkKeys.disksDown());
        return row == null ? DisksDownRow.NONE : row;
    }

    void putDown(DisksDownRow row) {
        rows.put(DOWN, ChunkKeys.disksDown(), row);
    }

    /** Returns the unfinished scans by disk. */
    NavigableMap<DiskId, ScanCursorRow> scans() {
        NavigableMap<DiskId, ScanCursorRow> scans = new TreeMap<>();
        Bytes table = StoreKeys.table('w');
        rows.scan(
                table,
                StoreKeys.after(table),
                (key, row) -> {
                    scans.put(ChunkKeys.diskOfScanKey(key), SCAN.decode(row));
                    return true;
                });
        return scans;
    }

    void putScan(DiskId disk, ScanCursorRow row) {
        rows.put(SCAN, ChunkKeys.diskScan(disk), row);
    }

    void dropScan(DiskId disk) {
        rows.drop(ChunkKeys.diskScan(disk));
        if (isRecounting(disk)) {
            rows.drop(ChunkKeys.recount(disk));
        }
    }

    /** Notes that the levels of a disk's chunks are outdated until its scan ends. */
    void startRecount(DiskId disk, boolean isOnlyRecount) {
        rows.putBytes(ChunkKeys.recount(disk), new byte[] {(byte) (isOnlyRecount ? 1 : 0)});
    }

    boolean isOnlyRecounting(DiskId disk) {
        byte[] row = rows.findBytes(ChunkKeys.recount(disk));
        return row != null && row[0] == 1;
    }

    boolean isRecounting(DiskId disk) {
        return rows.findBytes(ChunkKeys.recount(disk)) != null;
    }

    @Nullable WatermarkRow watermark(int objectPartition) {
        return rows.find(WATERMARK, ChunkKeys.watermark(objectPartition));
    }

    void putWatermark(int objectPartition, WatermarkRow row) {
        rows.put(WATERMARK, ChunkKeys.watermark(objectPartition), row);
    }

    private static List<DiskId> without(List<DiskId> disks, List<DiskId> others) {
        Set<DiskId> remaining = new LinkedHashSet<>(disks);
        remaining.removeAll(new HashSet<>(others));
        return List.copyOf(remaining);
    }

    private static Bytes key(ChunkId chunk) {
        return ChunkKeys.chunk(chunk.stream(), chunk.index());
    }
}
