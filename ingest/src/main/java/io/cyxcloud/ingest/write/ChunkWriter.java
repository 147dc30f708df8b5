package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.StorageClass;
import java.io.InterruptedIOException;

/**
 * Stores bytes that are already encrypted as a chunk of one stripe: data shard i is the i-th k-th
 * of the bytes. Placement, quorum, redirects and the memory budget are those of any other chunk.
 * Thread-safe.
 */
public final class ChunkWriter {
    public static final int LENGTH_BYTES_MAX = 16 << 20;

    private final WriterDependencies parts;

    ChunkWriter(WriterDependencies parts) {
        this.parts = parts;
    }

    /**
     * Blocks until memory for a chunk and its parity is reserved, and returns an empty buffer.
     *
     * @param lengthBytesMax the most bytes that will be stored, including the tail
     * @throws io.cyxcloud.ingest.error.IngestException {@code OVERLOADED}
     */
    public ChunkBuffer allocate(StorageClass requested, int lengthBytesMax)
            throws InterruptedIOException {
        if (lengthBytesMax < 1 || lengthBytesMax > LENGTH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "chunk of " + lengthBytesMax + " bytes: expected 1.." + LENGTH_BYTES_MAX);
        }
        StorageClass storageClass = parts.directory().fit(requested);
        Stripe stripe = Stripe.acquire(parts.workspace(), storageClass.scheme(), lengthBytesMax);
        return new ChunkBuffer(storageClass, stripe, lengthBytesMax, parts);
    }
}
