package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * An object lock retention. Under an event hold, its end moves with the clock: use {@link
 * #untilMsAt} and {@link #isActiveAt} rather than {@link #untilMs}.
 *
 * @param untilMs time before which the version cannot be deleted, Unix ms. Under an event hold it
 *     is a lower bound, and may be 0. It is also 0 in a request that only releases a hold
 * @param holdDuration how long the retention lasts after the event hold is released; null unless
 *     the hold is on
 */
public record Retention(
        LockMode mode, long untilMs, EventHold eventHold, @Nullable RetentionPeriod holdDuration) {
    public Retention {
        if ((eventHold == EventHold.ON) != (holdDuration != null)) {
            throw new IllegalArgumentException("an event hold is on exactly if it has a duration");
        }
    }

    /** Returns a retention with a fixed end. */
    public static Retention withoutEventHold(LockMode mode, long untilMs) {
        return new Retention(mode, untilMs, EventHold.NONE, null);
    }

    /** Returns the retain-until date as seen at the given time. Both are in Unix ms. */
    public long untilMsAt(long nowMs) {
        return holdDuration == null ? untilMs : Math.max(untilMs, holdDuration.endMs(nowMs));
    }

    /** Returns whether the retention protects the version at the given time, Unix ms. */
    public boolean isActiveAt(long nowMs) {
        return eventHold == EventHold.ON || nowMs < untilMs;
    }

    /** Returns a copy whose retain-until date is no earlier than the given time, Unix ms. */
    public Retention extendedTo(long atLeastMs) {
        return new Retention(mode, Math.max(untilMs, atLeastMs), eventHold, holdDuration);
    }
}
