package io.cyxcloud.simulator;

import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;

/**
 * The parameters of a simulation. The same plan always yields the same history.
 *
 * @param durationMs the period of fault injection, after which the cluster runs until it is
 *     repaired
 * @param racks racks per datacenter
 * @param disks disks per node
 * @param chunkBytes the size of every chunk
 * @param replaceAfterMs the delay until a lost node or disk is replaced
 * @param repairers the number of repair processes, each with its own budget
 * @param repairBytesPerSecond the combined read and write rate of one repair when no node is slow
 */
public record SimulationPlan(
        long seed,
        long durationMs,
        int nodes,
        int datacenters,
        int racks,
        int disks,
        int chunks,
        int chunkBytes,
        StorageClass storageClass,
        FaultRates rates,
        long replaceAfterMs,
        RepairLimits limits,
        RepairBudget budget,
        int repairers,
        long repairBytesPerSecond) {
    /** Node numbers must fit in a short. */
    private static final int NODES_MAX = 20_000;

    /** Chunk numbers must fit in the 24 bits of a {@link DueQueue} entry. */
    private static final int CHUNKS_MAX = 1 << 24;

    /** Shard sets must fit in a 16-bit mask. */
    private static final int SHARDS_MAX = 16;

    public SimulationPlan {
        check(durationMs > 0 && replaceAfterMs > 0, "times");
        check(nodes > 0 && nodes <= NODES_MAX, "machines: 1 to " + NODES_MAX);
        check(chunks > 0 && chunks < CHUNKS_MAX, "chunks: 1 to " + (CHUNKS_MAX - 1));
        check(datacenters > 0 && datacenters <= nodes, "datacenters: 1 to the number of machines");
        check(racks > 0 && disks > 0 && chunkBytes > 0, "racks, disks, chunk bytes");
        check(repairers > 0 && repairBytesPerSecond > 0, "repair processes, repair rate");
        check(
                storageClass.scheme().totalShards() <= SHARDS_MAX,
                "no more than " + SHARDS_MAX + " shards");
    }

    private static void check(boolean condition, String detail) {
        if (!condition) {
            throw new IllegalArgumentException("expected positive numbers; " + detail);
        }
    }

    int shardSizeBytes() {
        return storageClass.scheme().shardSizeBytes(chunkBytes);
    }

    int total() {
        return storageClass.scheme().totalShards();
    }
}
