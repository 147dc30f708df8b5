package io.cyxcloud.jobs.migration.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.s3.lifecycle.core.LifecycleParser;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules are in the forms that MinIO 2025-01 returns. */
class PortableLifecycleTest {
    private static final String DAYS = "<Expiration><Days>3</Days></Expiration>";
    private static final String NONCURRENT =
            "<NoncurrentVersionExpiration>%s</NoncurrentVersionExpiration>";
    private static final String ONE_DAY = "<NoncurrentDays>1</NoncurrentDays>";
    private static final String NEWER = "<NewerNoncurrentVersions>%d</NewerNoncurrentVersions>";
    private static final String TAG = "<Tag><Key>a</Key><Value>b</Value></Tag>";
    private static final String ALL = "<Filter></Filter>";
    private static final String TAGGED = "<Filter>" + TAG + "</Filter>";
    private static final String OTHER =
            "<Rule><ID>other</ID><Status>Enabled</Status><Filter><Prefix>p</Prefix></Filter>%s</Rule>"
                    .formatted(DAYS);

    /** A rule's elements, those that are kept, and a word of the reported loss. */
    static Stream<Arguments> rules() {
        String allVersions = "<ExpiredObjectAllVersions>%s</ExpiredObjectAllVersions></Expiration>";
        String markers = "<DelMarkerExpiration><Days>2</Days></DelMarkerExpiration>";
        return Stream.of(
                Arguments.of(ALL + DAYS, ALL + DAYS, ""),
                Arguments.of(DAYS, ALL + DAYS, ""),
                Arguments.of(
                        "<Prefix>x</Prefix>" + DAYS,
                        "<Filter><Prefix>x</Prefix></Filter>" + DAYS,
                        ""),
                Arguments.of("<Filter><And>" + TAG + "</And></Filter>" + DAYS, TAGGED + DAYS, ""),
                Arguments.of(
                        ALL + DAYS.replace("</Expiration>", allVersions.formatted(false)),
                        ALL + DAYS,
                        ""),
                Arguments.of(
                        ALL + DAYS.replace("</Expiration>", allVersions.formatted(true)),
                        ALL + DAYS,
                        "ExpiredObjectAllVersions"),
                Arguments.of(ALL + markers + DAYS, ALL + DAYS, "DelMarkerExpiration"),
                Arguments.of(ALL + markers, "", "DelMarkerExpiration"),
                Arguments.of(
                        ALL + NONCURRENT.formatted(NEWER.formatted(3)),
                        ALL + NONCURRENT.formatted(ONE_DAY + NEWER.formatted(3)),
                        "NoncurrentDays"),
                Arguments.of(ALL + NONCURRENT.formatted(ONE_DAY + NEWER.formatted(500)), "", "500"),
                Arguments.of(
                        TAGGED
                                + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
                                + NONCURRENT.formatted(ONE_DAY),
                        TAGGED + NONCURRENT.formatted(ONE_DAY),
                        "ExpiredObjectDeleteMarker"),
                Arguments.of(
                        ALL
                                + "<Transition><Days>1</Days><StorageClass>WARM</StorageClass></Transition>"
                                + DAYS,
                        ALL + DAYS,
                        "WARM"),
                // Each of these may protect objects.
                Arguments.of(
                        ALL + NONCURRENT.formatted(ONE_DAY + "<Keep>false</Keep>"), "", "Keep"),
                Arguments.of(ALL + "<Except>x</Except>" + DAYS, "", "Except"),
                Arguments.of("<Filter><Not>" + TAG + "</Not></Filter>" + DAYS, "", "filter"));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void keepsWhatDeletesNoMoreAndReportsTheRest(String elements, String kept, String loss) {
        String text = document(elements);
        var portable = PortableLifecycle.of(XmlElement.parse(text.getBytes(UTF_8), null), text);

        assertThat(parse(requireNonNull(portable.document()))).isEqualTo(parse(document(kept)));
        assertThat(portable.losses())
                .hasSize(loss.isEmpty() ? 0 : 1)
                .allSatisfy(one -> assertThat(one).startsWith("rule r: ").contains(loss));
    }

    private static String document(String elements) {
        String rule = "<Rule><ID>r</ID><Status>Enabled</Status>" + elements + "</Rule>";
        return "<LifecycleConfiguration>%s%s</LifecycleConfiguration>"
                .formatted(elements.isEmpty() ? "" : rule, OTHER);
    }

    private static Lifecycle parse(String document) {
        return new LifecycleParser(UUID::randomUUID).parse(document.getBytes(UTF_8), null, 1_000);
    }
}
