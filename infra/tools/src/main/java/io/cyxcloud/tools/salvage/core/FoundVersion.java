package io.cyxcloud.tools.salvage.core;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;

/**
 * An object version reconstructed from stream labels or from the log.
 *
 * @param origin the object that its first stream was written for
 * @param body one stream per part, a pack entry, or an inline body
 * @param timestampMs when its last stream was started, in Unix ms
 */
public record FoundVersion(StreamOrigin origin, ObjectBody body, long timestampMs) {
    /** Builds a version from a single stream, or from an upload's parts in order. */
    static FoundVersion of(List<FoundStream> streams) {
        FoundStream first = streams.getFirst();
        return new FoundVersion(
                first.label().origin(),
                new ObjectBody.Streamed(streams.stream().map(FoundStream::manifest).toList()),
                streams.stream().mapToLong(stream -> stream.label().atMs()).max().orElseThrow());
    }

    /** Identifies a data key by its nonce prefix, which stays when the key is wrapped again. */
    public static long idOf(WrappedKey key) {
        return key.noncePrefix().toBuffer().getLong();
    }

    /**
     * Identifies the bytes wherever they move, but only together with the object key: among a
     * billion objects, two share these 64 bits with a probability of 3%.
     */
    public long dataId() {
        List<WrappedKey> keys = body.dataKeys();
        return keys.isEmpty() ? 0 : idOf(keys.getFirst());
    }

    public FoundVersion withBody(ObjectBody other) {
        return new FoundVersion(origin, other, timestampMs);
    }

    public long sizeBytes() {
        return body.lengthBytes();
    }

    @Override
    public String toString() {
        return origin.bucket() + "/" + origin.key();
    }
}
