package io.cyxcloud.ingest.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates chunk by chunk over a range of concatenated streams. Memory use does not depend on the
 * length of the range. Not thread-safe.
 */
public final class SliceCursor {
    private final List<ChunkPlan> streams;
    private long remainingBytes;
    private int streamIndex;
    private long at; // offset within the current stream

    /**
     * Creates a cursor at the start of the range.
     *
     * @param offset the first byte, counted from the start of the first stream
     * @throws IndexOutOfBoundsException if the range is not within the streams
     */
    public SliceCursor(List<ChunkPlan> streams, long offset, long length) {
        long total = 0;
        for (ChunkPlan stream : streams) {
            total = Math.addExact(total, stream.lengthBytes());
        }
        if (offset < 0 || length < 0 || offset > total - length) {
            throw new IndexOutOfBoundsException(length + " bytes at " + offset + " of " + total);
        }
        this.streams = List.copyOf(streams);
        this.remainingBytes = length;
        this.at = offset;
    }

    /**
     * Returns the next slice, or null at the end of the range.
     *
     * @param bytesMax the approximate maximum length; a shortened slice ends on a segment boundary,
     *     and limits below one segment are raised to one segment
     */
    public @Nullable ChunkSlice next(int bytesMax) {
        if (remainingBytes == 0) {
            return null;
        }
        while (at >= streams.get(streamIndex).lengthBytes()) {
            at -= streams.get(streamIndex).lengthBytes();
            streamIndex++;
        }
        ChunkPlan plan = streams.get(streamIndex);
        int chunk = (int) plan.sizes().indexOf(at);
        int from = (int) (at - plan.sizes().startBytes(chunk));
        long requested = Math.min(remainingBytes, Math.max(ChunkPlan.SEGMENT_BYTES, bytesMax));
        int to = (int) Math.min(plan.chunkLengthBytes(chunk), from + requested);
        if (requested < remainingBytes && to < plan.chunkLengthBytes(chunk)) {
            to -= to % ChunkPlan.SEGMENT_BYTES;
        }
        at += to - from;
        remainingBytes -= to - from;
        return new ChunkSlice(streamIndex, chunk, from, to);
    }

    /** Returns whether another slice follows. */
    public boolean hasNext() {
        return remainingBytes > 0;
    }

    /** Takes back the latest slice, so that the next one starts where it did. */
    public void rewind(ChunkSlice latest) {
        at -= latest.to() - latest.from();
        remainingBytes += latest.to() - latest.from();
    }

    /** Ends the latest slice earlier, so that the next one starts at {@code to}. */
    public ChunkSlice shorten(ChunkSlice latest, int to) {
        at -= latest.to() - to;
        remainingBytes += latest.to() - to;
        return new ChunkSlice(latest.streamIndex(), latest.chunkIndex(), latest.from(), to);
    }
}
