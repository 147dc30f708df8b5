package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.protocol.ShardLimits;

/**
 * The position-independent metadata of a record.
 *
 * @param sizeBytes payload size; 0 for a tombstone
 * @param blake3 32-byte hash of the payload; zeros for a tombstone
 * @param atMs time at which the node accepted the record, in Unix ms
 * @param streamed whether the payload starts on the second page, because it was written before the
 *     header
 */
public record RecordHeader(
        RecordKind kind, ShardId shard, int sizeBytes, Bytes blake3, long atMs, boolean streamed) {
    private static final Bytes NO_HASH = Bytes.copyOf(new byte[ShardLimits.HASH_SIZE_BYTES]);

    public RecordHeader {
        if (sizeBytes < 0 || sizeBytes > ShardLimits.SHARD_SIZE_BYTES_MAX) {
            throw new IllegalArgumentException("invalid shard size " + sizeBytes);
        }
        if (blake3.size() != ShardLimits.HASH_SIZE_BYTES) {
            throw new IllegalArgumentException("BLAKE3 of " + blake3.size() + " bytes");
        }
        if (kind == RecordKind.TOMBSTONE && sizeBytes != 0) {
            throw new IllegalArgumentException("tombstone with a payload");
        }
    }

    /** Creates the header of a record that is written in one piece. */
    public RecordHeader(RecordKind kind, ShardId shard, int sizeBytes, Bytes blake3, long atMs) {
        this(kind, shard, sizeBytes, blake3, atMs, false);
    }

    public static RecordHeader tombstone(ShardId shard, long atMs) {
        return new RecordHeader(RecordKind.TOMBSTONE, shard, 0, NO_HASH, atMs);
    }

    /** Returns the payload's offset in the record, after the header and block checksums. */
    public int payloadOffset() {
        return RecordCodec.payloadOffset(sizeBytes, streamed);
    }

    /** Returns the padded size of the entire record. */
    public long recordBytes() {
        return RecordCodec.recordBytes(sizeBytes, streamed);
    }
}
