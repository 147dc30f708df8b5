package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.shards.Workspace;
import java.io.InterruptedIOException;

/**
 * Stores bytes that are already encrypted as a chunk of one stripe: data shard i is the i-th k-th
 * of the bytes. Placement, quorum, redirects and the memory budget are those of any other chunk.
 * Thread-safe.
 */
public final class ChunkWriter {
    public static final int LENGTH_BYTES_MAX = 16 << 20;

    private final ChunkDirectory directory;
    private final Workspace workspace;
    private final WriterDependencies parts;
    private final long leaseMs;

    ChunkWriter(
            ChunkDirectory directory, Workspace workspace, WriterDependencies parts, long leaseMs) {
        this.directory = directory;
        this.workspace = workspace;
        this.parts = parts;
        this.leaseMs = leaseMs;
    }

    /**
     * Blocks until memory for a chunk and its parity is reserved, and returns an empty buffer.
     *
     * @param lengthBytesMax the most bytes that will be stored, including the tail
     * @throws io.cyxcloud.ingest.error.IngestException {@code OVERLOADED}
     */
    public ChunkBuffer allocate(StorageClass storageClass, int lengthBytesMax)
            throws InterruptedIOException {
        if (lengthBytesMax < 1 || lengthBytesMax > LENGTH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "chunk of " + lengthBytesMax + " bytes: expected 1.." + LENGTH_BYTES_MAX);
        }
        Stripe stripe = Stripe.acquire(workspace, storageClass.scheme(), lengthBytesMax);
        return new ChunkBuffer(storageClass, stripe, lengthBytesMax, directory, parts, leaseMs);
    }
}
