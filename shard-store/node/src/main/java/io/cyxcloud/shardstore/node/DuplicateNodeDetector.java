package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.memory.BoundedMaps;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Detects other live processes with this node's id from their heartbeats. A process has at most one
 * heartbeat in flight, so one may arrive after it exits, but two prove that it is alive. Tracks a
 * bounded number of processes. Pure; not thread-safe.
 */
final class DuplicateNodeDetector {
    private static final int COUNT_MAX = 16;

    private final Set<Incarnation> self;
    private final long previousStartMs;
    private final Map<Incarnation, Long> sequences = BoundedMaps.fifo(COUNT_MAX);

    /**
     * Creates a detector.
     *
     * @param self this process, once for each endpoint that it may advertise
     * @param previousStartMs start time of a process that is known to have ended, whose heartbeats
     *     a lagging reader may still see
     */
    DuplicateNodeDetector(Set<Incarnation> self, long previousStartMs) {
        this.self = Set.copyOf(self);
        this.previousStartMs = previousStartMs;
    }

    /** Returns the heartbeat's sender if it is another process and is known to be alive. */
    Optional<Incarnation> observe(Heartbeat heartbeat) {
        Incarnation from = Incarnation.of(heartbeat);
        if (self.contains(from) || from.startedMs() == previousStartMs) {
            return Optional.empty();
        }
        Long before = sequences.put(from, heartbeat.sequence());
        return before != null && heartbeat.sequence() > before
                ? Optional.of(from)
                : Optional.empty();
    }
}
