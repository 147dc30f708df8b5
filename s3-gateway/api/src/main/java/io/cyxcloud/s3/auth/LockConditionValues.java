package io.cyxcloud.s3.auth;

import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.protocol.core.IsoTime;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives condition key values from the retention that a request sets. */
final class LockConditionValues {
    static final Set<ConditionKey> KEYS =
            Set.of(
                    ConditionKey.LOCK_MODE,
                    ConditionKey.LOCK_RETAIN_UNTIL,
                    ConditionKey.LOCK_REMAINING_DAYS,
                    ConditionKey.LOCK_EVENT_HOLD,
                    ConditionKey.LOCK_EVENT_HOLD_DAYS);

    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private LockConditionValues() {}

    /**
     * Returns the values. The date includes an event hold's duration, so that a hold cannot exceed
     * a limit on the date. Remaining days are rounded up: a date N days ahead when the client
     * computed it counts as N.
     *
     * @param nowMs the request time in Unix ms
     */
    static Map<ConditionKey, String> of(@Nullable Retention retention, long nowMs) {
        Map<ConditionKey, String> values = new EnumMap<>(ConditionKey.class);
        if (retention == null) {
            return values;
        }
        values.put(ConditionKey.LOCK_MODE, retention.mode().name());
        long untilMs = retention.untilMsAt(nowMs);
        if (untilMs != 0) {
            values.put(ConditionKey.LOCK_RETAIN_UNTIL, IsoTime.format(untilMs));
            values.put(
                    ConditionKey.LOCK_REMAINING_DAYS,
                    Long.toString(Math.ceilDiv(untilMs - nowMs, DAY_MS)));
        }
        if (retention.eventHold() != EventHold.NONE) {
            values.put(ConditionKey.LOCK_EVENT_HOLD, retention.eventHold().name());
        }
        if (retention.holdDuration() != null) {
            values.put(
                    ConditionKey.LOCK_EVENT_HOLD_DAYS,
                    Integer.toString(retention.holdDuration().nominalDays()));
        }
        return values;
    }
}
