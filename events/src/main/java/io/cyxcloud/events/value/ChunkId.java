package io.cyxcloud.events.value;

/** Identifies a chunk, the unit of erasure coding, by its stream and zero-based index. */
public record ChunkId(StreamId stream, int index) {
    public ChunkId {
        if (index < 0) {
            throw new IllegalArgumentException("chunk index " + index + " is negative");
        }
    }

    @Override
    public String toString() {
        return stream + "/" + index;
    }
}
