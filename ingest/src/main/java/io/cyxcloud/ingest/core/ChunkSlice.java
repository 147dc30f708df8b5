package io.cyxcloud.ingest.core;

/**
 * A plaintext range within one chunk.
 *
 * @param streamIndex the position of the stream in the list being read
 * @param chunkIndex the chunk's index in that stream
 * @param from the first byte within the chunk
 * @param to the end of the range within the chunk, exclusive
 */
public record ChunkSlice(int streamIndex, int chunkIndex, int from, int to) {
    public ChunkSlice {
        if (streamIndex < 0 || chunkIndex < 0 || from < 0 || to <= from) {
            throw new IllegalArgumentException(
                    "invalid range %d..%d of chunk %d".formatted(from, to, chunkIndex));
        }
    }
}
