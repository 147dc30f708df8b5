package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.testkit.Seeds;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the date code of the request path with the JDK's formatters. */
class DateFormatsTest {
    private static final long YEAR_9000_SECONDS = 221_845_392_000L;

    @Test
    void datesMatchTheFormatters() {
        DateTimeFormatter imf =
                DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.ENGLISH)
                        .withZone(ZoneOffset.UTC);
        Random random = new Random(Seeds.next());
        for (int i = 0; i < 2_000; i++) {
            long ms = 1000 * random.nextLong(YEAR_9000_SECONDS);
            assertThat(HttpDate.format(ms)).isEqualTo(imf.format(Instant.ofEpochMilli(ms)));
            assertThat(AmzDate.parse(AmzDate.format(ms))).isEqualTo(ms);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "20260229T000000Z",
                "20261301T000000Z",
                "20260101T240000Z",
                "20260101T000060Z",
                "20260101t000000Z",
                "2026010 T000000Z",
                "+0260101T000000Z",
                "20260101T000000"
            })
    void rejectsMalformedSignatureDates(String text) {
        assertThat(AmzDate.parse(text)).isNull();
    }
}
