package io.cyxcloud.events.bucket;

import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.RetentionPeriod;
import org.jspecify.annotations.Nullable;

/**
 * The retention of new versions whose writer specifies none. {@code days} and {@code years} form a
 * {@link RetentionPeriod}. With an event hold, that period is a minimum, and both may be 0.
 *
 * @param eventHold the duration of the event hold on new versions; null for no hold
 */
public record DefaultRetention(
        LockMode mode, int days, int years, @Nullable RetentionPeriod eventHold) {
    public DefaultRetention {
        if (eventHold == null || days != 0 || years != 0) {
            var _ = new RetentionPeriod(days, years);
        }
    }

    /** Returns the fixed period, or null if there is only an event hold. */
    public @Nullable RetentionPeriod period() {
        return days == 0 && years == 0 ? null : new RetentionPeriod(days, years);
    }

    /** Returns the retention of a version written at the given time, Unix ms. */
    public Retention startingAt(long atMs) {
        RetentionPeriod period = period();
        return new Retention(
                mode,
                period == null ? 0 : period.endMs(atMs),
                eventHold == null ? EventHold.NONE : EventHold.ON,
                eventHold);
    }
}
