package io.cyxcloud.s3.logging.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.logging.core.LoggingTarget.KeyFormat;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BucketLogTest {
    private static final String ENABLED =
            "<LoggingEnabled><TargetBucket>logs</TargetBucket><TargetPrefix>a/</TargetPrefix>"
                    + "%s</LoggingEnabled>";
    private static final String DATED =
            "<TargetObjectKeyFormat><PartitionedPrefix><PartitionDateSource>%s"
                    + "</PartitionDateSource></PartitionedPrefix></TargetObjectKeyFormat>";
    private static final String GRANT =
            "<TargetGrants><Grant><Grantee><ID>%s</ID></Grantee><Permission>%s</Permission>"
                    + "</Grant></TargetGrants>";
    private static final String OTHER = "a".repeat(64);
    private static final long DAY_MS = 86_400_000;

    private static final AccessRecord REQUEST =
            new AccessRecord(
                    "4BED",
                    1_000,
                    2_500,
                    "GET",
                    "get_object",
                    "b",
                    "a b",
                    "/b/a%20b\n\"",
                    200,
                    "",
                    false,
                    0,
                    7,
                    "me",
                    "AK",
                    "10.0.0.1",
                    false,
                    "curl",
                    4,
                    "",
                    "");

    private static @Nullable LoggingTarget parse(String enabled) {
        String document = "<BucketLoggingStatus>" + enabled + "</BucketLoggingStatus>";
        return LoggingTarget.parse(document.getBytes(StandardCharsets.UTF_8), "owner");
    }

    private static void assertRejected(String enabled, String code) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> parse(enabled))
                .satisfies(e -> assertThat(e.error().code()).isEqualTo(code));
    }

    private static byte[] document(LoggingTarget target) {
        return LoggingTarget.document(target, id -> new Owner(id, "name"))
                .getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void parsesTargetGrants() {
        LoggingTarget target = parse(ENABLED.formatted(GRANT.formatted(OTHER, "READ")));
        assertThat(target)
                .isNotNull()
                .extracting(LoggingTarget::grants)
                .isEqualTo(List.of(new Grant(OTHER, Permission.READ)));
        assertThat(LoggingTarget.parse(document(target), "owner")).isEqualTo(target);
    }

    @Test
    void targetRoundTrips() {
        Map<String, KeyFormat> formats =
                Map.of(
                        "",
                        KeyFormat.SIMPLE,
                        GRANT.formatted("owner", "READ"),
                        KeyFormat.SIMPLE,
                        DATED.formatted("DeliveryTime"),
                        KeyFormat.BY_DELIVERY,
                        DATED.formatted("EventTime"),
                        KeyFormat.BY_EVENT);
        formats.forEach((more, format) -> {
            LoggingTarget target = new LoggingTarget("logs", "a/", format, List.of());
            assertThat(parse(ENABLED.formatted(more))).isEqualTo(target);
            assertThat(LoggingTarget.parse(document(target), "")).isEqualTo(target);
        });
        assertThat(parse("")).isNull();
    }

    @Test
    void rejectsInvalidTargets() {
        assertRejected("<LoggingEnabled/>", "MalformedXML");
        assertRejected(ENABLED.formatted(DATED.formatted("Sunday")), "MalformedXML");
        assertRejected(ENABLED.formatted(GRANT.formatted("another", "READ")), "InvalidArgument");
        assertRejected(ENABLED.formatted(GRANT.formatted(OTHER, "READ_ACP")), "MalformedXML");
    }

    @Test
    void keysContainTimestamp() {
        assertThat(log(KeyFormat.SIMPLE).key("r", null, DAY_MS, "U"))
                .isEqualTo("a/1970-01-02-00-00-00-U");
        assertThat(log(KeyFormat.BY_DELIVERY).key("r", null, DAY_MS, "U"))
                .isEqualTo("a/owner/r/b/1970/01/02/1970-01-02-00-00-00-U");
        BucketLog byDay = log(KeyFormat.BY_EVENT);
        assertThat(byDay.key("r", byDay.day(REQUEST), 2 * DAY_MS + 1, "U"))
                .isEqualTo("a/owner/r/b/1970/01/01/1970-01-01-00-00-00-U");
    }

    private static BucketLog log(KeyFormat format) {
        return new BucketLog("b", "owner", new LoggingTarget("logs", "a/", format, List.of()));
    }

    @Test
    void formatsRequestAsS3LogLine() {
        assertThat(log(KeyFormat.SIMPLE).line(REQUEST))
                .isEqualTo(
                        "owner b [01/Jan/1970:00:00:01 +0000] 10.0.0.1 me 4BED REST.GET.OBJECT"
                                + " a%20b \"GET /b/a%20b?? HTTP/1.1\" 200 - 7 - 2 - - \"curl\" - -"
                                + " SigV4 - AuthHeader - - - -\n")
                .satisfies(line -> assertThat(line.split(" ")).hasSizeGreaterThanOrEqualTo(26));
    }
}
