package io.cyxcloud.perf.s3;

import java.nio.ByteBuffer;

/**
 * Compares a response body with the stored bytes as it arrives. One per response; not thread-safe.
 */
final class BodyCheck implements BodySink {
    private final Payload payload;
    private final long objectIndex;
    private final int end;
    private final int comparedEnd;
    private long offset;
    private boolean differs;

    /** Expects a whole object. Without {@code full}, only its length and prefix are checked. */
    BodyCheck(Payload payload, long objectIndex, boolean full) {
        this.payload = payload;
        this.objectIndex = objectIndex;
        this.end = payload.sizeBytes();
        this.comparedEnd = full ? end : Math.min(end, Payload.PREFIX_BYTES);
    }

    @Override
    public void accept(ByteBuffer part) {
        long compareBytes = Math.min(part.remaining(), comparedEnd - offset);
        for (int done = 0; done < compareBytes; ) {
            ByteBuffer expected = payload.pieceAt(objectIndex, (int) offset + done);
            int count = (int) Math.min(expected.remaining(), compareBytes - done);
            expected.limit(expected.position() + count);
            differs |= expected.mismatch(part.slice(part.position() + done, count)) >= 0;
            done += count;
        }
        offset += part.remaining();
    }

    /** Returns whether the body is complete and matches the stored object. */
    boolean passes() {
        return offset == end && !differs;
    }
}
