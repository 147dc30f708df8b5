package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.shardstore.protocol.ShardException;
import org.jspecify.annotations.Nullable;

/**
 * The region of a segment that receives the payload of a streamed record. It has no position until
 * its first piece is written. Guarded by the lock of the {@link
 * io.cyxcloud.shardstore.engine.write.CommitLog}, except for {@link #failure}.
 */
public final class Reservation {
    private final PendingRecord.Purpose purpose;
    private final int regionBytes;
    private @Nullable LogPoint position;
    private volatile @Nullable ShardException failure;

    /** Bytes of the region that are written, including its first page. */
    int writtenBytes;

    /** Whether the record's header is durable. */
    boolean committed;

    /** Creates a reservation for a payload of at most {@code lengthBytesMax}. */
    public Reservation(PendingRecord.Purpose purpose, int lengthBytesMax) {
        this.purpose = purpose;
        this.regionBytes = (int) RecordCodec.recordBytes(lengthBytesMax, true);
    }

    public PendingRecord.Purpose purpose() {
        return purpose;
    }

    public int regionBytes() {
        return regionBytes;
    }

    public boolean isPlaced() {
        return position != null;
    }

    /** Returns the start of the region. Throws if the reservation is not placed. */
    public LogPoint position() {
        if (position == null) {
            throw new IllegalStateException("the reservation has no position yet");
        }
        return position;
    }

    void place(LogPoint at) {
        position = at;
    }

    long endOffset() {
        return position().offset() + regionBytes;
    }

    /** Returns the reason that the record can no longer be committed, or null. Thread-safe. */
    public @Nullable ShardException failure() {
        return failure;
    }

    /** Records a failure, unless there is an earlier one. */
    public void fail(ShardException cause) {
        if (failure == null) {
            failure = cause;
        }
    }
}
