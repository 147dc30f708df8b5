package io.cyxcloud.ingest.shards;

import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.ingest.erasure.core.Coder;
import io.cyxcloud.ingest.erasure.core.ErasureCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Provides a data path's direct buffers and the budget that bounds them. Thread-safe.
 *
 * <p>All data paths with the same block size share one process-wide pool. An allocator never frees
 * a lightly used block, so a pool per data path would leak memory when the path is discarded.
 */
public final class Workspace {
    private static final int ORDER_MIN = 11; // 8 KiB << 11 = 16 MiB
    private static final int ORDER_MAX = 13; // 64 MiB
    private static final int BLOCKS = 4;
    private static final Map<Integer, Pool> POOLS = new ConcurrentHashMap<>();

    private final Pool pool;
    private final Coder coder;
    private final ByteBudget budget;
    private final Map<RedundancyScheme, ErasureCode> codes = new ConcurrentHashMap<>();

    /**
     * One arena without thread caches, because virtual threads are short-lived. One permanently
     * held page keeps the first block from being freed when idle, because faulting in new pages
     * costs more than encrypting into them. If Netty may allocate without zeroing (see the
     * launcher's flags), only the pages in use are touched.
     */
    private record Pool(PooledByteBufAllocator allocator, ByteBuf anchor) {
        private static final int PAGE_BYTES = 8192;

        /** Lets a disk in this process write a stripe's cells with direct I/O, without a copy. */
        private static final int ALIGNMENT_BYTES = 4096;

        static Pool ofBlocks(int order) {
            PooledByteBufAllocator allocator =
                    new PooledByteBufAllocator(
                            true, 0, 1, PAGE_BYTES, order, 0, 0, false, ALIGNMENT_BYTES);
            return new Pool(allocator, allocator.directBuffer(PAGE_BYTES));
        }

        long usedBytes() {
            return allocator.pinnedDirectMemory() - PAGE_BYTES;
        }
    }

    public Workspace(long bytesInFlightMax, int admissionTimeoutMs) {
        this(bytesInFlightMax, admissionTimeoutMs, Coders.chosen());
    }

    /** Creates a workspace with a specific coder. */
    public Workspace(long bytesInFlightMax, int admissionTimeoutMs, Coder coder) {
        this.coder = coder;
        this.pool = POOLS.computeIfAbsent(blockOrder(bytesInFlightMax), Pool::ofBlocks);
        this.budget = new ByteBudget(bytesInFlightMax, admissionTimeoutMs);
    }

    /**
     * Sizes a block at about a quarter of the budget, so that an extra block caused by
     * fragmentation is cheap.
     */
    private static int blockOrder(long bytesInFlightMax) {
        int order = ORDER_MIN;
        while (order < ORDER_MAX && ((long) Pool.PAGE_BYTES << order) * BLOCKS < bytesInFlightMax) {
            order++;
        }
        return order;
    }

    public ByteBudget budget() {
        return budget;
    }

    public ByteBuf buffer(int capacity) {
        return pool.allocator().directBuffer(capacity, capacity);
    }

    /** Returns the cached erasure code of a scheme. The number of schemes bounds the cache. */
    public ErasureCode code(RedundancyScheme scheme) {
        return codes.computeIfAbsent(
                scheme, requested -> ErasureCode.of(requested.family(), coder));
    }

    /** Returns the bytes in unreleased buffers, across all data paths that share the pool. */
    public long usedBytes() {
        return pool.usedBytes();
    }
}
