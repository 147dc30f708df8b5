package io.cyxcloud.placement.clock;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares each object partition's clock with this process's clock, and appends the commands that
 * resolve a clock jump without an operator.
 *
 * <p>If the last broker timestamp is far from this process's time, it appends a {@code IdleTick}. A
 * jump is then detected, or found to be over, within seconds even on an idle partition.
 *
 * <p>This also applies to a new partition, whose time is 0. A partition accepts any first
 * timestamp, so it must get one immediately rather than later, when a broker's clock may be wrong.
 *
 * <p>If both clocks agree on a forward jump, it appends a {@code ConfirmTime} in two cases: the
 * jump is short, as after a suspend, or it is a plausible downtime and appears just as this process
 * starts to serve the partition. A longer step of a running machine's clock cannot be downtime. The
 * confirmation is in the log, so a replay does not depend on this class or its configuration. Not
 * thread-safe.
 */
public final class ClockMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ClockMonitor.class);

    /** The longest jump that is confirmed at any time, if the history window is twice as long. */
    private static final long SHORT_JUMP_MS_MAX = Duration.ofDays(1).toMillis();

    /** A machine without a hardware clock starts at its shutdown time, until NTP corrects it. */
    private static final Duration STARTUP = Duration.ofMinutes(15);

    /** An older jump has raised its alert for long enough, and a restart must not confirm it. */
    private static final long DOWNTIME_AGE_MS_MAX = Duration.ofHours(1).toMillis();

    /** Twice the longest interval between the idle ticks of a partition. */
    private static final long IDLE_MS_MAX = Duration.ofMinutes(10).toMillis();

    /** During a jump, the two clocks are considered equal if they are this close. */
    private static final long SKEW_MS_MAX = Duration.ofMinutes(1).toMillis();

    private static final long REPEAT_AFTER_MS = 5_000;

    private record Sent(long atMs, boolean confirmation) {}

    private final ServedPartitions served;
    private final CommandLog log;
    private final long downtimeMsMax;
    private final Map<Integer, Long> firstServedNs = new HashMap<>();
    private final Map<Integer, Sent> lastSent = new HashMap<>();

    /**
     * Creates a monitor.
     *
     * @param downtimeMax the longest jump that counts as downtime
     */
    public ClockMonitor(ServedPartitions served, CommandLog log, Duration downtimeMax) {
        this.served = served;
        this.log = log;
        this.downtimeMsMax = downtimeMax.toMillis();
    }

    /** Returns whether a partition is served that no step has seen yet. Reads no store. */
    public boolean hasNewPartition() {
        return !firstServedNs.keySet().containsAll(served.applied(MetadataTable.OBJECTS).keySet());
    }

    /**
     * Checks every served partition once.
     *
     * @param nowMs this process's clock, Unix ms
     */
    public void step(long nowMs) {
        for (int partition : served.applied(MetadataTable.OBJECTS).keySet()) {
            long nowNs = System.nanoTime();
            long servedNs = nowNs - firstServedNs.computeIfAbsent(partition, _ -> nowNs);
            var view = served.object(partition);
            if (view.layout().phase().isWritable()) {
                decide(view.clock(), view.historyWindowMs(), nowMs, Duration.ofNanos(servedNs))
                        .ifPresent(command -> send(partition, command, nowMs));
            }
        }
    }

    /**
     * Returns the command that a partition needs.
     *
     * @param historyWindowMs the history window; a short jump expires at most half of it
     * @param servedFor the time since this process first served it, on the monotonic clock
     */
    Optional<ObjectCommand> decide(
            PartitionClock clock, long historyWindowMs, long nowMs, Duration servedFor) {
        long skewMs = Math.abs(clock.brokerMs() - nowMs);
        long jumpMs = clock.row().offsetMs();
        if (skewMs > (jumpMs == 0 ? IDLE_MS_MAX : SKEW_MS_MAX)) {
            return Optional.of(new IdleTick(new CommandId(UUID.randomUUID())));
        }
        boolean isDowntime =
                jumpMs <= downtimeMsMax
                        && servedFor.compareTo(STARTUP) <= 0
                        && clock.timeMs() - clock.row().sinceMs() <= DOWNTIME_AGE_MS_MAX;
        return jumpMs > 0
                        && (jumpMs <= Math.min(SHORT_JUMP_MS_MAX, historyWindowMs / 2)
                                || isDowntime)
                ? Optional.of(new ConfirmTime(new CommandId(UUID.randomUUID()), nowMs))
                : Optional.empty();
    }

    /** A failed append is not retried here: a later step finds the same condition. */
    private void send(int partition, ObjectCommand command, long nowMs) {
        Sent last = lastSent.get(partition);
        Sent next = new Sent(nowMs, command instanceof ConfirmTime);
        if (last == null
                || last.confirmation() != next.confirmation()
                || Math.abs(nowMs - last.atMs()) >= REPEAT_AFTER_MS) {
            lastSent.put(partition, next);
            if (next.confirmation()) {
                LOG.info(
                        "Advancing the log time of object partition {} to {} after a pause",
                        partition,
                        Instant.ofEpochMilli(nowMs));
            }
            var _ =
                    log.append(
                            Topics.OBJECT_COMMANDS, partition, RecordKeys.ofText("time"), command);
        }
    }
}
