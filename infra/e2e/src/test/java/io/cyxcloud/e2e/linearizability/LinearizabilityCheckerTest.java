package io.cyxcloud.e2e.linearizability;

import static io.cyxcloud.e2e.linearizability.Histories.created;
import static io.cyxcloud.e2e.linearizability.Histories.delete;
import static io.cyxcloud.e2e.linearizability.Histories.put;
import static io.cyxcloud.e2e.linearizability.Histories.read;
import static io.cyxcloud.e2e.linearizability.Histories.rejected;
import static io.cyxcloud.e2e.linearizability.Histories.replace;
import static io.cyxcloud.e2e.linearizability.Histories.unknown;
import static io.cyxcloud.e2e.linearizability.Register.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.linearizability.Call.Create;
import io.cyxcloud.e2e.linearizability.Call.Put;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {
    private final long seed = Seeds.next();

    @Test
    void acceptsSequentialHistories() {
        accepts();
        accepts(read(0, 1, ABSENT), put(2, 3, 1), read(4, 5, 1), delete(6, 7), read(8, 9, ABSENT));
        accepts(created(0, 1, 1), rejected(2, 3, new Create(2)), delete(4, 5), created(6, 7, 3));
        accepts(put(0, 1, 1), replace(2, 3, 1, 2), rejected(4, 5, new Call.Replace(1, 3)));
    }

    @Test
    void overlappingOperationsMayComeInEitherOrder() {
        accepts(put(0, 10, 1), read(1, 2, 1));
        accepts(put(0, 10, 1), read(1, 2, ABSENT), read(3, 4, 1));
        accepts(put(0, 10, 1), put(0, 10, 2), read(11, 12, 1));
        accepts(put(0, 10, 1), put(0, 10, 2), read(11, 12, 2));
    }

    @Test
    void rejectsStaleRead() {
        rejects(put(0, 1, 1), read(2, 3, ABSENT));
        rejects(put(0, 1, 1), put(2, 3, 2), read(4, 5, 1));
    }

    @Test
    void rejectsNonMonotonicReads() {
        rejects(put(0, 10, 1), read(1, 2, 1), read(3, 4, ABSENT));
        rejects(put(0, 9, 1), put(0, 9, 2), read(10, 11, 1), read(12, 13, 2), read(14, 15, 1));
    }

    @Test
    void rejectsLostUpdate() {
        rejects(put(0, 1, 1), replace(2, 9, 1, 2), replace(2, 9, 1, 3));
        rejects(put(0, 1, 1), put(2, 3, 2), replace(4, 5, 1, 3));
    }

    @Test
    void exactlyOneCreatorWins() {
        rejects(created(0, 9, 1), created(0, 9, 2));
        accepts(created(0, 9, 1), rejected(0, 9, new Create(2)));
        rejects(rejected(0, 1, new Create(2)));
    }

    @Test
    void rejectsReadOfUnwrittenValue() {
        rejects(put(0, 1, 1), read(2, 3, 7));
        rejects(rejected(0, 9, new Call.Replace(3, 7)), read(10, 11, 7));
    }

    @Test
    void rejectsResurrectedValue() {
        rejects(put(0, 1, 1), delete(2, 3), read(4, 5, 1));
        rejects(put(0, 1, 1), delete(2, 3), read(4, 5, ABSENT), replace(6, 7, 1, 2));
    }

    @Test
    void unknownOutcomeAppliesAtMostOnce() {
        Operation late = unknown(2, new Put(2));
        accepts(put(0, 1, 1), late, read(3, 4, 1), read(5, 6, 2));
        accepts(put(0, 1, 1), late, read(3, 4, 1), read(50, 60, 1));
        rejects(put(0, 1, 1), late, read(3, 4, 2), put(5, 6, 3), read(7, 8, 3), read(9, 10, 2));
        rejects(read(0, 1, 2), late);
        rejects(unknown(0, new Create(1)), created(2, 3, 2), read(4, 5, 1));
        accepts(put(0, 1, 1), unknown(2, new Call.Delete()), read(3, 4, 1), created(5, 6, 2));
    }

    @Test
    void agreesWithBruteForce() {
        Random random = new Random(seed);
        int rejected = 0;
        for (int i = 0; i < 10_000; i++) {
            List<Operation> history = Histories.random(random, 2 + random.nextInt(6), 3);
            history = Histories.mutated(random, history);
            boolean expected = BruteForceChecker.isLinearizable(history);
            assertThat(LinearizabilityChecker.isLinearizable(history))
                    .as("seed %d, round %d: %s", seed, i, history)
                    .isEqualTo(expected);
            rejected += expected ? 0 : 1;
        }
        assertThat(rejected).as("seed %d", seed).isBetween(1_000, 9_000);
    }

    /** The checker throws if its search exceeds a fixed number of configurations. */
    @Test
    void decidesThousandsOfOperationsWithinItsSearchLimit() {
        Random random = new Random(seed);

        for (int round = 0; round < 6; round++) {
            List<Operation> history = Histories.random(random, 4_000, 2 + round);
            assertThat(LinearizabilityChecker.isLinearizable(history)).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void isolatesStaleReadInLargeHistory() {
        Random random = new Random(seed);
        List<Operation> history = new ArrayList<>(Histories.random(random, 2_000, 5));
        long end = history.stream().mapToLong(Operation::startNs).max().orElseThrow() + 1_000;
        history.add(put(end, end + 1, 900_001));
        history.add(read(end + 2, end + 3, 900_001));
        history.add(put(end + 4, end + 5, 900_002));
        history.add(read(end + 6, end + 7, 900_001));
        history.add(put(end + 8, end + 9, 900_003));
        history.add(read(end + 10, end + 11, 900_003));
        assertThat(LinearizabilityChecker.isLinearizable(history)).as("seed %d", seed).isFalse();
        assertThat(LinearizabilityChecker.shortestAnomaly(history))
                .filteredOn(one -> !one.isUnknown())
                .as("seed %d", seed)
                .containsExactly(put(end + 4, end + 5, 900_002), read(end + 6, end + 7, 900_001));
    }

    @Test
    void isolatesReadOfUnwrittenValue() {
        assertThat(
                        LinearizabilityChecker.shortestAnomaly(
                                List.of(put(0, 1, 1), read(2, 3, 7), put(4, 5, 2))))
                .containsExactly(read(2, 3, 7));
    }

    private static void accepts(Operation... history) {
        assertThat(LinearizabilityChecker.isLinearizable(List.of(history))).isTrue();
        assertThat(BruteForceChecker.isLinearizable(List.of(history))).isTrue();
    }

    private static void rejects(Operation... history) {
        assertThat(LinearizabilityChecker.isLinearizable(List.of(history))).isFalse();
        assertThat(BruteForceChecker.isLinearizable(List.of(history))).isFalse();
    }
}
