package io.cyxcloud.events.value;

/**
 * Identifies a chunk, the unit of erasure coding. Re-encoding stores a stream's chunks again under
 * the next generation, so the index of a chunk that was never re-encoded is its position.
 *
 * <pre>
 * index | 0 | generation (13 bits) | zero-based position in the stream (18 bits) |
 * </pre>
 */
public record ChunkId(StreamId stream, int index) {
    private static final int POSITION_BITS = 18;

    /** The chunks of one generation. The largest stream, 5 GiB, has at most 20,480. */
    public static final int POSITIONS_MAX = 1 << POSITION_BITS;

    public static final int GENERATION_MAX = Integer.MAX_VALUE >> POSITION_BITS;

    public ChunkId {
        if (index < 0) {
            throw new IllegalArgumentException("chunk index " + index + " is negative");
        }
    }

    /** Returns the id of the chunk at a position in a generation. */
    public static ChunkId of(StreamId stream, int generation, int position) {
        if (generation < 0 || generation > GENERATION_MAX || position >>> POSITION_BITS != 0) {
            throw new IllegalArgumentException(
                    "no chunk has position " + position + " in generation " + generation);
        }
        return new ChunkId(stream, generation << POSITION_BITS | position);
    }

    public int generation() {
        return index >>> POSITION_BITS;
    }

    public int position() {
        return index & (POSITIONS_MAX - 1);
    }

    @Override
    public String toString() {
        return stream + "/" + index;
    }
}
