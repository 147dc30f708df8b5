package io.cyxcloud.placement.lifecycle.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.placement.object.core.Given;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExpirationsTest {
    // Last modified on 1970-01-01.
    private static final ObjectVersion OBJECT =
            Given.version(1, 10).withAttributes(old -> old.withTags(Map.of("a", "1", "b", "2")));

    private static long ms(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    private static Lifecycle lifecycle(LifecycleRule... rules) {
        return new Lifecycle(
                List.of(rules), TransitionMinimum.ALL_STORAGE_CLASSES_128K, Lifecycle.DAY_MS);
    }

    private static LifecycleRule rule(
            String id,
            boolean enabled,
            LifecycleFilter filter,
            LifecycleRule.@Nullable Expiration expiration) {
        return new LifecycleRule(
                id, enabled, filter, false, expiration, 0, 0, 0, List.of(), List.of());
    }

    private static boolean expires(LifecycleFilter filter) {
        Lifecycle lifecycle = lifecycle(rule("r", true, filter, new AfterDays(1)));
        return Expirations.isDue(lifecycle, "a/b", OBJECT, Long.MAX_VALUE);
    }

    @Test
    void roundsExpiryUpToNextMidnight() {
        Lifecycle lifecycle = lifecycle();
        assertThat(lifecycle.dueMs(ms("2014-01-15T10:30:00Z"), 3))
                .isEqualTo(ms("2014-01-19T00:00:00Z"));
        assertThat(lifecycle.dueMs(ms("2014-01-15T00:00:00Z"), 1))
                .isEqualTo(ms("2014-01-17T00:00:00Z"));
    }

    @Test
    void filterRequiresAllConditions() {
        assertThat(expires(LifecycleFilter.ofPrefix(null))).isTrue();
        assertThat(expires(LifecycleFilter.ofPrefix("a/"))).isTrue();
        assertThat(expires(LifecycleFilter.ofPrefix("b/"))).isFalse();
        assertThat(expires(new LifecycleFilter("a/", Map.of("a", "1"), null, null))).isTrue();
        assertThat(expires(new LifecycleFilter("a/", Map.of("a", "2"), null, null))).isFalse();
        assertThat(expires(new LifecycleFilter(null, Map.of("c", "1"), null, null))).isFalse();
        assertThat(expires(new LifecycleFilter(null, Map.of(), 9L, 11L))).isTrue();
        assertThat(expires(new LifecycleFilter(null, Map.of(), 10L, null))).isFalse();
        assertThat(expires(new LifecycleFilter(null, Map.of(), null, 10L))).isFalse();
    }

    @Test
    void reportsRuleWithEarliestExpiry() {
        LifecycleFilter all = LifecycleFilter.ofPrefix(null);
        long dateMs = ms("1970-01-03T00:00:00Z");
        Lifecycle lifecycle =
                lifecycle(
                        rule("off", false, all, new AfterDays(1)),
                        rule("markers", true, all, new ExpiredDeleteMarkers(true)),
                        rule("late", true, all, new AfterDays(9)),
                        rule("date", true, all, new OnDate(dateMs)),
                        rule("as late", true, all, new AfterDays(1)));
        assertThat(Expirations.of(lifecycle, "k", OBJECT)).isEqualTo(new Expiry(dateMs, "date"));
        assertThat(Expirations.of(lifecycle(), "k", OBJECT)).isNull();
    }

    @Test
    void scanPrefixesDoNotOverlap() {
        LifecycleRule[] rules =
                List.of("b/c", "b", "a/", "b/", "b").stream()
                        .map(p -> rule(p, true, LifecycleFilter.ofPrefix(p), new AfterDays(1)))
                        .toArray(LifecycleRule[]::new);
        assertThat(LifecyclePrefixes.changed(lifecycle(), lifecycle(rules)))
                .containsExactly("a/", "b");
        assertThat(LifecyclePrefixes.changed(lifecycle(rules), lifecycle(rules[2])))
                .containsExactly("b");
        assertThat(LifecyclePrefixes.ofUploads(lifecycle(rules))).isEmpty();
    }
}
