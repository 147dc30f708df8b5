package io.cyxcloud.events.value;

import java.util.BitSet;
import java.util.Collection;

/**
 * An erasure code with its write quorum and repair threshold.
 *
 * @param dataShards k, the number of data shards
 * @param parityShards m, the number of parity shards
 * @param writeQuorum durable shards required for a write to succeed. Any such set tolerates one
 *     more loss, so Reed-Solomon needs at least k + 1 (k if m = 0)
 * @param repairThreshold repair starts without a grace period once a chunk tolerates no more losses
 *     than the worst set of this many shards; between the write quorum and the total
 * @param localGroups number of data shard groups with one local parity each, the other parities
 *     being global; 0 for Reed-Solomon
 */
public record RedundancyScheme(
        int dataShards, int parityShards, int writeQuorum, int repairThreshold, int localGroups) {
    /** Each shard needs one of the 256 elements of GF(2^8). */
    public static final int SHARDS_MAX = 256;

    public static final RedundancyScheme RS_10_4 = new RedundancyScheme(10, 4, 11, 12);
    public static final RedundancyScheme RS_8_4 = new RedundancyScheme(8, 4, 9, 10);
    public static final RedundancyScheme RS_4_2 = new RedundancyScheme(4, 2, 5, 5);

    /**
     * Two groups of six. The code tolerates any three losses, so any 14 shards tolerate one more.
     * As with STANDARD, the first lost shard gets a grace period.
     */
    public static final RedundancyScheme LRC_12_2_2 = new RedundancyScheme(12, 4, 14, 14, 2);

    public RedundancyScheme {
        int total = dataShards + parityShards;
        if (dataShards < 1 || parityShards < 0 || total > SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "k = %d, m = %d: expected k >= 1, m >= 0, k + m <= 256"
                            .formatted(dataShards, parityShards));
        }
        int survived = family(dataShards, parityShards, localGroups).lossesSurvived();
        int writeQuorumMin = total - Math.max(0, survived - 1);
        if (writeQuorum < writeQuorumMin || writeQuorum > total) {
            throw new IllegalArgumentException(
                    "write quorum " + writeQuorum + ": expected " + writeQuorumMin + ".." + total);
        }
        if (repairThreshold < writeQuorum || repairThreshold > total) {
            throw new IllegalArgumentException(
                    "repair threshold "
                            + repairThreshold
                            + ": expected "
                            + writeQuorum
                            + ".."
                            + total);
        }
    }

    /** Creates a Reed-Solomon scheme. */
    public RedundancyScheme(
            int dataShards, int parityShards, int writeQuorum, int repairThreshold) {
        this(dataShards, parityShards, writeQuorum, repairThreshold, 0);
    }

    /**
     * Returns Reed-Solomon with the lowest write quorum. Repair starts without a grace period once
     * half of the parity is gone.
     */
    public static RedundancyScheme reedSolomon(int dataShards, int parityShards) {
        return new RedundancyScheme(
                dataShards,
                parityShards,
                dataShards + Math.min(1, parityShards),
                dataShards + Math.ceilDiv(parityShards, 2));
    }

    private static CodeFamily family(int dataShards, int parityShards, int localGroups) {
        return localGroups == 0
                ? new ReedSolomonFamily(dataShards, parityShards)
                : new LocalGroups(dataShards, localGroups, parityShards - localGroups);
    }

    public int totalShards() {
        return dataShards + parityShards;
    }

    /**
     * Returns the minimum number of shards needed to read a chunk. With Reed-Solomon, any such set
     * suffices.
     */
    public int readQuorum() {
        return dataShards;
    }

    /** Returns the code family, which determines the decodable shard sets. */
    public CodeFamily family() {
        return family(dataShards, parityShards, localGroups);
    }

    /** Returns whether a chunk with these available shards can be read. */
    public boolean isDecodable(BitSet available) {
        return family().isDecodable(available);
    }

    /**
     * Returns the further losses that a chunk with these available shards tolerates in the worst
     * case; -1 if it is lost.
     */
    public int lossesSurvived(BitSet available) {
        return family().lossesSurvived(available);
    }

    /**
     * Returns the losses that the worst set of {@code shardCount} shards tolerates; negative if
     * some such set is undecodable.
     */
    public int lossesSurvivedByAny(int shardCount) {
        return family().lossesSurvived() - (totalShards() - shardCount);
    }

    /**
     * Returns how many shards must be read to rebuild the lost ones, if all others are available.
     */
    public int shardsRead(Collection<Integer> lost) {
        BitSet others = new BitSet();
        others.set(0, totalShards());
        lost.forEach(others::clear);
        BitSet read = new BitSet();
        for (int index : lost) {
            family().sources(index, read, others).ifPresent(read::or);
        }
        return read.isEmpty() ? dataShards : read.cardinality();
    }

    /** Returns the shard size for a chunk: its size divided by k, rounded up. */
    public int shardSizeBytes(int chunkBytes) {
        return Math.ceilDiv(chunkBytes, dataShards);
    }
}
