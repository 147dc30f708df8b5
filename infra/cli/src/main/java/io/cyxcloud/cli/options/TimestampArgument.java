package io.cyxcloud.cli.options;

import io.cyxcloud.runtime.error.OperatorException;
import java.time.DateTimeException;
import java.time.Instant;

/** Parses timestamps given on the command line. Pure. */
public final class TimestampArgument {
    private TimestampArgument() {}

    /**
     * Parses an ISO-8601 instant such as {@code 2026-11-23T10:15:30Z}, or a number of Unix ms, and
     * returns Unix ms.
     */
    public static long parseMs(String text) {
        try {
            return text.chars().allMatch(Character::isDigit)
                    ? Long.parseLong(text)
                    : Instant.parse(text).toEpochMilli();
        } catch (DateTimeException | NumberFormatException e) {
            throw new OperatorException(
                    "invalid time '"
                            + text
                            + "': expected 2026-11-23T10:15:30Z or Unix milliseconds",
                    e);
        }
    }
}
