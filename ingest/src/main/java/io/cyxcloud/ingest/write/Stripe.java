package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.cyxcloud.ingest.shards.Workspace;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Holds the cells of one stripe consecutively in one buffer. The data is appended, and {@link
 * #encode} adds the parity. A stripe can release unused memory while it is being filled; see {@link
 * #pause}.
 *
 * <pre>
 * | cell 0 | cell 1 | ... | cell k-1 | parity 0 | ... | parity m-1 |
 * </pre>
 *
 * One thread fills the stripe, and it is read-only after {@link #encode}.
 */
final class Stripe implements AutoCloseable {
    private final Workspace workspace;
    private final RedundancyScheme scheme;
    private final int cellBytesMax;
    private ByteBudget.Lease lease;
    private ByteBuf content;
    private boolean paused;
    private int cellBytes;

    private Stripe(
            Workspace workspace,
            RedundancyScheme scheme,
            int cellBytesMax,
            ByteBudget.Lease lease) {
        this.workspace = workspace;
        this.scheme = scheme;
        this.cellBytesMax = cellBytesMax;
        this.lease = lease;
        this.content = workspace.buffer(cellBytesMax * scheme.totalShards());
    }

    /**
     * Blocks until memory for the data and its parity is available, and returns an empty stripe.
     */
    static Stripe acquire(Workspace workspace, RedundancyScheme scheme, int dataBytesMax)
            throws InterruptedIOException {
        int cellBytesMax = scheme.shardSizeBytes(dataBytesMax);
        ByteBudget.Lease lease =
                workspace.budget().acquire((long) cellBytesMax * scheme.totalShards());
        try {
            return new Stripe(workspace, scheme, cellBytesMax, lease);
        } catch (Throwable e) {
            lease.close();
            throw e;
        }
    }

    /** Returns the buffer, for appending to a stripe that is never paused. */
    ByteBuf content() {
        return content;
    }

    /** Appends as many of the bytes as fit, and returns their number. */
    int append(byte[] bytes, int offset, int length) throws InterruptedIOException {
        resume();
        int count = Math.min(length, cellBytesMax * scheme.dataShards() - content.writerIndex());
        content.writeBytes(bytes, offset, count);
        return count;
    }

    /**
     * Handles a stalled body by releasing the unused part of the buffer if memory is scarce.
     *
     * @throws io.cyxcloud.ingest.error.IngestException {@code OVERLOADED} if stalled streams hold
     *     too much memory
     */
    void pause() {
        if (!paused && workspace.budget().isScarce()) {
            int used = content.writerIndex();
            paused = true;
            moveTo(Unpooled.buffer(used, used));
            lease.shrinkToIdle(used);
        }
    }

    /**
     * Blocks until the full capacity is reserved again. This cannot deadlock: idle leases hold at
     * most half of the budget, and active streams eventually release the rest.
     */
    private void resume() throws InterruptedIOException {
        if (paused) {
            ByteBudget.Lease fullLease = workspace.budget().acquire(memoryBytes());
            try (ByteBudget.Lease _ = lease) {
                lease = fullLease;
                moveTo(workspace.buffer(memoryBytes()));
                paused = false;
            }
        }
    }

    private void moveTo(ByteBuf next) {
        next.writeBytes(content);
        content.release();
        content = next;
    }

    int memoryBytes() {
        return cellBytesMax * scheme.totalShards();
    }

    /** Computes the parity of the data, a multiple of k bytes, and returns all cells. */
    MemorySegment[] encode() {
        int k = scheme.dataShards();
        assert !paused && content.writerIndex() % k == 0;
        cellBytes = content.writerIndex() / k;
        content.writerIndex(cellBytes * scheme.totalShards());
        MemorySegment all = MemorySegment.ofBuffer(content.nioBuffer());
        MemorySegment[] cells = new MemorySegment[scheme.totalShards()];
        for (int i = 0; i < cells.length; i++) {
            cells[i] = all.asSlice((long) i * cellBytes, cellBytes);
        }
        workspace
                .code(scheme)
                .encode(Arrays.copyOf(cells, k), Arrays.copyOfRange(cells, k, cells.length));
        return cells;
    }

    /** Returns a retained slice for cell {@code index}, which the caller must release. */
    ByteBuf cell(int index) {
        return content.retainedSlice(index * cellBytes, cellBytes);
    }

    @Override
    public void close() {
        content.release();
        lease.close();
    }
}
