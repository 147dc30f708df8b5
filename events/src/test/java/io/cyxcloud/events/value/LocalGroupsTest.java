package io.cyxcloud.events.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests LRC(12,2,2). Its groups are shards 0-5 with parity 12 and shards 6-11 with parity 13.
 * Shards 14 and 15 are the global parities.
 */
class LocalGroupsTest {
    private static final RedundancyScheme SCHEME = RedundancyScheme.LRC_12_2_2;
    private static final CodeFamily FAMILY = SCHEME.family();
    private static final int TOTAL = 16;
    private static final BitSet NONE = new BitSet();

    private static BitSet without(int... lost) {
        BitSet shards = new BitSet();
        shards.set(0, TOTAL);
        IntStream.of(lost).forEach(shards::clear);
        return shards;
    }

    private static BitSet set(int... indexes) {
        BitSet shards = new BitSet();
        IntStream.of(indexes).forEach(shards::set);
        return shards;
    }

    private static Optional<BitSet> sources(int lost, int... alsoLost) {
        BitSet available = without(alsoLost);
        available.clear(lost);
        return FAMILY.sources(lost, NONE, available);
    }

    /** Computes the expected values from the definition, from the smallest sets to the largest. */
    @Test
    void lossesSurvivedMatchesExhaustiveSearch() {
        int[] survived = new int[1 << TOTAL];
        for (int shards = 0; shards < survived.length; shards++) {
            BitSet set = BitSet.valueOf(new long[] {shards});
            int least = Integer.MAX_VALUE;
            for (int rest = shards; rest != 0; rest &= rest - 1) {
                least = Math.min(least, survived[shards & ~(rest & -rest)]);
            }
            survived[shards] = FAMILY.isDecodable(set) ? least + 1 : -1;
            assertThat(FAMILY.lossesSurvived(set)).as("%s", set).isEqualTo(survived[shards]);
        }
        assertThat(FAMILY.lossesSurvived()).isEqualTo(survived[survived.length - 1]).isEqualTo(3);
    }

    /**
     * Of C(16,4) = 1820 patterns, 70 + 140 + 42 are undecodable: four, three or two losses in one
     * group, with the rest in the global parities.
     */
    @Test
    void decodesAllTripleLossesAndRecoverableQuadrupleLosses() {
        int[] decodable = new int[TOTAL + 1];
        for (int shards = 0; shards < 1 << TOTAL; shards++) {
            BitSet set = BitSet.valueOf(new long[] {shards});
            decodable[TOTAL - set.cardinality()] += FAMILY.isDecodable(set) ? 1 : 0;
        }
        assertThat(List.of(decodable[0], decodable[1], decodable[2], decodable[3], decodable[4]))
                .containsExactly(1, 16, 120, 560, 1568);
        assertThat(decodable[5]).as("fewer than k shards are available").isZero();
    }

    @Test
    void rebuildsSingleLossFromItsLocalGroup() {
        assertThat(sources(2)).hasValue(set(0, 1, 3, 4, 5, 12));
        assertThat(sources(12)).hasValue(set(0, 1, 2, 3, 4, 5));
        assertThat(sources(2, 7, 8, 14)).hasValue(set(0, 1, 3, 4, 5, 12));
        assertThat(sources(14)).hasValue(set(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11));
        assertThat(sources(2, 3)).hasValue(set(0, 1, 4, 5, 6, 7, 8, 9, 10, 11, 12, 14));
        assertThat(sources(2, 3, 4, 5)).isEmpty();
    }

    @Test
    void prefersShardsAlreadyRead() {
        BitSet data = without(2, 12, 13, 14, 15);
        assertThat(FAMILY.sources(2, data, set(12, 13, 14, 15))).hasValue(set(0, 1, 3, 4, 5, 12));
        assertThat(FAMILY.sources(2, data, set(13, 14, 15)))
                .hasValue(set(0, 1, 3, 4, 5, 6, 7, 8, 9, 10, 11, 14));
        BitSet enough = without(2, 3, 12, 15);
        enough.set(12);
        assertThat(FAMILY.sources(2, enough, set(3)).orElseThrow().get(3)).isFalse();
    }

    /** Sources must exist for a decodable set, be available, and number at most k. */
    @Test
    void findsSourcesWheneverDecodable() {
        for (int shards = 0; shards < 1 << TOTAL; shards++) {
            BitSet available = BitSet.valueOf(new long[] {shards});
            if (available.cardinality() < TOTAL - 5) {
                continue;
            }
            for (int lost = available.nextClearBit(0);
                    lost < TOTAL;
                    lost = available.nextClearBit(lost + 1)) {
                Optional<BitSet> found = FAMILY.sources(lost, NONE, available);
                if (FAMILY.isDecodable(available)) {
                    assertThat(found).as("%d of %s", lost, available).isPresent();
                }
                found.ifPresent(sources -> {
                    assertThat(sources.cardinality()).isIn(6, 12);
                    BitSet foreign = (BitSet) sources.clone();
                    foreign.andNot(available);
                    assertThat(foreign.isEmpty()).isTrue();
                });
            }
        }
    }

    @Test
    void derivesQuorumsFromLossTolerance() {
        assertThat(SCHEME.lossesSurvivedByAny(SCHEME.writeQuorum())).isEqualTo(1);
        assertThat(SCHEME.shardsRead(List.of(0))).isEqualTo(6);
        assertThat(SCHEME.shardsRead(List.of(0, 7))).isEqualTo(12);
        assertThat(SCHEME.shardsRead(List.of(0, 1))).isEqualTo(12);
        assertThat(RedundancyScheme.RS_10_4.shardsRead(List.of(0))).isEqualTo(10);
        assertThatThrownBy(() -> new RedundancyScheme(12, 4, 13, 14, 2))
                .hasMessageContaining("write quorum 13: expected 14..16");
        assertThatThrownBy(() -> new RedundancyScheme(12, 4, 14, 14, 5))
                .hasMessageContaining("LRC(12,5,-1)");
        assertThatThrownBy(() -> new RedundancyScheme(12, 4, 14, 14, 4))
                .hasMessageContaining("LRC(12,4,0)");
    }
}
