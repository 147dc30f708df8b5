package io.cyxcloud.shardstore;

import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.node.Heartbeat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Which other processes beat as this node, by the heartbeats of the log. A process has at most one
 * heartbeat on its way, so one may still arrive after its end, but two mean that it lives.
 * Remembers a bounded number of processes. Pure; not thread-safe.
 */
final class Rivals {
    private static final int COUNT_MAX = 16;

    private final Set<Incarnation> self;
    private final long endedMs;
    private final Map<Incarnation, Long> sequences = BoundedMaps.fifo(COUNT_MAX);

    /**
     * @param self this process, with each endpoint that it may have
     * @param endedMs start of a process known to have ended, of which the reader may be behind
     */
    Rivals(Set<Incarnation> self, long endedMs) {
        this.self = Set.copyOf(self);
        this.endedMs = endedMs;
    }

    /** The process that sent this heartbeat, when it is another one and it lives. */
    Optional<Incarnation> see(Heartbeat beat) {
        Incarnation from = Incarnation.of(beat);
        if (self.contains(from) || from.startedMs() == endedMs) {
            return Optional.empty();
        }
        Long before = sequences.put(from, beat.sequence());
        return before != null && beat.sequence() > before ? Optional.of(from) : Optional.empty();
    }
}
