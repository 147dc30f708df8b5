package io.cyxcloud.events.value;

import java.util.UUID;

/**
 * The hidden bucket that holds the log's checkpoints, steps and archive. It has no row in the
 * bucket table, so no S3 request can name it. Its id is a UUID of version 8, unlike those of other
 * buckets. Its stream ids have a prefix that {@link StreamId#pinned} avoids.
 */
public final class SystemBucket {
    public static final BucketId ID =
            new BucketId(UUID.fromString("00000000-0000-8000-8000-000000000001"));

    /** The bucket name in the labels of its streams. It is not a valid S3 bucket name. */
    public static final String NAME = "$system";

    /** The first three bytes of its stream ids, which keep them adjacent on every disk. */
    public static final long STREAM_PREFIX = 0xFFFFC7L;

    public static final int STREAM_UUID_VERSION = 8;

    private SystemBucket() {}

    /** Returns whether the stream was written for this bucket. */
    public static boolean owns(StreamId stream) {
        UUID id = stream.value();
        return id.getMostSignificantBits() >>> 40 == STREAM_PREFIX
                && id.version() == STREAM_UUID_VERSION;
    }
}
