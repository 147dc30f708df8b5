package io.cyxcloud.events.object;

import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;

/**
 * The description of a stream that is embedded in each of its chunks. Together with the length of
 * the last chunk, it is enough to recover the object after metadata is lost.
 *
 * @param key the stream's wrapped data key
 * @param chunkSizeBytes plaintext size of the first chunks, as in {@link StreamManifest}
 * @param chunkSizeBytesMax largest chunk size, as in {@link StreamManifest}
 * @param atMs time at which the writer started the stream, Unix ms; in a copy, the version's
 *     modification time
 * @param copiedCount in a copy made by a lifecycle transition, the number of non-empty streams of
 *     the version, which reveals an unfinished copy; otherwise 0
 */
public record StreamLabel(
        StreamOrigin origin,
        String storageClass,
        WrappedKey key,
        int chunkSizeBytes,
        int chunkSizeBytesMax,
        long atMs,
        int copiedCount) {
    /**
     * Reconstructs the manifest that was committed for the stream.
     *
     * @param lastChunk index of the stream's last chunk
     * @param lastChunkBytes plaintext size of that chunk
     * @throws IllegalArgumentException if the last chunk is inconsistent with the label's chunk
     *     sizes
     */
    public StreamManifest manifest(StreamId stream, int lastChunk, int lastChunkBytes) {
        long before = new ChunkSizes(chunkSizeBytes, chunkSizeBytesMax).startBytes(lastChunk);
        return new StreamManifest(
                stream,
                chunkSizeBytes,
                lastChunk + 1,
                before + lastChunkBytes,
                key,
                chunkSizeBytesMax,
                0,
                null);
    }
}
