package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies the encrypted bytes of one PUT or one multipart part. */
public record StreamId(UUID value) {
    /** An id can name one of this many chunk partitions. */
    public static final int PARTITIONS_MAX = 1 << 10;

    /** With UUID version 8, marks an id that names its partition. UTF-8 text has no byte 0xFF. */
    private static final int PINNED_TAIL = 0xFFC7_5400;

    /**
     * Returns a new stream's id, which names its chunk partition, so that its rows stay there when
     * the partition count grows. It keeps 90 bits of a random UUID.
     */
    public static StreamId pinned(UUID random, int partitionCount) {
        long high = (random.getMostSignificantBits() & ~0xF000L) | 0x8000L;
        long low = random.getLeastSignificantBits();
        int tail = PINNED_TAIL | Integer.remainderUnsigned((int) low, partitionCount);
        return new StreamId(
                new UUID(
                        high >>> 40 == SystemBucket.STREAM_PREFIX ? high & Long.MAX_VALUE : high,
                        (low & (-1L << Integer.SIZE)) | Integer.toUnsignedLong(tail)));
    }

    /** Returns the chunk partition that the id names, or -1. System files are in the first. */
    public int pinnedPartition() {
        if (SystemBucket.owns(this)) {
            return 0;
        }
        int tail = (int) value.getLeastSignificantBits();
        return value.version() == 8 && (tail & -PARTITIONS_MAX) == PINNED_TAIL
                ? tail & (PARTITIONS_MAX - 1)
                : -1;
    }

    public static StreamId parse(String text) {
        return new StreamId(UUID.fromString(text));
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
