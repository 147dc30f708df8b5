package io.cyxcloud.shardstore.disk;

import io.cyxcloud.events.value.Bytes;
import java.nio.ByteBuffer;

/**
 * The position, size and hash of a stored shard.
 * @param position the start of the shard's record
 * @param sizeBytes payload size
 */
record IndexEntry(LogPoint position, int sizeBytes, Bytes blake3) {
    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES + blake3.size())
                .putLong(position.segment())
                .putLong(position.offset())
                .putInt(sizeBytes)
                .put(blake3.toBuffer())
                .array();
    }

    static IndexEntry decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        LogPoint position = new LogPoint(in.getLong(), in.getLong());
        return new IndexEntry(position, in.getInt(), Bytes.copyOf(in));
    }

    /**
 * Returns the size of the entire record in its segment.
 */
    long recordBytes() {
        return RecordCodec.recordBytes(sizeBytes);
    }

    static IndexEntry of(RecordHeader header, LogPoint position) {
        return new IndexEntry(position, header.sizeBytes(), header.blake3());
    }
}
