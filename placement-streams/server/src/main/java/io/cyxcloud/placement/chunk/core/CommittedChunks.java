package io.cyxcloud.placement.chunk.core;

/**
 * The chunks of a stream that a commit names: the indexes from {@code first} to before {@code end}.
 * See {@link StreamFold#committedChunks}.
 */
public record CommittedChunks(int first, int end) {
    static final CommittedChunks NONE = new CommittedChunks(0, 0);

    public boolean contains(int index) {
        return first <= index && index < end;
    }

    public int count() {
        return end - first;
    }
}
