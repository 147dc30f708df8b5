package io.cyxcloud.ingest.write;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.netty.buffer.ByteBuf;
import java.io.InterruptedIOException;

/**
 * The memory of a one-stripe chunk that is being filled. Must be closed. One thread at a time.
 *
 * <pre>
 * | appended bytes | 0 .. k-1 zeros | tail |
 * | shard 0 | shard 1 |  ...  | shard k-1  |
 * </pre>
 */
public final class ChunkBuffer implements AutoCloseable {
    /**
     * A chunk that is durable on its write quorum and whose placement is in the event log.
     *
     * @param lengthBytes the appended bytes plus the tail, without padding
     * @param leaseEndMs log time by which a commit must refer to the stream, Unix ms
     */
    public record Stored(int lengthBytes, int shardSizeBytes, long leaseEndMs) {}

    private final StorageClass storageClass;
    private final Stripe stripe;
    private final int lengthBytesMax;
    private final WriterDependencies parts;
    private boolean released;

    ChunkBuffer(
            StorageClass storageClass,
            Stripe stripe,
            int lengthBytesMax,
            WriterDependencies parts) {
        this.storageClass = storageClass;
        this.stripe = stripe;
        this.lengthBytesMax = lengthBytesMax;
        this.parts = parts;
    }

    /** Returns the scheme with which the chunk is stored. */
    public RedundancyScheme scheme() {
        return storageClass.scheme();
    }

    /**
     * Returns the direct buffer to append to. Its writer index is the offset in the chunk. The
     * caller must not release it, or use it after {@link #store} or {@link #close}.
     */
    public ByteBuf bytes() {
        return stripe.content();
    }

    /**
     * Stores the bytes as chunk 0 of a new stream, and blocks until the write quorum has them. The
     * remaining shards are pushed in the background. May be called once.
     *
     * @param tail the bytes that end the last data shard; may be empty
     * @param leaseMsMax shortens the configured lease
     * @throws io.cyxcloud.ingest.error.IngestException {@code TOO_FEW_DISKS} or {@code
     *     STORAGE_FULL}
     * @throws io.cyxcloud.events.log.LogUnavailableException if the placement was not appended
     */
    public Stored store(StreamId stream, byte[] tail, long leaseMsMax)
            throws InterruptedIOException {
        int lengthBytes = released ? 0 : bytes().writerIndex() + tail.length;
        if (lengthBytes < 1 || lengthBytes > lengthBytesMax) {
            throw new IllegalStateException(
                    "cannot store " + lengthBytes + " bytes: expected 1.." + lengthBytesMax);
        }
        ChunkId chunk = new ChunkId(stream, 0);
        ChunkTarget target = parts.directory().choose(chunk, storageClass);
        target.requireQuorum(storageClass);
        long leaseEndMs =
                parts.directory().leaseClockMs() + Math.min(parts.config().leaseMs(), leaseMsMax);
        RedundancyScheme scheme = storageClass.scheme();
        bytes().writeZero(Math.floorMod(-lengthBytes, scheme.dataShards())).writeBytes(tail);
        ChunkPush push = new ChunkPush(chunk, storageClass, target, lengthBytes, parts);
        released = true;
        try {
            push.finish(stripe, lengthBytes, leaseEndMs);
            push.awaitQuorum();
        } catch (Throwable e) {
            push.abort();
            if (e instanceof IngestException failed
                    && failed.kind() == IngestException.Kind.STORAGE_FULL) {
                // Otherwise its shards would keep the disks full until the lease ends.
                var _ = parts.log().append(new StreamAbandoned(stream, System.currentTimeMillis()));
            }
            throw e;
        }
        return new Stored(lengthBytes, scheme.shardSizeBytes(lengthBytes), leaseEndMs);
    }

    @Override
    public void close() {
        if (!released) {
            released = true;
            stripe.close();
        }
    }
}
