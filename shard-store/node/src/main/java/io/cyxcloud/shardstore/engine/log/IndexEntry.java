package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.value.Bytes;
import java.nio.ByteBuffer;

/**
 * The position, size and hash of a stored shard.
 *
 * @param position the start of the shard's record
 * @param sizeBytes payload size
 * @param streamed the record's layout; see {@link RecordHeader}
 */
public record IndexEntry(LogPoint position, int sizeBytes, Bytes blake3, boolean streamed) {
    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES + 1;

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES + blake3.size())
                .putLong(position.segment())
                .putLong(position.offset())
                .putInt(sizeBytes)
                .put((byte) (streamed ? 1 : 0))
                .put(blake3.toBuffer())
                .array();
    }

    public static IndexEntry decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        LogPoint position = new LogPoint(in.getLong(), in.getLong());
        int sizeBytes = in.getInt();
        boolean streamed = in.get() != 0;
        return new IndexEntry(position, sizeBytes, Bytes.copyOf(in), streamed);
    }

    /** Returns the size of the entire record in its segment. */
    public long recordBytes() {
        return RecordCodec.recordBytes(sizeBytes, streamed);
    }

    public static IndexEntry of(RecordHeader header, LogPoint position) {
        return new IndexEntry(position, header.sizeBytes(), header.blake3(), header.streamed());
    }
}
