package io.cyxcloud.shardstore.engine.log;

import java.nio.ByteBuffer;

/** Allocates page-aligned direct memory, as required for O_DIRECT writes. */
public final class AlignedBuffer {
    private AlignedBuffer() {}

    /**
     * Allocates a buffer.
     *
     * @param sizeBytes a multiple of {@link RecordCodec#ALIGNMENT_BYTES}
     */
    public static ByteBuffer allocate(int sizeBytes) {
        if (sizeBytes <= 0 || sizeBytes % RecordCodec.ALIGNMENT_BYTES != 0) {
            throw new IllegalArgumentException(
                    "buffer size is not a positive multiple of the page size: " + sizeBytes);
        }
        return ByteBuffer.allocateDirect(sizeBytes + RecordCodec.ALIGNMENT_BYTES)
                .alignedSlice(RecordCodec.ALIGNMENT_BYTES)
                .slice(0, sizeBytes);
    }
}
