package io.cyxcloud.simulator;

import java.util.PriorityQueue;

/**
 * The simulated clock and its scheduled steps. Steps run in time order, and ties in scheduling
 * order. Not thread-safe.
 */
final class SimEventQueue {
    /** A scheduled action. */
    interface Step {
        void run();
    }

    private record Entry(long atMs, long number, Step step) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(atMs, other.atMs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long nowMs;
    private long count;

    SimEventQueue(long nowMs) {
        this.nowMs = nowMs;
    }

    long nowMs() {
        return nowMs;
    }

    /** Schedules a step. A time in the past means now. */
    void scheduleAt(long atMs, Step step) {
        entries.add(new Entry(Math.max(atMs, nowMs), count++, step));
    }

    /** Runs the next step if one is due by {@code untilMs}, and returns whether it did. */
    boolean runNext(long untilMs) {
        Entry entry = entries.peek();
        if (entry == null || entry.atMs() > untilMs) {
            return false;
        }
        entries.remove();
        nowMs = entry.atMs();
        entry.step().run();
        return true;
    }
}
