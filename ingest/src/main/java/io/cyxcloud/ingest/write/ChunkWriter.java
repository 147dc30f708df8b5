package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.core.StripeLayout;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import java.io.InterruptedIOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Stores bytes that are already encrypted as a chunk. In a chunk of one stripe, data shard i is the
 * i-th k-th of the bytes. Placement, quorum, redirects and the memory budget are those of any other
 * chunk. Thread-safe.
 */
public final class ChunkWriter {
    public static final int LENGTH_BYTES_MAX = 16 << 20;

    /** Supplies the bytes of a chunk in order. */
    public interface Source {
        /**
         * Fills the start of the array with 1 to {@code lengthMax} bytes, and returns their number.
         */
        int next(byte[] into, int lengthMax) throws InterruptedIOException;
    }

    private static final int COPY_BYTES = 512 << 10;

    private final WriterDependencies parts;

    ChunkWriter(WriterDependencies parts) {
        this.parts = parts;
    }

    /** Creates a writer for a process without keys, which encodes one stripe at a time. */
    public static ChunkWriter of(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            DataPathLog log,
            ShardFailureReporter reports,
            Workspace workspace) {
        return new ChunkWriter(
                new WriterDependencies(
                        config,
                        directory,
                        transport,
                        log,
                        reports,
                        workspace,
                        new Semaphore(1),
                        new ConcurrentHashMap<>()));
    }

    /** See {@link ChunkDirectory#newStreamId}. */
    public StreamId newStreamId() {
        return parts.directory().newStreamId();
    }

    /**
     * Stores a copied chunk with exactly the given scheme. Blocks until the write quorum has it and
     * its placement is in the log.
     *
     * @param pack whether the chunk is a single stripe
     * @param lengthBytes the length without padding; the source also supplies the padding
     * @param leaseEndMs log time after which the stream is deleted unless it was committed, Unix ms
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS}, {@code STORAGE_FULL}
     *     or {@code OVERLOADED}
     */
    public void copy(
            ChunkId chunk,
            StorageClass storageClass,
            boolean pack,
            int lengthBytes,
            long leaseEndMs,
            Source source)
            throws InterruptedIOException {
        RedundancyScheme scheme = storageClass.scheme();
        int dataShards = scheme.dataShards();
        int leftBytes = dataShards * scheme.shardSizeBytes(lengthBytes);
        int stripeBytes = pack ? leftBytes : dataShards * StripeLayout.streamCellBytes(dataShards);
        ChunkTarget target = parts.directory().choose(chunk, storageClass);
        target.requireQuorum(storageClass);
        byte[] buffer = new byte[Math.min(leftBytes, COPY_BYTES)];
        ChunkPush push = new ChunkPush(chunk, storageClass, target, lengthBytes, parts);
        try {
            for (; leftBytes > stripeBytes; leftBytes -= stripeBytes) {
                push.send(fill(scheme, stripeBytes, source, buffer));
            }

            push.finish(fill(scheme, leftBytes, source, buffer), lengthBytes, leaseEndMs);
            push.awaitQuorum();
        } catch (Throwable e) {
            push.abort();
            throw e;
        }
    }

    private Stripe fill(RedundancyScheme scheme, int bytes, Source source, byte[] buffer)
            throws InterruptedIOException {
        Stripe stripe = Stripe.acquire(parts.workspace(), scheme, bytes);
        try {
            for (int left = bytes; left > 0; ) {
                left -=
                        stripe.append(
                                buffer, 0, source.next(buffer, Math.min(left, buffer.length)));
            }
            return stripe;
        } catch (Throwable e) {
            stripe.close();
            throw e;
        }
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
