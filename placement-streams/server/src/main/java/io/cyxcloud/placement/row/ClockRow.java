package io.cyxcloud.placement.row;

import java.util.List;

/**
 * How an object partition's log time relates to the brokers' clock. Immutable.
 *
 * @param offsetMs the brokers' clock minus log time while a jump is unconfirmed; otherwise 0
 * @param sinceMs log time before the unconfirmed jump, Unix ms; otherwise 0
 * @param shiftMs history time minus log time: the sum of the confirmed backward jumps
 * @param jumps the latest confirmed forward jumps, oldest first
 */
public record ClockRow(long offsetMs, long sinceMs, long shiftMs, List<ClockJump> jumps) {
    /** The state of a partition whose clock never jumped; it is not stored. */
    public static final ClockRow STEADY = new ClockRow(0, 0, 0, List.of());

    public ClockRow {
        jumps = List.copyOf(jumps);
    }
}
