package io.cyxcloud.shardstore.engine.log;

/**
 * A position in a disk's record log.
 *
 * @param segment segment number, starting at 0
 * @param offset byte offset in the segment, a multiple of {@link RecordCodec#ALIGNMENT_BYTES}
 */
public record LogPoint(long segment, long offset) implements Comparable<LogPoint> {
    public static final LogPoint START = new LogPoint(0, 0);

    public LogPoint {
        if (segment < 0 || offset < 0 || offset % RecordCodec.ALIGNMENT_BYTES != 0) {
            throw new IllegalArgumentException("invalid log position " + segment + ":" + offset);
        }
    }

    public LogPoint plus(long bytes) {
        return new LogPoint(segment, offset + bytes);
    }

    @Override
    public int compareTo(LogPoint other) {
        int bySegment = Long.compare(segment, other.segment);
        return bySegment != 0 ? bySegment : Long.compare(offset, other.offset);
    }

    @Override
    public String toString() {
        return segment + ":" + offset;
    }
}
