package io.cyxcloud.s3.lifecycle.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.query.Expiry;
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
                                0));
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
        "<Filter/>, <Transition><Days>1</Days><StorageClass>GEO</StorageClass></Transition>,"
                + " NotImplemented",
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
