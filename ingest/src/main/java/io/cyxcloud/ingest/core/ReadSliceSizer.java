package io.cyxcloud.ingest.core;

import java.util.concurrent.TimeUnit;

/**
 * Limits each fetch to the bytes that the client consumes in about one second, so that a slow
 * client holds little memory. While memory is scarce, a new client starts with the smallest slice.
 * Not thread-safe.
 */
public final class ReadSliceSizer {
    /** The size of one write to the client. */
    public static final int SLICE_BYTES_MIN = 4 * ChunkPlan.SEGMENT_BYTES;

    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(1);

    private int sliceBytesMax;

    /** Creates a sizer for a client that has not consumed anything yet. */
    public ReadSliceSizer(boolean memoryIsScarce) {
        this.sliceBytesMax = memoryIsScarce ? SLICE_BYTES_MIN : Integer.MAX_VALUE;
    }

    /** Returns the maximum size of the next slice. */
    public int sliceBytesMax() {
        return sliceBytesMax;
    }

    /** Records how long the client took to consume a slice. */
    public void recordConsumed(int bytes, long elapsedNs) {
        long bytesPerHold = bytes * HOLD_NS / Math.max(1, elapsedNs);
        sliceBytesMax = Math.clamp(bytesPerHold, SLICE_BYTES_MIN, Integer.MAX_VALUE);
    }
}
