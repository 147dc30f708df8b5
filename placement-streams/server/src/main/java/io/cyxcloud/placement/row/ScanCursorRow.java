package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.StreamId;
import java.util.UUID;

/**
 * The position at which a scan over a disk's shards resumes.
 *
 * @param stream current stream; streams are scanned in unsigned order of id
 * @param chunk index of the next chunk in the stream, or {@link #END_OF_STREAM}
 */
public record ScanCursorRow(StreamId stream, int chunk) {
    /** The chunk index after all chunks of the stream have been scanned. */
    public static final int END_OF_STREAM = Integer.MAX_VALUE;

    /** The position before the first stream. */
    public static final ScanCursorRow START = new ScanCursorRow(new StreamId(new UUID(0, 0)), 0);
}
