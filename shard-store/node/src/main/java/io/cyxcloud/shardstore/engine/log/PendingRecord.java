package io.cyxcloud.shardstore.engine.log;

import io.netty.buffer.ByteBuf;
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

    private static final int[] NO_BLOCKS = {};

    private final Purpose purpose;
    private final RecordHeader header;
    private final ByteBuf payload;
    private final Runnable releaseQueueSlot;
    private final CompletableFuture<Void> done;
    private int[] crcs = NO_BLOCKS;
    private @Nullable LogPoint replaces;
    private boolean finished;

    public PendingRecord(
            Purpose purpose,
            RecordHeader header,
            ByteBuf payload,
            Runnable releaseQueueSlot,
            CompletableFuture<Void> done) {
        this.purpose = purpose;
        this.header = header;
        this.payload = payload;
        this.releaseQueueSlot = releaseQueueSlot;
        this.done = done;
    }

    /**
     * Stores the results of verifying the payload.
     *
     * @param blockCrcs CRC32C of each payload block
     * @param replaced position of the record being replaced (the corrupt copy for a put, the source
     *     for a move), or null
     */
    public void setVerified(int[] blockCrcs, @Nullable LogPoint replaced) {
        this.crcs = blockCrcs;
        this.replaces = replaced;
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
    public LogPoint replaces() {
        return replaces;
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
