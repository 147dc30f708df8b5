package io.cyxcloud.events.bucket;

import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import java.time.Instant;
import java.time.ZoneOffset;

/**
 * The retention of new versions whose writer specifies none. Exactly one of {@code days} and {@code
 * years} is nonzero. Years are calendar years in UTC.
 */
public record DefaultRetention(LockMode mode, int days, int years) {
    /** S3's limits. */
    public static final int DAYS_MAX = 36_500;

    public static final int YEARS_MAX = 100;

    public DefaultRetention {
        if (days < 0 || days > DAYS_MAX || years < 0 || years > YEARS_MAX) {
            throw new IllegalArgumentException(
                    "default retention out of range: " + days + " days, " + years + " years");
        }
        if ((days == 0) == (years == 0)) {
            throw new IllegalArgumentException(
                    "a default retention must specify either days or years");
        }
    }

    /** Returns the retention of a version written at the given time, Unix ms. */
    public Retention startingAt(long atMs) {
        return new Retention(
                mode,
                Instant.ofEpochMilli(atMs)
                        .atOffset(ZoneOffset.UTC)
                        .plusDays(days)
                        .plusYears(years)
                        .toInstant()
                        .toEpochMilli());
    }
}
