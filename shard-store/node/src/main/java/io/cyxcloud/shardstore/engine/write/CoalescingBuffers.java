package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.log.AlignedBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded pool of aligned buffers in which streamed shards collect their pieces. Writing 512 KiB
 * at once costs a third of the CPU time of four 128 KiB writes, and saves three thread hops.
 * Buffers are allocated on first use. Thread-safe.
 */
public final class CoalescingBuffers {
    static final int BUFFER_BYTES = 512 << 10;

    /** A slow upload gives its buffer up after this time if another upload needs one. */
    private static final long HOLD_NANOS_MAX = 500_000_000;

    private record Holder(StreamedPut put, ByteBuffer buffer, long sinceNanos) {}

    // All guarded by this.
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private final List<Holder> holders = new ArrayList<>();
    private long unallocatedCount;

    public CoalescingBuffers(long bytesMax) {
        this.unallocatedCount = bytesMax / BUFFER_BYTES;
    }

    /** Returns an empty buffer, or null if all are in use. */
    synchronized @Nullable ByteBuffer acquire(StreamedPut put) {
        ByteBuffer buffer = free.pollLast();
        if (buffer == null && unallocatedCount > 0) {
            buffer = AlignedBuffer.allocate(BUFFER_BYTES);
            unallocatedCount--;
        }
        if (buffer != null) {
            holders.add(new Holder(put, buffer, System.nanoTime()));
        }
        return buffer;
    }

    @SuppressWarnings("ReferenceEquality") // Buffers with equal content are different buffers.
    synchronized void release(ByteBuffer buffer) {
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).buffer == buffer) {
                holders.remove(i);
                break;
            }
        }
        free.addLast(buffer.clear());
    }

    /** Returns the upload that should flush its buffer because none is free, or null. */
    synchronized @Nullable StreamedPut slowestHolder() {
        if (!free.isEmpty() || unallocatedCount > 0 || holders.isEmpty()) {
            return null;
        }
        Holder oldest = holders.getFirst();
        return System.nanoTime() - oldest.sinceNanos > HOLD_NANOS_MAX ? oldest.put : null;
    }
}
