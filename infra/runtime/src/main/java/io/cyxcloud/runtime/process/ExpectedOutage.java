package io.cyxcloud.runtime.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Lowers to INFO the reports that the log is unavailable, once that is expected: the last machines
 * to stop have no quorum. Other warnings, such as those about disks, stay. Thread-safe.
 */
final class ExpectedOutage extends TurboFilter {
    /** Matches the logger's name, the message or the exception. */
    private static final Pattern OUTAGE =
            Pattern.compile(
                    "^(org\\.apache\\.)?kafka\\.(clients|streams|coordinator|server\\.transaction)\\."
                            + "|(Timeout|Unavailable|NotEnoughReplicas\\w*)Exception|REQUEST_TIMED_OUT"
                            + "|did not (stop|respond) within|could not join its group|failed to publish");

    private final BooleanSupplier condition;

    ExpectedOutage(BooleanSupplier condition) {
        this.condition = condition;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        if (format == null
                || !level.isGreaterOrEqual(Level.WARN)
                || !condition.getAsBoolean()
                || !OUTAGE.matcher(logger.getName() + format + Arrays.toString(arguments) + cause)
                        .find()) {
            return FilterReply.NEUTRAL;
        }
        logger.atInfo().setCause(cause).log(format, arguments == null ? new Object[0] : arguments);
        return FilterReply.DENY;
    }
}
