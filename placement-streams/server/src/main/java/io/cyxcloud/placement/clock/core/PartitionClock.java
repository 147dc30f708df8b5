package io.cyxcloud.placement.clock.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.placement.row.ClockJump;
import io.cyxcloud.placement.row.ClockRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The log time of an object partition, as a fold of its commands' broker timestamps. Immutable.
 *
 * <p>Log time follows a timestamp that is within {@link #STEP_MS_MAX} of it. A timestamp that is
 * further away, in either direction, starts an unconfirmed jump: log time keeps its distance from
 * the brokers' clock and advances only by the time that passes on that clock. The jump ends when a
 * timestamp is close to log time again, or when a {@code ConfirmTime} command accepts it.
 *
 * <p>History rows need a time that never decreases. That is {@link #historyMs()}, which differs
 * from log time only after a confirmed backward jump.
 *
 * @param timeMs log time, Unix ms; 0 before the first command
 */
public record PartitionClock(long timeMs, ClockRow row) {
    /**
     * The largest step of log time without a confirmation. An idle partition gets a command every 5
     * minutes, so only downtime or a wrong clock exceeds it. It is not configurable: a replay with
     * another value would produce another state.
     */
    public static final long STEP_MS_MAX = 3_600_000;

    /** Bounds the size of the stored row. As-of times within older jumps are not translated. */
    static final int JUMPS_MAX = 64;

    /** The year 10000. Capping timestamps keeps sums of times from overflowing. */
    private static final long STAMP_MS_MAX = 253_402_300_800_000L;

    /** Restores a clock from its stored parts. */
    public static PartitionClock of(long historyMs, ClockRow row) {
        return new PartitionClock(historyMs - row.shiftMs(), row);
    }

    /** Returns whether two clocks are close enough to be taken for the same time. */
    public static boolean agree(long oneMs, long otherMs) {
        return otherMs >= oneMs - STEP_MS_MAX && otherMs <= oneMs + STEP_MS_MAX;
    }

    /**
     * Returns the clock at a command.
     *
     * @param stampMs the broker's timestamp on the command, Unix ms
     */
    public PartitionClock apply(ObjectCommand command, long stampMs) {
        PartitionClock next = advance(Math.clamp(stampMs, 0, STAMP_MS_MAX));
        return command instanceof ConfirmTime confirm
                        && next.isJumpUnconfirmed()
                        && agree(next.brokerMs(), confirm.timeMs())
                ? next.confirmed()
                : next;
    }

    public boolean isJumpUnconfirmed() {
        return row.offsetMs() != 0;
    }

    /** Returns the latest time seen on the brokers' clock, Unix ms. */
    public long brokerMs() {
        return timeMs + row.offsetMs();
    }

    /**
     * Returns the time by which lifecycles and Object Lock retention expire, Unix ms. During an
     * unconfirmed jump either clock may be the wrong one, so it is the earlier of the two.
     */
    public long expiryMs() {
        return Math.min(timeMs, brokerMs());
    }

    /**
     * Returns the time to compare with the leases in a command, Unix ms. The lease of a restored
     * version counts from its as-of time, which is later than its log time within a forward jump.
     */
    public long leaseMs(ObjectCommand command) {
        return command instanceof CommitObject commit && commit.restoredFromMs() > 0
                ? timeMs + commit.restoredFromMs() - logMs(commit.restoredFromMs())
                : timeMs;
    }

    /** Returns the time that orders history rows, in ms. It never decreases. */
    public long historyMs() {
        return timeMs + row.shiftMs();
    }

    /**
     * Translates the time of an as-of read to log time. A time that a forward jump skipped maps to
     * the moment before the jump. During an unconfirmed forward jump, a time is translated only if
     * it is closer to the brokers' clock than to log time.
     *
     * @param asOfMs Unix ms
     */
    public long logMs(long asOfMs) {
        long logMs = asOfMs;
        if (row.offsetMs() > 0 && asOfMs > timeMs + row.offsetMs() / 2) {
            logMs = Math.max(row.sinceMs(), asOfMs - row.offsetMs());
        }
        for (ClockJump jump : row.jumps()) {
            if (jump.fromMs() < asOfMs && asOfMs < jump.untilMs()) {
                logMs = Math.max(jump.fromMs(), asOfMs - jump.lengthMs());
            }
        }
        return Math.min(logMs, STAMP_MS_MAX);
    }

    /** Translates the time of an as-of read, Unix ms, to history time. */
    public long historyMs(long asOfMs) {
        return logMs(asOfMs) + row.shiftMs();
    }

    /** Returns whether no later command can belong to the state as of a time, Unix ms. */
    public boolean hasPassed(long asOfMs) {
        return logMs(asOfMs) < timeMs;
    }

    /** Returns the alert for an unconfirmed jump; empty if there is none. */
    public Optional<Alert> alert() {
        if (!isJumpUnconfirmed()) {
            return Optional.empty();
        }
        String message =
                "the brokers' clock is %s %s log time: if that clock is wrong, correct it; if it is right, run 'cyxcloud log confirm-clock'"
                        .formatted(
                                rounded(Math.abs(row.offsetMs())),
                                row.offsetMs() > 0 ? "ahead of" : "behind");
        return Optional.of(new Alert(AlertKind.CLOCK_JUMP, false, message));
    }

    private PartitionClock advance(long stampMs) {
        if (timeMs == 0 || agree(timeMs, stampMs)) {
            return new PartitionClock(
                    Math.max(timeMs, stampMs), isJumpUnconfirmed() ? with(0, 0) : row);
        }
        if (!isJumpUnconfirmed()) {
            // One millisecond keeps this command apart from the state before the jump.
            return new PartitionClock(timeMs + 1, with(stampMs - timeMs - 1, timeMs));
        }
        return agree(brokerMs(), stampMs)
                ? new PartitionClock(timeMs + Math.max(0, stampMs - brokerMs()), row)
                : new PartitionClock(timeMs, with(stampMs - timeMs, row.sinceMs()));
    }

    private PartitionClock confirmed() {
        long offsetMs = row.offsetMs();
        List<ClockJump> jumps = new ArrayList<>(row.jumps());
        if (offsetMs < 0) {
            jumps.replaceAll(jump ->
                    new ClockJump(
                            jump.fromMs() + offsetMs, jump.untilMs() + offsetMs, jump.lengthMs()));
            return new PartitionClock(
                    brokerMs(), new ClockRow(0, 0, row.shiftMs() - offsetMs, jumps));
        }
        jumps.add(new ClockJump(row.sinceMs(), brokerMs(), offsetMs));
        List<ClockJump> latest = jumps.subList(Math.max(0, jumps.size() - JUMPS_MAX), jumps.size());
        return new PartitionClock(brokerMs(), new ClockRow(0, 0, row.shiftMs(), latest));
    }

    private ClockRow with(long offsetMs, long sinceMs) {
        return new ClockRow(offsetMs, sinceMs, row.shiftMs(), row.jumps());
    }

    /** Formats a duration coarsely, so that all partitions raise the same message. */
    private static String rounded(long durationMs) {
        long hours = Math.round(durationMs / 3_600_000.0);
        return hours >= 48 ? Math.round(hours / 24.0) + " days" : hours + " h";
    }
}
