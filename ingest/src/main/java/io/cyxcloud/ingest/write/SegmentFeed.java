package io.cyxcloud.ingest.write;

import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.core.ChunkPlan;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * Splits a body into segments. It reads one segment ahead, because the last segment of a stream is
 * encrypted differently. It uses heap buffers because the JDK's AES-GCM is twice as fast on arrays
 * as on direct buffers, even including the copy (measured: 6 to 8 GB/s versus 3). Not thread-safe.
 */
final class SegmentFeed {
    private final BodySource body;
    private final long lengthBytes;
    private ByteBuffer current;
    private ByteBuffer ahead;
    private long readBytes;

    SegmentFeed(BodySource body, long lengthBytes) throws IOException {
        int capacity =
                lengthBytes == StreamWriter.UNKNOWN_LENGTH
                        ? ChunkPlan.SEGMENT_BYTES
                        // one extra byte to detect the end of the body
                        : (int) Math.min(lengthBytes + 1, ChunkPlan.SEGMENT_BYTES);
        this.body = body;
        this.lengthBytes = lengthBytes;
        this.current = ByteBuffer.allocate(capacity).limit(0);
        this.ahead = ByteBuffer.allocate(capacity);
        fill();
    }

    /** Returns whether there are no more segments. */
    boolean ended() {
        return !ahead.hasRemaining();
    }

    /** Returns the currently known upper bound on the length of the next chunk. */
    int upcomingBytesMax(int chunkSizeBytes) {
        boolean lastSegment = ahead.remaining() < ChunkPlan.SEGMENT_BYTES;
        if (lastSegment) {
            return Math.min(chunkSizeBytes, ahead.remaining());
        }
        return lengthBytes == StreamWriter.UNKNOWN_LENGTH
                ? chunkSizeBytes
                : (int) Math.min(chunkSizeBytes, lengthBytes - readBytes + ahead.remaining());
    }

    /** Returns the next segment, which is valid until the next call. */
    ByteBuffer next() throws IOException {
        ByteBuffer empty = current;
        current = ahead;
        ahead = empty;
        fill();
        return current;
    }

    /** See {@link BodySource#onStall}. */
    void whenPaused(Runnable paused) {
        body.onStall(paused);
    }

    long readBytes() {
        return readBytes;
    }

    private void fill() throws IOException {
        ahead.clear();
        boolean ended = false;
        while (ahead.hasRemaining() && !ended) {
            int count = body.read(ahead);
            ended = count < 0;
            readBytes += Math.max(0, count);
        }
        ahead.flip();
        if (lengthBytes == StreamWriter.UNKNOWN_LENGTH) {
            return;
        }
        if (readBytes > lengthBytes) {
            throw new ProtocolException(
                    "the body is longer than its declared " + lengthBytes + " bytes");
        }
        if (ended && readBytes < lengthBytes) {
            throw new EOFException(
                    "the body ended after " + readBytes + " of " + lengthBytes + " bytes");
        }
    }
}
