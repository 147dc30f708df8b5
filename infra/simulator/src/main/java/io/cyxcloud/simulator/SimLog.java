package io.cyxcloud.simulator;

import java.util.HashMap;
import java.util.Map;

/**
 * Simulates the timing of the event log. Each record is delivered after a delay. Records with the
 * same ordering key (a partition, or one writer's records in it) keep their order. Not thread-safe.
 */
final class SimLog {
    private static final long DELAY_MS_MIN = 2;
    private static final long DELAY_MS_MAX = 60;
    private static final long LATE_MS_MAX = 4_000;
    private static final double LATE_FRACTION = 0.002;

    private final SimEventQueue agenda;
    private final KeyedRandom chance;
    private final Map<Long, Long> lastMs = new HashMap<>();
    private long pausedUntilMs;
    private long records;

    SimLog(SimEventQueue agenda, KeyedRandom chance) {
        this.agenda = agenda;
        this.chance = chance;
    }

    /** The simulated topics. */
    enum Topic {
        NODES_DOWN(0),
        SHARDS(1),
        CHUNK_EVENTS(2),
        COMMANDS(3),
        OUTCOMES(4),
        RETIRED(5),
        DELETIONS(6);

        private final int number;

        Topic(int number) {
            this.number = number;
        }
    }

    /** Writes a record now. */
    void write(Topic topic, long orderingKey, SimEventQueue.Step read) {
        write(topic, orderingKey, 0, read);
    }

    /** Writes a record after {@code afterMs}. */
    void write(Topic topic, long orderingKey, long afterMs, SimEventQueue.Step read) {
        long number = records++;
        boolean late = chance.uniform(topic.number, number, 10) < LATE_FRACTION;
        long maxMs = late ? LATE_MS_MAX : DELAY_MS_MAX;
        long delayMs = chance.between(DELAY_MS_MIN, maxMs, topic.number, number, 11);
        long key = orderingKey << 8 | topic.number;
        long atMs =
                Math.max(
                        readMs(agenda.nowMs() + afterMs + delayMs),
                        lastMs.getOrDefault(key, Long.MIN_VALUE));
        lastMs.put(key, atMs);
        agenda.scheduleAt(atMs, read);
    }

    /** Returns when a record that is available at the given time is delivered. */
    long readMs(long availableMs) {
        return Math.max(availableMs, pausedUntilMs);
    }

    /** Suspends delivery until the given time. */
    void pause(long untilMs) {
        pausedUntilMs = Math.max(pausedUntilMs, untilMs);
    }

    /** Returns the end of the most recent pause. */
    long pausedUntilMs() {
        return pausedUntilMs;
    }
}
