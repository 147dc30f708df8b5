package io.cyxcloud.shardstore.engine.log;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A record waiting to be written to the log. It is passed between threads through queues and never
 * shared. It owns one reference to its payload and one slot in the engine's queue until either
 * {@link #succeed} or {@link #fail} is called, exactly once.
 */
public final class PendingRecord {
    /** The reason for a write, which also determines when it can be skipped. */
    public enum Purpose {
        /** A new shard. Skipped if the shard is already stored. */
        PUT,
        /** A tombstone. Skipped if the shard does not exist. */
        DELETE,
        /** A live record copied by compaction. Skipped if it is no longer live. */
        MOVE
    }

    private final Purpose purpose;
    private final RecordHeader header;
    private final ByteBuf payload;
    private final Runnable releaseQueueSlot;
    private final CompletableFuture<Void> done;
    private final int[] crcs;
    private @Nullable Reservation reservation;
    private @Nullable LogPoint source;
    private boolean finished;

    /**
     * Creates a record.
     *
     * @param payload empty for a tombstone and for a streamed record
     * @param crcs CRC32C of each payload block
     */
    public PendingRecord(
            Purpose purpose,
            RecordHeader header,
            ByteBuf payload,
            int[] crcs,
            Runnable releaseQueueSlot,
            CompletableFuture<Void> done) {
        this.purpose = purpose;
        this.header = header;
        this.payload = payload;
        this.crcs = crcs;
        this.releaseQueueSlot = releaseQueueSlot;
        this.done = done;
    }

    /** Sets the position of the record that a move copies. */
    public void setSource(LogPoint position) {
        this.source = position;
    }

    /** Sets the region that already holds the payload of a streamed record. */
    public void setReservation(Reservation region) {
        this.reservation = region;
    }

    public @Nullable Reservation reservation() {
        return reservation;
    }

    /** Returns the reservation of a record that is known to be streamed. */
    public Reservation region() {
        return Objects.requireNonNull(reservation);
    }

    public Purpose purpose() {
        return purpose;
    }

    /** Returns whether the record has succeeded or failed. */
    public boolean isFinished() {
        return finished;
    }

    public RecordHeader header() {
        return header;
    }

    public ByteBuf payload() {
        return payload;
    }

    int[] crcs() {
        return crcs;
    }

    @Nullable
    public LogPoint source() {
        return source;
    }

    public long recordBytes() {
        return header.recordBytes();
    }

    public void succeed() {
        finished = true;
        payload.release();
        releaseQueueSlot.run();
        done.complete(null);
    }

    public void fail(Throwable failure) {
        finished = true;
        payload.release();
        releaseQueueSlot.run();
        done.completeExceptionally(failure);
    }
}
