package io.cyxcloud.runtime.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.server.PlacementConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.lang.management.ManagementFactory;
import java.util.Locale;

/**
 * Sizes the threads, caches and queues of a process. The launcher chooses the collector and the
 * JVM's limits, and everything else follows here. A setting other than 0 replaces the derived
 * value. Pure, except for {@link #ofProcess}.
 *
 * @param limitBytes the memory of the machine or container, or less by {@code CYXCLOUD_MEMORY}
 * @param heapBytes the limit of the heap
 * @param directBytes the limit of direct buffers
 */
public record ResourceBudget(int cores, long limitBytes, long heapBytes, long directBytes) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    /** Caches grow only with the memory above this. */
    private static final long SMALL_BYTES = 2 * GIB;

    /** Classes, compiled code, thread stacks and native buffers, per unit of {@link #scale}. */
    private static final long RUNTIME_BYTES = 320 * MIB;

    private static final long BODY_BYTES = 192 * MIB;

    /** Holds the filters and block indexes of 100 million shards. */
    private static final long INDEX_CACHE_BYTES_MAX = 256 * MIB;

    private static final long INDEX_MEMTABLES_BYTES = 4 * MIB;

    /** The most memory that a process plans to use. The rest of its limit is for the page cache. */
    public record Memory(ResourceBudget budget, long cacheBytes) {
        public long totalBytes() {
            long collectorBytes = budget.heapBytes / 16;
            return budget.heapBytes
                    + budget.directBytes
                    + cacheBytes
                    + collectorBytes
                    + budget.scale() * RUNTIME_BYTES;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%s, %,d of %,d MiB (heap %,d, buffers %,d, caches %,d)",
                    Plural.of(budget.cores, "core"),
                    totalBytes() / MIB,
                    budget.limitBytes / MIB,
                    budget.heapBytes / MIB,
                    budget.directBytes / MIB,
                    cacheBytes / MIB);
        }
    }

    /**
     * Reads this JVM's limits. Only a server or role that the launcher started grows with memory.
     */
    public static ResourceBudget ofProcess() {
        var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long heap = Long.parseLong(vm.getVMOption("MaxHeapSize").getValue());
        long direct = Long.parseLong(vm.getVMOption("MaxDirectMemorySize").getValue());
        return new ResourceBudget(
                Runtime.getRuntime().availableProcessors(),
                Long.getLong("cyxcloud.memoryMiB", SMALL_BYTES / MIB) * MIB,
                heap,
                direct > 0 ? direct : heap);
    }

    /**
     * Returns the factor, from 1 to 4, for every stage that a request passes: the gateway's
     * admission, the bodies in flight, the disks' queues and readers, and the threads of shard
     * connections and brokers. They grow together, or one stage would admit what the next rejects.
     */
    public int scale() {
        long byMemory =
                Math.min(limitBytes / (7 * GIB), Math.min(heapBytes, directBytes) / (GIB / 2));
        return Math.clamp(Math.min(cores / 4, byMemory), 1, 4);
    }

    /** Returns the number of event loops for shards. Two saturate a 10 Gbit/s link with TLS. */
    public int shardEventLoops() {
        return 2 * scale();
    }

    public int gatewayEventLoops() {
        return Math.min(cores, Math.max(8, 4 * scale()));
    }

    /**
     * Returns the number of stream threads. Each thread fetches and commits on its own, so threads
     * that cannot run in parallel only multiply requests and syncs.
     */
    public int streamThreads(CyxConfig.Metadata config) {
        return config.threads() > 0
                ? config.threads()
                : Math.clamp(cores / 2, 1, heapBytes < GIB / 2 ? 2 : 8);
    }

    /** Returns the limit for request bodies. The default leaves memory for repair and sockets. */
    public long bytesInFlightMax(CyxConfig.Ingest config) {
        long derived = directBytes >= 2 * BODY_BYTES ? scale() * BODY_BYTES : directBytes / 4;
        return config.bytesInFlightMax().bytes() > 0 ? config.bytesInFlightMax().bytes() : derived;
    }

    /**
     * Returns the memory of all metadata stores, including their write buffers.
     *
     * @throws OperatorException if the setting is too small
     */
    public long metadataCacheBytes(CyxConfig.Metadata config) {
        long bytes = config.cache().bytes();
        if (bytes == 0) {
            return Math.max(PlacementConfig.CACHE_BYTES_MIN, (limitBytes - SMALL_BYTES) / 16);
        }
        if (bytes < PlacementConfig.CACHE_BYTES_MIN) {
            throw new OperatorException(
                    "metadata.cache: expected 0, or %dMiB or more"
                            .formatted(PlacementConfig.CACHE_BYTES_MIN / MIB));
        }
        return bytes;
    }

    /** Returns the block cache of each shard index, in a process with this many disks. */
    public long indexCacheBytes(int disks) {
        return Math.clamp(
                (limitBytes - SMALL_BYTES) / 32 / Math.max(1, disks), MIB, INDEX_CACHE_BYTES_MAX);
    }

    /** Adds up the memory of a process. An argument is 0 if it does not run that role. */
    public Memory memory(long metadataCacheBytes, int disks) {
        return new Memory(
                this,
                metadataCacheBytes + disks * (indexCacheBytes(disks) + INDEX_MEMTABLES_BYTES));
    }
}
