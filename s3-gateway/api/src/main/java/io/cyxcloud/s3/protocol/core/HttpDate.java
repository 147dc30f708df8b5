package io.cyxcloud.s3.protocol.core;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** HTTP dates (RFC 9110, 5.6.7). Writes IMF-fixdate and also parses the two obsolete formats. */
public final class HttpDate {
    private static final DateTimeFormatter IMF =
            DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter RFC850 =
            new DateTimeFormatterBuilder()
                    .appendPattern("EEEE, dd-MMM-")
                    .appendValueReduced(ChronoField.YEAR, 2, 2, 1970)
                    .appendPattern(" HH:mm:ss 'GMT'")
                    .toFormatter(Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter ASCTIME =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);
    private static final List<DateTimeFormatter> READ =
            List.of(IMF, DateTimeFormatter.RFC_1123_DATE_TIME, RFC850, ASCTIME);

    private static final String DAYS = "MonTueWedThuFriSatSun";
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int IMF_CHARS = 29;

    private HttpDate() {}

    public static String format(long atMs) {
        OffsetDateTime time = Instant.ofEpochMilli(atMs).atOffset(ZoneOffset.UTC);
        if (time.getYear() < 1000 || time.getYear() > 9999) {
            return IMF.format(time);
        }
        // Most responses have two dates, and the formatter's lookup of names is slow.
        int day = 3 * (time.getDayOfWeek().getValue() - 1);
        int month = 3 * (time.getMonthValue() - 1);
        StringBuilder out = new StringBuilder(IMF_CHARS).append(DAYS, day, day + 3).append(", ");
        twoDigits(time.getDayOfMonth(), out).append(' ').append(MONTHS, month, month + 3);
        out.append(' ').append(time.getYear()).append(' ');
        twoDigits(time.getHour(), out).append(':');
        twoDigits(time.getMinute(), out).append(':');
        return twoDigits(time.getSecond(), out).append(" GMT").toString();
    }

    private static StringBuilder twoDigits(int value, StringBuilder out) {
        return out.append((char) ('0' + value / 10)).append((char) ('0' + value % 10));
    }

    /** Returns the time in Unix ms, or null if the text is not an HTTP date. */
    public static @Nullable Long parse(String text) {
        String gmt = text.strip().replace(" UTC", " GMT"); // Go's RFC 1123 layout writes UTC
        for (DateTimeFormatter format : READ) {
            try {
                return ZonedDateTime.parse(gmt, format).toInstant().toEpochMilli();
            } catch (DateTimeException | ArithmeticException e) {
                // try the next format
            }
        }
        return null;
    }
}
