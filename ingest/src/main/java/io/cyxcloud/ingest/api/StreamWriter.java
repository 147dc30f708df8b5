package io.cyxcloud.ingest.api;

import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.keys.KeyChoice;
import java.io.IOException;

/** Stores streams. Calls block and are meant for virtual threads. Thread-safe. */
public interface StreamWriter {
    /** The length to pass when the body's length is not known in advance. */
    long UNKNOWN_LENGTH = -1;

    /**
     * Splits a body into chunks, then encrypts, encodes and pushes them. Returns when every chunk
     * is durable on its write quorum and its placement is in the event log. The remaining shards
     * are pushed in the background. All chunks use the scheme that {@link ChunkDirectory#fit}
     * returns at the start.
     *
     * @param lengthBytes the expected body length, or {@link #UNKNOWN_LENGTH}
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS} (before the body is
     *     read, if already known), {@code OVERLOADED} or {@code KEY}
     * @throws IOException if the source throws it; an {@code EOFException} if the body is shorter
     *     than {@code lengthBytes}, a {@code ProtocolException} if it is longer
     * @throws io.cyxcloud.events.log.LogUnavailableException if a placement was not appended in
     *     time
     */
    StreamManifest write(
            StreamId stream, StorageClass storageClass, BodySource body, long lengthBytes)
            throws IOException;

    /**
     * Returns a writer that wraps data keys with the chosen key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code NO_SUCH_KEY} or {@code KEY_DISABLED}
     */
    StreamWriter with(KeyChoice choice);

    /**
     * Returns a data key of this writer's key-encryption key, wrapped by the current version of
     * that key. A new reference to a stream must not depend on a retired version.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code KEY}
     */
    WrappedKey rewrap(WrappedKey key);

    /**
     * Returns a writer that labels its streams with their origin, so that objects can be recovered
     * from them if metadata is lost.
     */
    default StreamWriter withOrigin(StreamOrigin origin) {
        return this;
    }

    /**
     * Checks that the current cluster map has enough disks for a write to this storage class.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS}
     */
    void requireWritable(StorageClass storageClass);
}
