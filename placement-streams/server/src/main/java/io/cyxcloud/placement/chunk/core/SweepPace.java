package io.cyxcloud.placement.chunk.core;

/**
 * Chooses how many steps garbage collection takes in a tick. During a backlog, each new event of a
 * stream pays for some visits, so the collector keeps up at any rate of writes and deletes. The
 * pace affects when due work is done, but not what is due. Not thread-safe.
 */
public final class SweepPace {
    /** A stream has three events, and is visited four times. A step makes 200 visits. */
    private static final int EVENTS_PER_STEP = 100;

    /** Bounds how long commands wait for one partition. */
    private static final int PAID_STEPS_MAX = 8;

    /** With this many shard events in a tick, the fold has no idle time. */
    private static final int BUSY_SHARD_EVENTS_MIN = 1_000;

    private static final int TICKS_PER_STEP_WHEN_BUSY = 5;

    private long eventCount;
    private long tickCount;
    private long shardEventCount;

    /** Notes a placement, a reference or a release. */
    public void onStreamEvent() {
        eventCount++;
    }

    /** Notes a shard event. The confirmations of deletions must not hold up those of writes. */
    public void onShardEvent() {
        shardEventCount++;
    }

    /** Returns the steps of this tick, given whether the last one left due streams. */
    public int steps(boolean hasBacklog) {
        boolean isBusy = shardEventCount >= BUSY_SHARD_EVENTS_MIN;
        shardEventCount = 0;
        if (!hasBacklog) {
            eventCount = 0;
            return 1;
        }
        int paid = Math.clamp(eventCount / EVENTS_PER_STEP, 0, PAID_STEPS_MAX);
        eventCount -= (long) paid * EVENTS_PER_STEP;
        boolean yields = isBusy && ++tickCount % TICKS_PER_STEP_WHEN_BUSY != 0;
        return yields ? paid : paid + 1;
    }
}
