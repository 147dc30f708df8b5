package io.cyxcloud.s3.lifecycle.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LifecycleParserTest {
    private static final LifecycleParser PARSER = new LifecycleParser(() -> new UUID(1, 2));

    private static Lifecycle parse(String rules) {
        return parse(rules, null);
    }

    private static Lifecycle parse(String rules, @Nullable String minimum) {
        String document = "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>";
        return PARSER.parse(document.getBytes(StandardCharsets.UTF_8), minimum, Lifecycle.DAY_MS);
    }

    private static String rule(String filter, String actions) {
        return "<Rule><ID>r</ID><Status>Enabled</Status>%s%s</Rule>".formatted(filter, actions);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Prefix>a/</Prefix><Status>Enabled</Status><Expiration><Days>3</Days></Expiration>",
                "<Filter></Filter><Status>Disabled</Status><Expiration>"
                        + "<Date>2030-01-01T00:00:00.000Z</Date></Expiration>",
                "<Filter><Prefix></Prefix></Filter><Status>Enabled</Status><Expiration>"
                        + "<ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>",
                "<Filter><Tag><Key>k</Key><Value>v</Value></Tag></Filter><Status>Enabled</Status>"
                        + "<NoncurrentVersionExpiration><NoncurrentDays>2</NoncurrentDays>"
                        + "<NewerNoncurrentVersions>5</NewerNoncurrentVersions>"
                        + "</NoncurrentVersionExpiration>",
                "<Filter><And><Prefix>a</Prefix><Tag><Key>k</Key><Value>v</Value></Tag>"
                        + "<ObjectSizeGreaterThan>0</ObjectSizeGreaterThan>"
                        + "<ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter>"
                        + "<Status>Enabled</Status><Expiration><Days>1</Days></Expiration>",
                "<Filter></Filter><Status>Enabled</Status><Transition><Days>90</Days>"
                        + "<StorageClass>GLACIER</StorageClass></Transition><Transition><Days>0</Days>"
                        + "<StorageClass>STANDARD_IA</StorageClass></Transition>"
                        + "<NoncurrentVersionTransition><NoncurrentDays>0</NoncurrentDays>"
                        + "<NewerNoncurrentVersions>2</NewerNoncurrentVersions>"
                        + "<StorageClass>LOCAL</StorageClass></NoncurrentVersionTransition>",
                "<Prefix></Prefix><Status>Enabled</Status><Transition>"
                        + "<Date>2030-01-01T00:00:00.000Z</Date><StorageClass>GLACIER</StorageClass>"
                        + "</Transition><Expiration><Date>2030-01-02T00:00:00.000Z</Date></Expiration>",
                "<Filter><Prefix>a</Prefix></Filter><Status>Enabled</Status>"
                        + "<AbortIncompleteMultipartUpload><DaysAfterInitiation>7"
                        + "</DaysAfterInitiation></AbortIncompleteMultipartUpload>"
            })
    void ruleRoundTrips(String inside) {
        String rule = "<Rule><ID>one two</ID>" + inside + "</Rule>";
        Lifecycle lifecycle = parse(rule);
        String document = LifecycleFormatter.document(lifecycle);
        assertThat(document).contains(rule);
        assertThat(PARSER.parse(document.getBytes(StandardCharsets.UTF_8), null, 86_400_000))
                .isEqualTo(lifecycle);
    }

    @Test
    void generatesMissingRuleId() {
        assertThat(
                        parse(
                                        "<Rule><Filter/><Status>Enabled</Status>"
                                                + "<Expiration><Days>3</Days></Expiration></Rule>")
                                .rules())
                .containsExactly(
                        new LifecycleRule(
                                "MDAwMDAwMDAtMDAwMC0wMDAxLTAwMDAtMDAwMDAwMDAwMDAy",
                                true,
                                LifecycleFilter.ofPrefix(null),
                                false,
                                new AfterDays(3),
                                0,
                                0,
                                0,
                                List.of(),
                                List.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', MalformedXML",
        "<Filter/><Prefix/>, <Expiration><Days>1</Days></Expiration>, MalformedXML",
        "<Filter/>, '', InvalidRequest",
        "<Filter/>, <Expiration/>, MalformedXML",
        "<Filter/>, <Expiration><Days>x</Days></Expiration>, MalformedXML",
        "<Filter/>, <Expiration><Days>0</Days></Expiration>, InvalidArgument",
        "<Filter/>, <Expiration><Days>1</Days><Date>2030-01-01</Date></Expiration>, MalformedXML",
        "<Filter/>, <Expiration><Date>2030-01-01T01:00:00Z</Date></Expiration>, InvalidArgument",
        "<Filter/>, <Expiration><Date>soon</Date></Expiration>, MalformedXML",
        "<Filter/>, <Expiration><Days>1</Days></Expiration><Expire/>, MalformedXML",
        "<Filter/>, <NoncurrentVersionExpiration/>, MalformedXML",
        "<Filter/>, <AbortIncompleteMultipartUpload/>, MalformedXML",
        "<Filter><Prefix>a</Prefix><ObjectSizeLessThan>1</ObjectSizeLessThan></Filter>,"
                + " <Expiration><Days>1</Days></Expiration>, MalformedXML",
        "<Filter><And><Prefix>a</Prefix></And></Filter>, <Expiration><Days>1</Days></Expiration>,"
                + " MalformedXML",
        "<Filter><Suffix>a</Suffix></Filter>, <Expiration><Days>1</Days></Expiration>,"
                + " MalformedXML",
        "<Filter><ObjectSizeLessThan>0</ObjectSizeLessThan></Filter>,"
                + " <Expiration><Days>1</Days></Expiration>, InvalidRequest",
        "<Filter/>, <Transition><StorageClass>GLACIER</StorageClass></Transition>, MalformedXML",
        "<Filter/>, <Transition><Days>1</Days></Transition>, MalformedXML",
        "<Filter/>, <Transition><Date>2030-01-01T01:00:00Z</Date><StorageClass>GEO</StorageClass>"
                + "</Transition>, InvalidArgument"
    })
    void rejectsInvalidRules(String filter, String actions, String error) {
        assertRejected(rule(filter, actions), error);
    }

    @Test
    void rejectsTagAndSizeFiltersForUploadsAndDeleteMarkers() {
        String tag = "<Filter><Tag><Key>k</Key><Value>v</Value></Tag></Filter>";
        String size = "<Filter><ObjectSizeLessThan>5</ObjectSizeLessThan></Filter>";
        String abort =
                "<AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation>"
                        + "</AbortIncompleteMultipartUpload>";
        String markers =
                "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker>"
                        + "</Expiration>";
        for (String filter : List.of(tag, size)) {
            assertRejected(rule(filter, abort), "InvalidRequest");
            assertRejected(rule(filter, markers), "InvalidRequest");
        }
    }

    /** Each action is CLASS:DAYS, where the class END stands for the expiration. */
    @ParameterizedTest
    @CsvSource({
        "STANDARD:1, MalformedXML",
        "REDUCED_REDUNDANCY:1, MalformedXML",
        "GLACIER:-1, InvalidArgument",
        "GLACIER:1 GLACIER:200, InvalidRequest",
        "GLACIER:30 STANDARD_IA:200, InvalidArgument",
        "INTELLIGENT_TIERING:5 GLACIER:5, InvalidArgument",
        "STANDARD_IA:30 GLACIER:59, InvalidArgument",
        "GLACIER:0 DEEP_ARCHIVE:89, InvalidArgument",
        "ONEZONE_IA:0 GLACIER_IR:100, InvalidArgument",
        "STANDARD_IA:0 GLACIER:30 END:30, InvalidArgument"
    })
    void rejectsInvalidTransitionSchedules(String schedule, String error) {
        StringBuilder actions = new StringBuilder();
        for (String action : schedule.split(" ", -1)) {
            String[] words = action.split(":", -1);
            String days = "<Days>" + words[1] + "</Days>";
            actions.append(
                    words[0].equals("END")
                            ? "<Expiration>" + days + "</Expiration>"
                            : "<Transition>"
                                    + days
                                    + "<StorageClass>"
                                    + words[0]
                                    + "</StorageClass></Transition>");
        }
        assertRejected(rule("<Filter/>", actions.toString()), error);
        String noncurrent =
                actions.toString()
                        .replace("Days", "NoncurrentDays")
                        .replaceAll("Transition|Expiration", "NoncurrentVersion$0");
        assertRejected(rule("<Filter/>", noncurrent), error);
    }

    @Test
    void rejectsDatesMixedWithDays() {
        String date =
                "<Transition><Date>2030-01-01</Date><StorageClass>GLACIER</StorageClass></Transition>";
        String days = "<Transition><Days>1</Days><StorageClass>LOCAL</StorageClass></Transition>";
        assertRejected(rule("<Filter/>", date + days), "InvalidRequest");
        assertRejected(
                rule("<Filter/>", date + "<Expiration><Days>1</Days></Expiration>"),
                "InvalidRequest");
        assertRejected(
                rule("<Filter/>", date + "<Expiration><Date>2030-01-01</Date></Expiration>"),
                "InvalidArgument");
    }

    @Test
    void requiresUniformFormatAndUniqueIds() {
        String days = "<Expiration><Days>1</Days></Expiration>";
        String legacy = rule("<Prefix>a</Prefix>", days);
        String newer = rule("<Filter/>", days).replace(">r<", ">s<");
        assertRejected(legacy + newer, "InvalidRequest");
        assertRejected(newer + legacy, "InvalidRequest");
        assertRejected(legacy + legacy, "InvalidArgument");
        // overlapping prefixes
        assertRejected(legacy + legacy.replace(">r<", ">s<"), "InvalidRequest");
        assertRejected(legacy.replace(">r<", ">" + "r".repeat(256) + "<"), "InvalidArgument");
        assertRejected(legacy.replace("Enabled", "enabled"), "MalformedXML");
        assertRejected("", "MalformedXML");
    }

    @Test
    void parsesTransitionMinimumHeader() {
        String rule = rule("<Filter/>", "<Expiration><Days>1</Days></Expiration>");
        assertThat(parse(rule).transitionMinimum())
                .isEqualTo(TransitionMinimum.ALL_STORAGE_CLASSES_128K);
        assertThat(parse(rule, "varies_by_storage_class").transitionMinimum())
                .isEqualTo(TransitionMinimum.VARIES_BY_STORAGE_CLASS);
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> parse(rule, "value"))
                .matches(e -> e.error().code().equals("InvalidRequest"));
    }

    @Test
    void headersCarryExpiryDateAndRuleId() {
        Expiry expiry = new Expiry(Instant.parse("2012-12-21T00:00:00Z").toEpochMilli(), "a b");
        assertThat(LifecycleFormatter.headers(expiry))
                .isEqualTo(
                        Map.of(
                                "x-amz-expiration",
                                "expiry-date=\"Fri, 21 Dec 2012 00:00:00 GMT\", rule-id=\"a b\""));
        assertThat(LifecycleFormatter.abortHeaders(expiry))
                .containsEntry("x-amz-abort-date", "Fri, 21 Dec 2012 00:00:00 GMT")
                .containsEntry("x-amz-abort-rule-id", "a b");
        assertThat(LifecycleFormatter.headers(null)).isEmpty();
    }

    private static void assertRejected(String rules, String error) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> parse(rules))
                .satisfies(e -> assertThat(e.error().code()).as(rules).isEqualTo(error));
    }
}
