package io.cyxcloud.machine.core;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;

/**
 * The log that a cluster of servers uses. A replica of any other is never started or deleted: a
 * stale roster can bring it back, and it may have writes that the backup lacked.
 *
 * @param number 1 for the first log, and one more after each {@code recover}
 * @param kafkaClusterId as in the directories of its replicas
 */
public record CurrentLog(int number, String kafkaClusterId) {
    /** The value before the first replica is formatted. */
    public static final CurrentLog NONE = new CurrentLog(0, "");

    private static final Comparator<CurrentLog> ORDER =
            Comparator.comparingInt(CurrentLog::number).thenComparing(CurrentLog::kafkaClusterId);

    public CurrentLog {
        requireNonNull(kafkaClusterId, "kafkaClusterId");
    }

    /** Returns the later of two logs. */
    public CurrentLog max(CurrentLog other) {
        return ORDER.compare(this, other) >= 0 ? this : other;
    }
}
