package io.cyxcloud.events.value;

import java.util.BitSet;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A local reconstruction code (LRC). The data shards form equal groups with one local parity shard
 * each, and global parity shards cover all data.
 *
 * <pre>
 * index   0 .. k-1        k .. k+g-1            k+g .. k+g+r-1
 *         data, by group  one parity per group  global parities
 * </pre>
 *
 * <p>The results assume a maximally recoverable code, which decodes every loss pattern that any
 * code with these parameters can decode (Gopalan, Huang, Jenkins, Yekhanin: Explicit Maximally
 * Recoverable Codes with Locality, 2014). Each group recovers one loss, and each available global
 * parity recovers one more in any group.
 *
 * @param dataShards k
 * @param groupCount g
 * @param globalParities r; less than the number of data shards in a group
 */
public record LocalGroups(int dataShards, int groupCount, int globalParities)
        implements CodeFamily {
    public LocalGroups {
        if (groupCount < 1
                || dataShards % groupCount != 0
                || globalParities < 1
                || dataShards / groupCount <= globalParities) {
            throw new IllegalArgumentException(
                    "invalid local reconstruction code: "
                            + label(dataShards, groupCount, globalParities));
        }
    }

    @Override
    public int totalShards() {
        return dataShards + groupCount + globalParities;
    }

    /**
     * Returns the data shards per group, which is also the number of reads to rebuild a group's
     * only lost shard.
     */
    public int groupSize() {
        return dataShards / groupCount;
    }

    @Override
    public boolean isDecodable(BitSet shards) {
        return spareGlobals(shards) >= 0;
    }

    /**
     * Each further loss uses up a global parity, except the first loss in an intact group. The
     * worst case therefore hits a group that already has a loss. If all groups are intact, one loss
     * is free.
     */
    @Override
    public int lossesSurvived(BitSet shards) {
        int spare = spareGlobals(shards);
        boolean allGroupsIntact =
                IntStream.range(0, groupCount).allMatch(group -> lostIn(group, shards) == 0);
        return spare < 0 ? -1 : spare + (allGroupsIntact ? 1 : 0);
    }

    @Override
    public int lossesSurvived() {
        return globalParities + 1;
    }

    /**
     * Selects the rest of the shard's group if it is available, and otherwise k independent shards.
     */
    @Override
    public Optional<BitSet> sources(int lost, BitSet held, BitSet available) {
        BitSet others = (BitSet) held.clone();
        others.or(available);
        others.clear(lost);
        Optional<BitSet> independent = independent(lost, held, available);
        if (isGlobal(lost)) {
            return independent;
        }
        BitSet local = group(groupOf(lost));
        local.clear(lost);
        boolean fewer =
                independent.isEmpty()
                        || additionalReads(local, held) <= additionalReads(independent.get(), held);
        return containsAll(others, local) && fewer ? Optional.of(local) : independent;
    }

    /**
     * Selects k independent shards, preferring held ones. Returns empty if there are fewer than k.
     */
    private Optional<BitSet> independent(int lost, BitSet held, BitSet available) {
        BitSet chosen = new BitSet();
        addIndependent(chosen, held, lost);
        addIndependent(chosen, available, lost);
        return chosen.cardinality() == dataShards ? Optional.of(chosen) : Optional.empty();
    }

    private void addIndependent(BitSet chosen, BitSet from, int lost) {
        for (int index = from.nextSetBit(0); index >= 0; index = from.nextSetBit(index + 1)) {
            if (index != lost
                    && chosen.cardinality() < dataShards
                    && (isGlobal(index) || lostIn(groupOf(index), chosen) > 1)) {
                chosen.set(index);
            }
        }
    }

    /**
     * Returns the global parities that remain after recovering the absent shards; negative if there
     * are too few.
     */
    private int spareGlobals(BitSet shards) {
        int needed =
                IntStream.range(0, groupCount)
                        .map(group -> Math.max(0, lostIn(group, shards) - 1))
                        .sum();
        int availableGlobals = (int) shards.stream().filter(this::isGlobal).count();
        return availableGlobals - needed;
    }

    private int lostIn(int group, BitSet shards) {
        BitSet lost = group(group);
        lost.andNot(shards);
        return lost.cardinality();
    }

    /** Returns the data shards and the local parity of a group. */
    private BitSet group(int group) {
        BitSet members = new BitSet();
        members.set(group * groupSize(), (group + 1) * groupSize());
        members.set(dataShards + group);
        return members;
    }

    private int groupOf(int index) {
        return index < dataShards ? index / groupSize() : index - dataShards;
    }

    private boolean isGlobal(int index) {
        return index >= dataShards + groupCount;
    }

    private static int additionalReads(BitSet shards, BitSet held) {
        BitSet rest = (BitSet) shards.clone();
        rest.andNot(held);
        return rest.cardinality();
    }

    private static boolean containsAll(BitSet shards, BitSet some) {
        return additionalReads(some, shards) == 0;
    }

    @Override
    public String label() {
        return label(dataShards, groupCount, globalParities);
    }

    private static String label(int dataShards, int groupCount, int globalParities) {
        return "LRC(" + dataShards + "," + groupCount + "," + globalParities + ")";
    }
}
