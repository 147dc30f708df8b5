package io.cyxcloud.s3.auth.core;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses and formats SigV4 timestamps: {@code yyyyMMdd'T'HHmmss'Z'}. */
public final class AmzDate {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);

    /** A zero stands for any digit. Every request is parsed, and a formatter is much slower. */
    private static final String SHAPE = "00000000T000000Z";

    private AmzDate() {}

    /** Returns the time in Unix ms, or null if the text is malformed. */
    public static @Nullable Long parse(String text) {
        if (text.length() != SHAPE.length()) {
            return null;
        }
        for (int i = 0; i < SHAPE.length(); i++) {
            char c = text.charAt(i);
            if (SHAPE.charAt(i) == '0' ? c < '0' || c > '9' : c != SHAPE.charAt(i)) {
                return null;
            }
        }
        try {
            return LocalDateTime.of(
                                    number(text, 0, 4),
                                    number(text, 4, 6),
                                    number(text, 6, 8),
                                    number(text, 9, 11),
                                    number(text, 11, 13),
                                    number(text, 13, 15))
                            .toEpochSecond(ZoneOffset.UTC)
                    * 1000;
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static int number(String text, int from, int to) {
        return Integer.parseInt(text, from, to, 10);
    }

    public static String format(long atMs) {
        return FORMAT.format(Instant.ofEpochMilli(atMs).atOffset(ZoneOffset.UTC));
    }
}
