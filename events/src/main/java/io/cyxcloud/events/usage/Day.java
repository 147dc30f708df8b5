package io.cyxcloud.events.usage;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/** A calendar day in UTC, such as {@code 2026-12-21}. */
public record Day(String value) implements Comparable<Day> {
    public static final long LENGTH_MS = 24 * 3_600_000L;

    /** Throws {@link java.time.DateTimeException} if the value is not a valid date. */
    public Day {
        value = LocalDate.parse(value).toString();
    }

    /** Returns the day that contains a timestamp, Unix ms. */
    public static Day of(long atMs) {
        return of(LocalDate.ofInstant(Instant.ofEpochMilli(atMs), ZoneOffset.UTC));
    }

    private static Day of(LocalDate date) {
        return new Day(date.toString());
    }

    /** Returns the start of the day, Unix ms. */
    public long beginMs() {
        return date().toEpochDay() * LENGTH_MS;
    }

    public Day plus(long days) {
        return of(date().plusDays(days));
    }

    private LocalDate date() {
        return LocalDate.parse(value);
    }

    @Override
    public int compareTo(Day other) {
        return date().compareTo(other.date());
    }

    @Override
    public String toString() {
        return value;
    }
}
