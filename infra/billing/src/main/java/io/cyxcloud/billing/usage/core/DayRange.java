package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.usage.Day;

/**
 * A range of consecutive days.
 *
 * @param endMs the end of the range in Unix ms, which may be before the last day's midnight
 */
public record DayRange(Day first, long endMs) {
    public DayRange {
        if (endMs <= first.beginMs()) {
            throw new IllegalArgumentException(first + " does not begin before " + endMs);
        }
    }

    /** Returns the full days from {@code first} to {@code last}, inclusive. */
    public static DayRange of(Day first, Day last) {
        return new DayRange(first, last.plus(1).beginMs());
    }

    int count() {
        return Math.toIntExact(Math.ceilDiv(endMs - first.beginMs(), Day.LENGTH_MS));
    }

    /**
     * Returns the 0-based index of the day that contains a timestamp, or -1 before the first day.
     */
    int index(long atMs) {
        long index = Math.floorDiv(atMs - first.beginMs(), Day.LENGTH_MS);
        return Math.clamp(index, -1, Integer.MAX_VALUE);
    }

    Day day(int index) {
        return first.plus(index);
    }

    long beginMs(int index) {
        return first.beginMs() + index * Day.LENGTH_MS;
    }

    long endMs(int index) {
        return Math.min(endMs, beginMs(index + 1));
    }
}
