package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.chunk.core.ChunkDecision;
import io.cyxcloud.placement.chunk.core.ChunkState;
import io.cyxcloud.placement.chunk.core.ChunkState.Chunk;
import io.cyxcloud.placement.chunk.core.PackFold;
import io.cyxcloud.placement.chunk.core.RemnantRules;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.DisksDownRow;
import io.cyxcloud.placement.row.ScanCursorRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.row.WatermarkRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the chunks and streams of one partition in {@link Rows}, with stream indexes by due time
 * and by disk.
 */
final class ChunkTables implements ChunkState {
    static final AvroCodec<StreamRow> STREAM = AvroCodec.strict(StreamRow.class);
    private static final AvroCodec<DisksDownRow> DOWN = AvroCodec.strict(DisksDownRow.class);
    private static final AvroCodec<ScanCursorRow> SCAN = AvroCodec.strict(ScanCursorRow.class);
    private static final AvroCodec<WatermarkRow> WATERMARK = AvroCodec.strict(WatermarkRow.class);

    private static final List<CompactionReason> REASONS = List.of(CompactionReason.values());

    private final Rows rows;

    /**
     * A lower bound on all due times. Scans start here to avoid skipping the same deleted entries
     * repeatedly.
     */
    private long dueFromMs;

    ChunkTables(Rows rows) {
        this.rows = rows;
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
        if (row.released() && row.holders().isEmpty()) {
            rows.drop(key(chunk));
        } else {
            rows.put(ChunkView.CHUNK, key(chunk), row);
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
                dueFromMs = Math.min(dueFromMs, dueAfter);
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
        if (after == null) {
            rows.drop(ChunkKeys.stream(stream));
        } else if (!after.equals(before)) {
            rows.put(STREAM, ChunkKeys.stream(stream), after);
        }
    }

    static boolean isKeptPack(@Nullable StreamRow row) {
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
    }

    /**
     * Returns false if {@link #due} is known to find nothing, or if {@code nowMs} is 0 (unknown).
     */
    boolean mayHaveDue(long nowMs) {
        return nowMs > 0 && dueFromMs <= nowMs;
    }

    /**
     * Returns whether a stream is due at {@code nowMs}. Unlike {@link #due}, it changes nothing.
     */
    boolean hasDue(long nowMs) {
        List<Bytes> first = new ArrayList<>();
        if (mayHaveDue(nowMs)) {
            rows.scan(
                    ChunkKeys.dueBefore(dueFromMs),
                    ChunkKeys.dueBefore(nowMs + 1),
                    (key, _) -> !first.add(key));
        }
        return !first.isEmpty();
    }

    /** Returns the streams that are due at {@code nowMs}, most overdue first. */
    List<StreamId> due(long nowMs, int countMax) {
        List<StreamId> due = new ArrayList<>();
        rows.scan(
                ChunkKeys.dueBefore(dueFromMs),
                ChunkKeys.dueBefore(nowMs + 1),
                (key, _) -> {
                    if (due.isEmpty()) {
                        dueFromMs = ChunkKeys.dueMs(key);
                    }
                    due.add(ChunkKeys.dueStream(key));
                    return due.size() < countMax;
                });
        if (due.isEmpty()) {
            dueFromMs = Math.max(dueFromMs, nowMs + 1);
        }
        return due;
    }

    /** Returns the last key of the due index before {@code end}, or null if there is none. */
    @Nullable Bytes lastDueBefore(Bytes end) {
        List<Bytes> last = new ArrayList<>();
        rows.scanBackward(ChunkKeys.dueBefore(dueFromMs), end, (key, _) -> !last.add(key));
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
