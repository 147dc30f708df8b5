package io.cyxcloud.s3.inventory.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests inventory configurations and their schedule. */
class InventoryScheduleTest {
    private static final BucketId BUCKET = new BucketId(new UUID(0, 1));
    private static final String TEMPLATE =
            """
            <InventoryConfiguration><Destination><S3BucketDestination><AccountId>7</AccountId>\
            <Bucket>arn:aws:s3:::lists</Bucket><Format>CSV</Format><Prefix>p</Prefix>\
            <Encryption><SSE-S3></SSE-S3></Encryption></S3BucketDestination></Destination>\
            <IsEnabled>true</IsEnabled><Filter><Prefix>a&amp;b/</Prefix></Filter><Id>%s</Id>\
            <IncludedObjectVersions>All</IncludedObjectVersions><OptionalFields><Field>Size</Field>\
            <Field>ETag</Field></OptionalFields><Schedule><Frequency>%s</Frequency></Schedule>\
            </InventoryConfiguration>\
            """;

    private static long ms(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    private static InventoryConfiguration parse(String document) {
        return InventoryConfiguration.parse(document.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the ids and snapshot times of the latest reports. */
    private static List<String> latest(BucketInventories inventories, String now) {
        return InventorySchedule.latest(BUCKET, "b", inventories, ms(now)).stream()
                .map(due -> due.configuration().id() + " " + Instant.ofEpochMilli(due.atMs()))
                .toList();
    }

    @Test
    void firstReportIsDueImmediatelyAndLaterOnesAtMidnight() {
        long sinceMs = ms("2026-12-18T10:00:00Z"); // a Friday
        BucketInventories both =
                BucketInventories.NONE
                        .with(parse(TEMPLATE.formatted("d", "Daily")), sinceMs)
                        .with(parse(TEMPLATE.formatted("w", "Weekly")), sinceMs + 1_000);
        for (String now : List.of("2026-12-18T10:00:05Z", "2026-12-18T23:59:59Z")) {
            assertThat(latest(both, now))
                    .containsExactly("d 2026-12-18T10:00:00Z", "w 2026-12-18T10:00:01Z");
        }
        assertThat(latest(both, "2026-12-19T00:00:00Z"))
                .containsExactly("d 2026-12-19T00:00:00Z", "w 2026-12-18T10:00:01Z");
        assertThat(latest(both, "2026-12-22T08:00:00Z"))
                .as("after several days without reports")
                .containsExactly("d 2026-12-22T00:00:00Z", "w 2026-12-20T00:00:00Z");
        assertThat(latest(both.without("d"), "2026-12-23T00:00:00Z"))
                .containsExactly("w 2026-12-20T00:00:00Z");
    }

    @Test
    void skipsDisabledConfiguration() {
        String off = TEMPLATE.formatted("d", "Daily").replace("true", "false");
        assertThat(latest(BucketInventories.NONE.with(parse(off), 0), "2026-12-18T10:00:05Z"))
                .isEmpty();
    }

    @Test
    void configurationRoundTrips() {
        InventoryConfiguration all = parse(TEMPLATE.formatted("d", "Daily"));
        InventoryConfiguration minimal =
                parse(
                        TEMPLATE.formatted("w", "Weekly")
                                .replaceFirst("<AccountId>.*</AccountId>", "")
                                .replaceFirst("<Prefix>p</Prefix><Encryption>.*</Encryption>", "")
                                .replaceFirst("<Filter>.*</Filter>", "")
                                .replaceFirst("<OptionalFields>.*</OptionalFields>", ""));
        assertThat(all.prefix()).isEqualTo("a&b/");
        for (InventoryConfiguration one : List.of(all, minimal)) {
            assertThat(parse(one.document())).isEqualTo(one);
        }
        BucketInventories both = BucketInventories.NONE.with(all, 5).with(minimal, 6);
        assertThat(BucketInventories.decode(requireNonNull(both.encode()))).isEqualTo(both);
        assertThat(both.without("d").without("w").encode()).isNull();
    }

    @Test
    void rejectsUnsupportedOrMalformedConfiguration() {
        String good = TEMPLATE.formatted("d", "Daily");
        assertRejected(good.replace("CSV", "Parquet"), S3Error.NOT_IMPLEMENTED);
        assertRejected(good.replace("ETag", "ObjectAccessControlList"), S3Error.NOT_IMPLEMENTED);
        assertRejected(good.replace("SSE-S3", "SSE-KMS"), S3Error.NOT_IMPLEMENTED);
        assertRejected(good.replace("CSV", "TXT"), S3Error.MALFORMED_XML);
        assertRejected(good.replace("ETag", "Colour"), S3Error.MALFORMED_XML);
        assertRejected(good.replace("Daily", "Hourly"), S3Error.MALFORMED_XML);
        assertRejected(good.replace("<Id>d</Id>", "<Id>a/b</Id>"), S3Error.MALFORMED_XML);
        assertRejected(good.replace("arn:aws:s3:::", ""), S3Error.MALFORMED_XML);
    }

    private static void assertRejected(String document, S3Error error) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> parse(document))
                .satisfies(e -> assertThat(e.error()).isEqualTo(error));
    }
}
