package io.cyxcloud.s3.lock.core;

import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.RetentionPeriod;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import org.jspecify.annotations.Nullable;

/**
 * The unvalidated retention settings of a request, from its headers or its document.
 *
 * @param malformed the error for a missing or invalid value
 */
record RetentionFields(
        @Nullable String mode,
        @Nullable String until,
        @Nullable String eventHold,
        @Nullable RetentionPeriod holdDuration,
        S3Error malformed) {
    /** Returns the retention, or null if no field is set. The date is 0 if none is given. */
    @Nullable Retention parse(long nowMs) {
        if (mode == null && until == null && eventHold == null && holdDuration == null) {
            return null;
        }
        EventHold status = status();
        if ((status == EventHold.ON) != (holdDuration != null)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "An event hold duration must be supplied if and only if the event hold is ON.");
        }
        if (mode == null && status != EventHold.NONE) {
            throw S3Error.INVALID_REQUEST.failure("An event hold requires an Object Lock mode.");
        }
        if (mode == null || (until == null && status == EventHold.NONE)) {
            throw naming(
                    mode == null ? LockParser.MODE_HEADER : LockParser.UNTIL_HEADER,
                    "",
                    malformed.failure(
                            "The Object Lock mode and retain until date must both be supplied."));
        }
        long untilMs = until == null ? 0 : futureMs(until.strip(), nowMs);
        return new Retention(mode(mode.strip(), malformed), untilMs, status, holdDuration);
    }

    private static long futureMs(String until, long nowMs) {
        try {
            long untilMs = IsoTime.parse(until);
            if (untilMs <= nowMs) {
                throw S3Error.INVALID_ARGUMENT.failure(
                        "The retain until date must be in the future!");
            }
            return untilMs;
        } catch (S3Exception e) {
            throw naming("RetainUntilDate", until, e);
        }
    }

    /** Only InvalidArgument names an argument. A document fails with another error. */
    private static S3Exception naming(String name, String value, S3Exception failure) {
        return failure.error() == S3Error.INVALID_ARGUMENT
                ? failure.withArgument(name, value)
                : failure;
    }

    private EventHold status() {
        if (eventHold == null) {
            return EventHold.NONE;
        }
        return switch (eventHold.strip()) {
            case "ON" -> EventHold.ON;
            case "OFF" -> EventHold.OFF;
            default ->
                    throw naming(
                            LockParser.EVENT_HOLD_HEADER,
                            eventHold,
                            malformed.failure("The event hold must be either ON or OFF."));
        };
    }

    static LockMode mode(String mode, S3Error malformed) {
        return switch (mode) {
            case "GOVERNANCE" -> LockMode.GOVERNANCE;
            case "COMPLIANCE" -> LockMode.COMPLIANCE;
            default -> throw naming(LockParser.MODE_HEADER, mode, malformed.failure());
        };
    }

    /**
     * Parses a period that is given either in days or in years.
     *
     * @param malformed the error for both, neither, or text that is not a number
     * @param outOfRange the error for a number outside S3's limits
     */
    static RetentionPeriod period(
            @Nullable String days, @Nullable String years, S3Error malformed, S3Error outOfRange) {
        String text = days == null ? years : days;
        String name = days == null ? "Years" : "Days";
        if (text == null || (days != null && years != null)) {
            throw naming(
                    name,
                    String.valueOf(text),
                    malformed.failure("A period must be given either in days or in years."));
        }
        int max = days == null ? RetentionPeriod.YEARS_MAX : RetentionPeriod.DAYS_MAX;
        int count;
        try {
            count = Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw naming(name, text, malformed.failure("A period must be an integer."));
        }
        if (count < 1 || count > max) {
            throw naming(
                    name,
                    text,
                    outOfRange.failure(
                            "The period must be a positive integer, at most " + max + "."));
        }
        return days == null ? new RetentionPeriod(0, count) : new RetentionPeriod(count, 0);
    }
}
