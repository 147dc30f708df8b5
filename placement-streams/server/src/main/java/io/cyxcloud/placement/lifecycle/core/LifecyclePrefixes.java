package io.cyxcloud.placement.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The key prefixes that a lifecycle scan must visit. Each list is sorted, and no prefix in a list
 * starts with another.
 */
public final class LifecyclePrefixes {
    private LifecyclePrefixes() {}

    /** Returns the prefixes under which multipart uploads may be aborted. */
    public static List<String> ofUploads(Lifecycle lifecycle) {
        return disjoint(lifecycle.rules().stream().filter(rule -> rule.abortDays() > 0));
    }

    /** Returns the prefixes under which a change of the rules may change a version's due time. */
    public static List<String> changed(Lifecycle before, Lifecycle after) {
        Set<LifecycleRule> kept = new HashSet<>();
        if (before.dayMs() == after.dayMs()
                && before.transitionMinimum() == after.transitionMinimum()) {
            kept.addAll(before.rules());
            kept.retainAll(new HashSet<>(after.rules()));
        }
        return disjoint(
                Stream.concat(before.rules().stream(), after.rules().stream())
                        .filter(rule -> !kept.contains(rule))
                        .filter(rule ->
                                rule.expiration() != null
                                        || !rule.transitions().isEmpty()
                                        || actsOnNoncurrent(rule)));
    }

    /** Returns whether a rule may expire or move the noncurrent versions of a key. */
    static boolean coversNoncurrent(Lifecycle lifecycle, String key) {
        return lifecycle.rules().stream()
                .anyMatch(rule ->
                        rule.enabled() && actsOnNoncurrent(rule) && key.startsWith(prefix(rule)));
    }

    private static boolean actsOnNoncurrent(LifecycleRule rule) {
        return rule.noncurrentDays() > 0 || !rule.noncurrentTransitions().isEmpty();
    }

    private static String prefix(LifecycleRule rule) {
        return Objects.requireNonNullElse(rule.filter().prefix(), "");
    }

    private static List<String> disjoint(Stream<LifecycleRule> rules) {
        List<String> disjoint = new ArrayList<>();
        // Sorting puts each prefix directly after the shorter prefix that covers it.
        rules.filter(LifecycleRule::enabled)
                .map(LifecyclePrefixes::prefix)
                .sorted()
                .forEach(prefix -> {
                    if (disjoint.isEmpty() || !prefix.startsWith(disjoint.getLast())) {
                        disjoint.add(prefix);
                    }
                });
        return disjoint;
    }
}
