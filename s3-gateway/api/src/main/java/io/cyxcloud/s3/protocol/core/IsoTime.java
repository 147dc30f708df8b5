package io.cyxcloud.s3.protocol.core;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Parses and formats the timestamps in S3's XML: {@code 2009-10-12T17:50:30.000Z}. */
public final class IsoTime {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);

    private IsoTime() {}

    /**
     * Parses an ISO 8601 timestamp with a zone offset.
     *
     * @return Unix time in ms
     * @throws S3Exception InvalidArgument
     */
    public static long parse(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw S3Error.INVALID_ARGUMENT.failure("Not an ISO 8601 date: " + text);
        }
    }

    public static String format(long atMs) {
        return FORMAT.format(Instant.ofEpochMilli(atMs).atOffset(ZoneOffset.UTC));
    }

    /** Formats a time in whole seconds, so that a listing agrees with Last-Modified. */
    public static String formatSeconds(long atMs) {
        return format(atMs - Math.floorMod(atMs, 1000L));
    }
}
