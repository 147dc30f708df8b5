package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.ingest.core.ChunkGeometry;
import io.cyxcloud.ingest.erasure.core.ErasureCode;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.shardstore.hash.MultiBlake3;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;

/**
 * Holds the shards of one chunk consecutively in one buffer. Encrypted segments are appended to the
 * contiguous data part, and {@link #encode} adds the padding, label and parity.
 *
 * <pre>
 * | encrypted segments ... 000 label    | parity 0 | ... | parity m-1 |
 * | shard 0 | shard 1 | ... | shard k-1 |
 * </pre>
 *
 * A stripe can release unused memory while it is being filled; see {@link #pause}.
 *
 * <p>One thread fills the stripe, and it is read-only after {@link #encode}. {@link #close}
 * releases the writer's reference. Shards that were handed out retain the buffer until they are
 * released.
 */
final class Stripe implements AutoCloseable {
    /**
     * The bytes of each shard that are encoded and then hashed together. Fourteen bands fit in half
     * of a core's L2 cache.
     */
    private static final long BAND_BYTES = 16 << 10;

    private final Workspace workspace;
    private final RedundancyScheme scheme;
    private final ErasureCode code;
    private final int capacity;
    private ByteBudget.Lease lease;
    private ByteBuf content;
    private boolean filling = true;
    private int plainBytes;
    private byte[] tail = {};
    private int chunkBytes;
    private int shardBytes;

    private Stripe(
            Workspace workspace, RedundancyScheme scheme, int capacity, ByteBudget.Lease lease) {
        this.workspace = workspace;
        this.scheme = scheme;
        this.code = workspace.code(scheme);
        this.capacity = capacity;
        this.lease = lease;
        this.content = workspace.buffer(capacity);
    }

    /**
     * Blocks until memory for a chunk is available, and returns an empty stripe.
     *
     * @param chunkBytesMax the maximum length, including the tail
     */
    static Stripe acquire(Workspace workspace, RedundancyScheme scheme, int chunkBytesMax)
            throws InterruptedIOException {
        int capacity = Math.ceilDiv(chunkBytesMax, scheme.dataShards()) * scheme.totalShards();
        ByteBudget.Lease lease = workspace.budget().acquire(capacity);
        try {
            return new Stripe(workspace, scheme, capacity, lease);
        } catch (Throwable e) {
            lease.close();
            throw e;
        }
    }

    /** Appends an encrypted segment. Every segment except the last must be full-sized. */
    void append(byte[] encrypted, int length) throws InterruptedIOException {
        if (length > content.writableBytes()) {
            resume();
        }
        content.writeBytes(encrypted, 0, length);
        plainBytes += length - ChunkGeometry.TAG_BYTES;
    }

    /**
     * Handles a stalled body by releasing the unused part of the buffer if memory is scarce.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code OVERLOADED} if stalled streams hold
     *     too much memory
     */
    void pause() {
        int used = content.writerIndex();
        if (filling && used < content.capacity() && workspace.budget().isScarce()) {
            moveTo(Unpooled.buffer(used, used));
            lease.shrinkToIdle(used);
        }
    }

    /**
     * Blocks until the full capacity is reserved again. This cannot deadlock: idle leases hold at
     * most half of the budget, and active streams eventually release the rest.
     */
    private void resume() throws InterruptedIOException {
        ByteBudget.Lease fullLease = workspace.budget().acquire(capacity);
        try (ByteBudget.Lease _ = lease) {
            lease = fullLease;
            moveTo(workspace.buffer(capacity));
        }
    }

    private void moveTo(ByteBuf next) {
        next.writeBytes(content);
        content.release();
        content = next;
    }

    int plainBytes() {
        return plainBytes;
    }

    ByteBuf content() {
        return content;
    }

    /** Finishes filling the stripe with the bytes that end the last data shard. */
    void end(byte[] lastBytes) throws InterruptedIOException {
        if (content.capacity() < capacity) {
            resume();
        }
        filling = false;
        tail = lastBytes;
        chunkBytes = content.writerIndex() + tail.length;
    }

    /** Returns the chunk length without padding. */
    int chunkBytes() {
        return chunkBytes;
    }

    int shardBytes() {
        return shardBytes;
    }

    RedundancyScheme scheme() {
        return scheme;
    }

    /** Pads the data, computes the parity, and returns the shard hashes in shard order. */
    List<Bytes> encode() {
        shardBytes = Math.ceilDiv(chunkBytes, scheme.dataShards());
        content.writeZero(shardBytes * scheme.dataShards() - chunkBytes);
        content.writeBytes(tail);
        content.writerIndex(shardBytes * scheme.totalShards());
        MemorySegment all = MemorySegment.ofBuffer(content.nioBuffer());
        MemorySegment[] shards = new MemorySegment[scheme.totalShards()];
        for (int i = 0; i < shards.length; i++) {
            shards[i] = all.asSlice((long) i * shardBytes, shardBytes);
        }
        MultiBlake3 hashes = new MultiBlake3(shards.length);
        for (long from = 0; from < shardBytes; from += BAND_BYTES) {
            long bytes = Math.min(BAND_BYTES, shardBytes - from);
            code.encode(
                    band(shards, 0, scheme.dataShards(), from, bytes),
                    band(shards, scheme.dataShards(), shards.length, from, bytes));
            hashes.update(band(shards, 0, shards.length, from, bytes));
        }
        return hashes.digests();
    }

    private static MemorySegment[] band(
            MemorySegment[] shards, int first, int end, long from, long bytes) {
        return Arrays.stream(shards, first, end)
                .map(shard -> shard.asSlice(from, bytes))
                .toArray(MemorySegment[]::new);
    }

    /** Returns a retained slice for shard {@code index}, which the caller must release. */
    ByteBuf shard(int index) {
        return content.retainedSlice(index * shardBytes, shardBytes);
    }

    @Override
    public void close() {
        filling = false;
        content.release();
        lease.close();
    }
}
