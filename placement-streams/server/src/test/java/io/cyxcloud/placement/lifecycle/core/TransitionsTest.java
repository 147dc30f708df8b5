package io.cyxcloud.placement.lifecycle.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.Given;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransitionsTest {
    private static final long DAY_MS = Lifecycle.DAY_MS;
    private static final int LARGE = 128 << 10;
    private static final LifecycleFilter ALL = LifecycleFilter.ofPrefix(null);

    @Test
    void daysAreRoundedUpToMidnightAndDatesAreExact() {
        Lifecycle days = lifecycle(rule(ALL, to("GLACIER", 0)));
        assertThat(due(days, "STANDARD", LARGE, DAY_MS - 1)).isEmpty();
        assertThat(due(days, "STANDARD", LARGE, DAY_MS)).containsExactly("GLACIER");
        Lifecycle date = lifecycle(rule(ALL, new LifecycleTransition("GLACIER", 0, 9 * DAY_MS, 0)));
        assertThat(due(date, "STANDARD", LARGE, 9 * DAY_MS - 1)).isEmpty();
        assertThat(due(date, "STANDARD", LARGE, 9 * DAY_MS)).containsExactly("GLACIER");
    }

    @ParameterizedTest
    @CsvSource({
        "STANDARD, STANDARD_IA, true",
        "REDUCED_REDUNDANCY, GLACIER, true",
        "STANDARD_IA, INTELLIGENT_TIERING, true",
        "INTELLIGENT_TIERING, STANDARD_IA, false",
        "INTELLIGENT_TIERING, GLACIER_IR, true",
        "ONEZONE_IA, GLACIER_IR, false",
        "ONEZONE_IA, GLACIER, true",
        "GLACIER, GLACIER, false",
        "DEEP_ARCHIVE, GLACIER, false",
        "STANDARD, LOCAL, true",
        "GLACIER, LOCAL, false"
    })
    void versionsOnlyMoveDownTheWaterfall(String from, String target, boolean moves) {
        assertThat(due(lifecycle(rule(ALL, to(target, 0))), from, LARGE, DAY_MS))
                .hasSize(moves ? 1 : 0);
    }

    @Test
    void theColdestDueClassOfAllRulesIsLast() {
        Lifecycle lifecycle =
                lifecycle(
                        rule(ALL, to("GLACIER", 1)),
                        rule(ALL, to("STANDARD_IA", 2)),
                        rule(ALL, to("DEEP_ARCHIVE", 3)),
                        rule(LifecycleFilter.ofPrefix("other"), to("GLACIER_IR", 0)),
                        new LifecycleRule(
                                "off",
                                false,
                                ALL,
                                false,
                                null,
                                0,
                                0,
                                0,
                                List.of(to("ONEZONE_IA", 0)),
                                List.of()));
        assertThat(due(lifecycle, "STANDARD", LARGE, 3 * DAY_MS))
                .containsExactly("STANDARD_IA", "GLACIER");
    }

    @Test
    void smallObjectsMoveOnlyWithASizeFilterOrTheEarlierDefault() {
        List<LifecycleRule> rules =
                List.of(rule(ALL, to("GLACIER_IR", 0)), rule(ALL, to("GLACIER", 0)));
        assertThat(
                        due(
                                new Lifecycle(
                                        rules, TransitionMinimum.ALL_STORAGE_CLASSES_128K, DAY_MS),
                                "STANDARD",
                                LARGE - 1,
                                DAY_MS))
                .isEmpty();
        assertThat(
                        due(
                                new Lifecycle(
                                        rules, TransitionMinimum.VARIES_BY_STORAGE_CLASS, DAY_MS),
                                "STANDARD",
                                LARGE - 1,
                                DAY_MS))
                .containsExactly("GLACIER");
        for (LifecycleFilter filter :
                List.of(
                        new LifecycleFilter(null, Map.of(), 0L, null),
                        new LifecycleFilter(null, Map.of(), null, 2L))) {
            assertThat(due(lifecycle(rule(filter, to("STANDARD_IA", 0))), "STANDARD", 1, DAY_MS))
                    .containsExactly("STANDARD_IA");
        }
    }

    private static List<String> due(Lifecycle lifecycle, String from, int sizeBytes, long nowMs) {
        var row =
                new ObjectRow(
                        Given.version(1, sizeBytes)
                                .withAttributes(old -> old.withStorageClass(from))
                                .withModifiedMs(5),
                        Given.command(1),
                        null,
                        0,
                        true,
                        0,
                        null,
                        null);
        return Transitions.ofCurrent(lifecycle, BucketRules.NONE, "k", row, nowMs);
    }

    private static LifecycleTransition to(String storageClass, int days) {
        return new LifecycleTransition(storageClass, days, null, 0);
    }

    private static LifecycleRule rule(LifecycleFilter filter, LifecycleTransition action) {
        return new LifecycleRule(
                "r", true, filter, false, null, 0, 0, 0, List.of(action), List.of());
    }

    private static Lifecycle lifecycle(LifecycleRule... rules) {
        return new Lifecycle(List.of(rules), TransitionMinimum.ALL_STORAGE_CLASSES_128K, DAY_MS);
    }
}
