package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;

/** The content of an object or a part, or a reference to it. */
public sealed interface ObjectBody {
    /** Returns the plaintext length. */
    long lengthBytes();

    /** The encrypted content of a small object, stored in the log itself. */
    record Inline(WrappedKey key, Bytes ciphertext, long lengthBytes) implements ObjectBody {}

    /**
     * Content stored as streams on storage nodes: one stream for a simple PUT, or one per part for
     * a multipart upload.
     */
    record Streamed(List<StreamManifest> streams) implements ObjectBody {
        public Streamed {
            streams = List.copyOf(streams);
        }

        @Override
        public long lengthBytes() {
            return streams.stream().mapToLong(StreamManifest::lengthBytes).sum();
        }
    }
}
