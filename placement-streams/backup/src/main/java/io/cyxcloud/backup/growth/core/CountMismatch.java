package io.cyxcloud.backup.growth.core;

import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Partition counts on the brokers with which no growth can complete.
 *
 * @param targetCount the lowest valid count that all topics can reach; 0 if there is none
 */
public record CountMismatch(int targetCount, String finding) {
    /** Checks the counts of the topics that grow. */
    public static Optional<CountMismatch> find(int initialCount, Collection<Integer> counts) {
        var distinct = new TreeSet<>(counts);
        int target =
                distinct.last() <= initialCount
                        ? initialCount
                        : GrowthPlan.targets(initialCount).stream()
                                .filter(count -> count >= distinct.last())
                                .findFirst()
                                .orElse(0);
        if (distinct.first() == target) {
            return Optional.empty();
        }
        String advice =
                target == 0
                        ? "restore the log from a backup that precedes the change"
                        : "run 'cyxcloud topics grow " + target + "'";
        return Optional.of(
                new CountMismatch(
                        target,
                        "the partition counts in Kafka, %s, are %s, which can block purges; %s"
                                .formatted(
                                        distinct,
                                        distinct.size() > 1 ? "unequal" : "invalid",
                                        advice)));
    }
}
