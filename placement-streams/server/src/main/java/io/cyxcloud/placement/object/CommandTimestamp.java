package io.cyxcloud.placement.object;

/**
 * The log time and offset of a command in its partition.
 *
 * @param timeMs log time in Unix ms; never less than that of an earlier command
 * @param logMs the time in the command's stream events, Unix ms; it differs from {@code timeMs}
 *     only after a confirmed backward jump of the clock
 * @param brokerMs the broker's timestamp, which is earlier than log time after its clock was set
 *     back
 */
public record CommandTimestamp(long timeMs, long offset, long logMs, long brokerMs) {
    /** Sets {@code brokerMs} to log time. */
    public CommandTimestamp(long timeMs, long offset, long logMs) {
        this(timeMs, offset, logMs, logMs);
    }

    /** Creates the timestamp for a partition whose clock has never jumped back. */
    public CommandTimestamp(long timeMs, long offset) {
        this(timeMs, offset, timeMs);
    }
}
