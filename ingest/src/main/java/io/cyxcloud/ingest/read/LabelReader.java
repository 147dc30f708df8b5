package io.cyxcloud.ingest.read;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.LabelFooter;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.keys.LabelCipher;
import java.io.IOException;
import java.util.Optional;

/** Reads the stream labels stored in chunks, for recovery after metadata is lost. Thread-safe. */
public final class LabelReader {
    private final ReaderDependencies parts;
    private final LabelCipher labels;

    /**
     * A chunk's label and footer.
     *
     * @param plainBytes the plaintext length of the chunk
     * @param last whether this is the last chunk of its stream
     */
    public record LabelledChunk(StreamLabel label, int plainBytes, boolean last) {}

    LabelReader(ReaderDependencies parts, LabelCipher labels) {
        this.parts = parts;
        this.labels = labels;
    }

    /**
     * Reads the label at the end of a chunk.
     *
     * @return empty if the chunk has no label, or was encoded with a different scheme than {@code
     *     location} states
     * @throws io.cyxcloud.ingest.error.IngestException {@code UNREADABLE}, or {@code KEY} if the
     *     label is encrypted with an unknown key
     */
    public Optional<LabelledChunk> read(ChunkLocation location) throws IOException {
        return read(location, false);
    }

    /** Like {@link #read}, but returns empty if an operator destroyed the label's key. */
    public Optional<LabelledChunk> readUnlessDestroyed(ChunkLocation location) throws IOException {
        return read(location, true);
    }

    private Optional<LabelledChunk> read(ChunkLocation location, boolean skipDestroyed)
            throws IOException {
        int end = location.shardSizeBytes() * location.scheme().dataShards();
        int footerAt = end - LabelFooter.BYTES;
        if (footerAt < 0) {
            return Optional.empty();
        }
        LabelFooter footer =
                LabelFooter.read(bytes(location, footerAt, LabelFooter.BYTES)).orElse(null);
        if (footer == null || footer.labelBytes() > footerAt) {
            return Optional.empty();
        }
        // Under another k, a shard that ends with the footer can pass for the last data shard.
        int plainBytes = Math.clamp(footer.plainBytes(), 1, ChunkPlan.CHUNK_SIZE_BYTES_MAX);
        long chunkBytes =
                (long) new ChunkGeometry(plainBytes).encryptedBytes()
                        + footer.labelBytes()
                        + LabelFooter.BYTES;
        if (Math.ceilDiv(chunkBytes, location.scheme().dataShards()) != location.shardSizeBytes()) {
            return Optional.empty();
        }
        byte[] label = bytes(location, footerAt - footer.labelBytes(), footer.labelBytes());
        if (skipDestroyed && labels.hasDestroyedKey(label)) {
            return Optional.empty();
        }
        return labels.decrypt(location.chunk().stream(), label)
                .map(found -> new LabelledChunk(found, footer.plainBytes(), footer.last()));
    }

    private byte[] bytes(ChunkLocation location, int from, int length) throws IOException {
        byte[] bytes = new byte[length];
        var layout =
                StripeLayout.ofStream(location.scheme().dataShards(), location.shardSizeBytes());
        var sources = new ShardSources(location, parts.directory());
        ChunkFetch fetch = ChunkFetch.start(sources, layout.ranges(from, from + length), parts);
        try (ChunkPieces pieces = new ChunkPieces(fetch.await(), layout, from)) {
            pieces.copy(0, bytes, length);
            return bytes;
        }
    }
}
