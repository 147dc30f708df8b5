package io.cyxcloud.placement.core.lifecycle;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.LoneMarkers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The key prefixes that a lifecycle scan must visit. Each list is sorted, and no prefix in a list starts with another.
 * @param current prefixes under which current versions may expire
 * @param older prefixes under which noncurrent versions and delete markers may expire
 * @param uploads prefixes under which multipart uploads may be aborted
 */
public record Reach(List<String> current, List<String> older, List<String> uploads) {
    public Reach {
        current = List.copyOf(current);
        older = List.copyOf(older);
        uploads = List.copyOf(uploads);
    }

    public static Reach of(Lifecycle lifecycle) {
        return new Reach(
                prefixes(
                        lifecycle,
                        rule ->
                                rule.expiration() != null
                                        && !(rule.expiration() instanceof LoneMarkers)),
                prefixes(lifecycle, rule -> rule.expiration() != null || rule.noncurrentDays() > 0),
                prefixes(lifecycle, rule -> rule.abortDays() > 0));
    }

    private static List<String> prefixes(Lifecycle lifecycle, Predicate<LifecycleRule> looks) {
        List<String> apart = new ArrayList<>();
        lifecycle.rules().stream()
                .filter(rule -> rule.enabled() && looks.test(rule))
                .map(rule -> rule.filter().prefix() == null ? "" : rule.filter().prefix())
                .sorted() // Sorting puts each prefix directly after the shorter prefix that covers it.
                .forEach(prefix -> {
                    if (apart.isEmpty() || !prefix.startsWith(apart.getLast())) {
                        apart.add(prefix);
                    }
                });
        return apart;
    }
}
