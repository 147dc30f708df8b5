package io.cyxcloud.placement.chunk;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.CopyKeys.Copy;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.chunk.core.StreamFold;
import io.cyxcloud.placement.row.StreamPhase;
import io.cyxcloud.placement.row.StreamRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;

/**
 * Applies references and releases to the streams of one chunk partition that are no packs. Each
 * reference of a copy has a row, which makes repeated events harmless. The row outlives its release
 * by the history window, unless the copy is purged, so a purge ends no other key's history.
 * Confined to the task's thread.
 */
final class CopyTables {
    static final AvroCodec<ObjectName> NAME = AvroCodec.strict(ObjectName.class);

    /** A few row operations each: a step takes about 10 ms. */
    private static final int EXPIRED_PER_STEP_MAX = 200;

    private final Rows rows;
    private final ChunkTables tables;
    private final Supplier<GarbageLimits> limits;

    /** A lower bound on all removal times, so that scans skip the entries dropped earlier. */
    private long oldestMs;

    CopyTables(Rows rows, ChunkTables tables, Supplier<GarbageLimits> limits) {
        this.rows = rows;
        this.tables = tables;
        this.limits = limits;
    }

    /**
     * Writes the rows of the copy that the event names, if any, and returns the stream's new row.
     */
    StreamRow apply(StreamRow row, StreamEvent.ForStream event) {
        if (StreamFold.isOutdated(row, event)) {
            return row;
        }
        StreamRow after = StreamFold.apply(row, event, limits.get());
        if (event instanceof StreamReleased released
                && released.object() != null
                && after.phase() == StreamPhase.KEPT) {
            rows.mark(CopyKeys.purge(event.stream(), released.object()));
        }
        return switch (event) {
            case StreamReferenced of when of.copyId() != 0 ->
                    settle(of.stream(), after, reference(of));
            case StreamReleased of when of.copyId() != 0 ->
                    settle(of.stream(), after, -release(of));
            default -> after;
        };
    }

    /** Returns false if {@link #expire} is known to have nothing to do at a log time. */
    boolean mayHaveExpired(long nowMs) {
        return oldestMs <= nowMs - limits.get().historyWindowMs();
    }

    /** Drops some of the copies that have left the history window at a log time in Unix ms. */
    void expire(long nowMs) {
        if (!mayHaveExpired(nowMs)) {
            return;
        }
        List<Bytes> expired = new ArrayList<>();
        Bytes from = CopyKeys.expiriesFrom(oldestMs);
        oldestMs = Long.MAX_VALUE;
        rows.scan(
                from,
                StoreKeys.after(StoreKeys.table('G')),
                (key, _) -> {
                    long removedMs = CopyKeys.expiryRemovedMs(key);
                    if (removedMs > nowMs - limits.get().historyWindowMs()
                            || expired.size() == EXPIRED_PER_STEP_MAX) {
                        oldestMs = removedMs;
                        return false;
                    }
                    return expired.add(key);
                });
        for (Bytes key : expired) {
            Copy copy = CopyKeys.expiryCopy(key);
            dropRemoved(copy);
            StreamRow row = tables.stream(copy.stream());
            if (row != null && row.sharing().copied()) {
                tables.replace(copy.stream(), row, settle(copy.stream(), row, 0));
            }
        }
    }

    /** Returns the number of references added. */
    private int reference(StreamReferenced event) {
        Copy copy = new Copy(event.stream(), event.owner(), event.copyId());
        Bytes key = CopyKeys.holder(copy, 0);
        if (rows.findBytes(key) != null) {
            return 0;
        }
        dropRemoved(copy); // A delayed retry can commit a replaced copy again.
        rows.put(NAME, key, Objects.requireNonNull(event.object()));
        return 1;
    }

    /** Returns the number of references removed. */
    private int release(StreamReleased event) {
        Copy copy = new Copy(event.stream(), event.owner(), event.copyId());
        Bytes key = CopyKeys.holder(copy, 0);
        byte[] name = rows.findBytes(key);
        if (event.purged()) {
            dropRemoved(copy);
        }
        if (name == null) {
            return 0;
        }
        rows.drop(key);
        if (!event.purged()) {
            long atMs = event.atMs();
            rows.putBytes(CopyKeys.holder(copy, atMs), name);
            rows.putBytes(
                    CopyKeys.removal(copy), ByteBuffer.allocate(Long.BYTES).putLong(atMs).array());
            rows.mark(CopyKeys.expiry(copy, atMs));
            oldestMs = Math.min(oldestMs, atMs);
        }
        return 1;
    }

    private void dropRemoved(Copy copy) {
        byte[] time = rows.findBytes(CopyKeys.removal(copy));
        if (time != null) {
            long removedMs = ByteBuffer.wrap(time).getLong();
            rows.drop(CopyKeys.holder(copy, removedMs));
            rows.drop(CopyKeys.removal(copy));
            rows.drop(CopyKeys.expiry(copy, removedMs));
        }
    }

    private StreamRow settle(StreamId stream, StreamRow row, int added) {
        long[] releasedMs = {0};
        rows.scanBackward(
                CopyKeys.holdersFrom(stream, 1),
                CopyKeys.holdersFrom(stream, Long.MAX_VALUE),
                (key, _) -> {
                    releasedMs[0] = CopyKeys.removedMs(key);
                    return false;
                });
        return StreamFold.withCopies(
                row, row.sharing().copyCount() + added, releasedMs[0], limits.get());
    }
}
