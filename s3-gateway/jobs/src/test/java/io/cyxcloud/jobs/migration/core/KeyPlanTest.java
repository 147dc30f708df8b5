package io.cyxcloud.jobs.migration.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A version is written as its ETag and its second, such as {@code a1}. The ETag x is a delete
 * marker.
 */
class KeyPlanTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # source | target   | overwrites | missing  | blocked | extra
                    a1 x2 b3 |          | false      | a1 x2 b3 |         |
                    a1 x2 b3 | a1 x2    | false      | b3       |         |
                    x1 x1 x1 | x1       | false      | x1 x1    |         |
                    a5 b1    | a5       | false      | b1       |         |
                    b2 c3    | a1 b2    | false      | c3       |         | a1
                    a1 c3    | a1 b2    | false      | c3       |         | b2
                    a1 b2    | a1 x9    | false      |          | b2      | x9
                    a1 b2 c3 | a1 c3    | false      |          | b2      |
                    b2       | a1       | true       | b2       |         |
                    a1       | b2       | true       |          | a1      | b2
                             | a1       | true       |          |         | a1
                    """)
    void alignsVersions(
            @Nullable String source,
            @Nullable String target,
            boolean overwrites,
            @Nullable String missing,
            @Nullable String blocked,
            @Nullable String extra) {
        KeyPlan plan = KeyPlan.of(versions(source), versions(target), overwrites);
        assertThat(List.of(plan.missing(), plan.blocked(), plan.extra()))
                .isEqualTo(List.of(versions(missing), versions(blocked), versions(extra)));
    }

    @ParameterizedTest
    @CsvSource({"b1 a5, a5 b1", "b1 x1 a1, a1 x1 b1", "c5 a1 x6 x3, a1 x3 c5 x6"})
    void ordersAListingByPositionRatherThanTime(String listed, String oldestFirst) {
        assertThat(ListingPage.oldestFirst(versions(listed))).isEqualTo(versions(oldestFirst));
    }

    private static List<ListedKeyVersion> versions(@Nullable String text) {
        return text == null
                ? List.of()
                : Stream.of(text.split(" ", -1))
                        .map(one ->
                                new ListedKeyVersion(
                                        "k",
                                        "null",
                                        one.startsWith("x"),
                                        false,
                                        one.substring(0, 1),
                                        0,
                                        1_000 * Long.parseLong(one.substring(1))))
                        .toList();
    }
}
