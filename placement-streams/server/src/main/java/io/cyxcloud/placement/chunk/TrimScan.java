package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent.HistoryTrimmed;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.row.PackRow;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Applies history trims to the streams of one chunk partition. A released stream waits in the due
 * index until it leaves the history window. After a trim, this class scans that index in bounded
 * steps and makes the trimmed streams due immediately; {@link GarbageSweep} deletes them.
 *
 * <p>The log alone determines which streams a trim covers. The scan affects only when they are
 * found, and starts again after a restart. Confined to the task's thread.
 */
final class TrimScan {
    static final AvroCodec<HistoryTrimmed> TRIM = AvroCodec.strict(HistoryTrimmed.class);

    /** One row lookup each: a step takes about 10 ms. */
    private static final int STREAMS_PER_STEP_MAX = 500;

    private final Rows rows;
    private final ChunkTables tables;
    private final PackTables packs;
    private final Supplier<GarbageLimits> limits;
    private final int initialCount;
    private final Map<Integer, HistoryTrimmed> received = new HashMap<>();
    private final Map<Integer, HistoryTrimmed> trims = new HashMap<>();
    private @Nullable Bytes cursor;

    TrimScan(
            Rows rows,
            ChunkTables tables,
            PackTables packs,
            Supplier<GarbageLimits> limits,
            int initialCount) {
        this.initialCount = initialCount;
        this.limits = limits;
        this.packs = packs;
        this.rows = rows;
        this.tables = tables;
        Bytes table = StoreKeys.table('T');
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, row) -> {
                    HistoryTrimmed trim = TRIM.decode(row);
                    received.put(trim.partition(), trim);
                    return true;
                });
        limitToDescendants();
        cursor = rows.findBytes(ChunkKeys.trimScan()) == null ? null : ChunkKeys.dueBefore(0);
    }

    /** Stores a trim and restarts the scan. A duplicate or an older trim has no effect. */
    void apply(HistoryTrimmed trim) {
        HistoryTrimmed before = received.get(trim.partition());
        if (before != null
                && before.beforeMs() >= trim.beforeMs()
                && before.offset() >= trim.offset()) {
            return;
        }
        received.put(trim.partition(), trim);
        rows.put(TRIM, ChunkKeys.trim(trim.partition()), trim);
        limitToDescendants();
        restart();
    }

    /** What a partition released before a growth may now be in the history of a new one. */
    private void limitToDescendants() {
        int count =
                received.values().stream().mapToInt(HistoryTrimmed::partitionCount).max().orElse(0);
        received.forEach((partition, trim) -> {
            long beforeMs = trim.beforeMs();
            for (int child = initialCount; child < count; child++) {
                if (Topics.isAncestor(partition, child, initialCount)) {
                    HistoryTrimmed other = received.get(child);
                    beforeMs = Math.min(beforeMs, other == null ? 0 : other.beforeMs());
                }
            }
            trims.put(
                    partition,
                    new HistoryTrimmed(
                            partition,
                            trim.offset(),
                            beforeMs,
                            trim.backedUpMs(),
                            trim.partitionCount(),
                            trim.atMs()));
        });
    }

    /** Starts the scan again. It also moves the due times to the current history window. */
    void restart() {
        rows.mark(ChunkKeys.trimScan());
        cursor = ChunkKeys.dueBefore(0);
    }

    /**
     * Returns the latest trim of each object partition. Apply them in every change that may move a
     * stream behind the scan's cursor.
     */
    Map<Integer, HistoryTrimmed> latest() {
        return trims;
    }

    boolean isPending() {
        return cursor != null;
    }

    /** Applies the latest trims to one stream. */
    void applyTo(StreamId stream) {
        StreamRow row = tables.stream(stream);
        if (row != null && row.phase() == StreamPhase.KEPT) {
            tables.replace(stream, row, trimmed(stream, row));
        }
    }

    /** Returns a stream's row as the scan will leave it. An atomic read may call this. */
    StreamRow afterScan(StreamId stream, StreamRow row) {
        return isPending() && row.phase() == StreamPhase.KEPT ? trimmed(stream, row) : row;
    }

    private StreamRow trimmed(StreamId stream, StreamRow row) {
        PackRow pack = row.pack();
        return pack == null
                ? StreamFold.trimmed(StreamFold.rescheduled(row, limits.get()), trims, limits.get())
                : packs.settle(stream, row, pack, trims);
    }

    /** Scans the next part of the due index. */
    void step() {
        Bytes from = cursor;
        if (from == null) {
            return;
        }
        List<Bytes> keys =
                rows.list(
                        from,
                        StoreKeys.after(StoreKeys.table('q')),
                        STREAMS_PER_STEP_MAX,
                        (key, _) -> key);
        for (Bytes key : keys) {
            applyTo(ChunkKeys.dueStream(key));
        }
        cursor = keys.size() < STREAMS_PER_STEP_MAX ? null : StoreKeys.next(keys.getLast());
        if (cursor == null) {
            rows.drop(ChunkKeys.trimScan());
        }
    }
}
