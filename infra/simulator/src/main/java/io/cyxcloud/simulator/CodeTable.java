package io.cyxcloud.simulator;

import io.cyxcloud.events.value.CodeFamily;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Caches the fault tolerance of shard sets for a code of at most 16 shards. A set is a mask with
 * bit i for shard i. Decodability comes from the code family; the losses survived are computed here
 * by exhaustive search. Not thread-safe.
 */
final class CodeTable {
    private static final byte UNKNOWN = -2;

    private final CodeFamily family;
    private final byte[] lossesSurvived;

    CodeTable(CodeFamily family) {
        this.family = family;
        lossesSurvived = new byte[1 << family.totalShards()];
        Arrays.fill(lossesSurvived, UNKNOWN);
    }

    /** Returns whether these shards suffice to rebuild all others. */
    boolean isDecodable(int mask) {
        return lossesSurvived(mask) >= 0;
    }

    /**
     * Returns how many arbitrary further losses these shards survive, or -1 if they are not
     * decodable.
     */
    int lossesSurvived(int mask) {
        if (lossesSurvived[mask] == UNKNOWN) {
            boolean decodable = family.isDecodable(BitSet.valueOf(new long[] {mask}));
            int worst = decodable ? family.totalShards() : -1;
            for (int remaining = mask; worst >= 0 && remaining != 0; remaining &= remaining - 1) {
                worst = Math.min(worst, 1 + lossesSurvived(mask & ~(remaining & -remaining)));
            }
            lossesSurvived[mask] = (byte) worst;
        }
        return lossesSurvived[mask];
    }

    /** Returns whether the other shards in the mask can rebuild the shard at {@code index}. */
    boolean canRebuild(int mask, int index) {
        BitSet others = BitSet.valueOf(new long[] {mask & ~(1 << index)});
        return family.sources(index, new BitSet(), others).isPresent();
    }
}
