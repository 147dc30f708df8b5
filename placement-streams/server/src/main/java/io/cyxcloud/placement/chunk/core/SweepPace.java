package io.cyxcloud.placement.chunk.core;

/**
 * Chooses how many steps garbage collection takes in a tick. During a backlog, each new event of a
 * stream pays for some visits, so the collector keeps up at any rate of writes and deletes. The
 * pace affects when due work is done, but not what is due. Not thread-safe.
 */
public final class SweepPace {
    /** A stream has three events, and is visited four times. A step makes 200 visits. */
    private static final int CREDITS_PER_STREAM_EVENT = 10;

    /** An event of a pack's member earns one credit. A step drops 2,000 members. */
    private static final int CREDITS_PER_STEP = 1_000;

    /** Bounds how long commands wait for one partition. */
    private static final int PAID_STEPS_MAX = 8;

    /** With more due streams, the fold takes no new events before it has paid for the last ones. */
    private static final int BEHIND_STREAMS = 100_000;

    /** A second of work. No tick folds that many events, but a pause of the collector does. */
    private static final int CREDITS_MAX = 100 * CREDITS_PER_STEP;

    /** With this many shard events in a tick, the fold has no idle time. */
    private static final int BUSY_SHARD_EVENTS_MIN = 1_000;

    private static final int TICKS_PER_STEP_WHEN_BUSY = 5;

    private int credits;
    private long tickCount;
    private long shardEventCount;

    /** Notes a placement, a reference or a release. */
    public void onStreamEvent() {
        credits = Math.min(CREDITS_MAX, credits + CREDITS_PER_STREAM_EVENT);
    }

    public void onPackEvent() {
        credits = Math.min(CREDITS_MAX, credits + 1);
    }

    /** Notes a shard event. The confirmations of deletions must not hold up those of writes. */
    public void onShardEvent() {
        shardEventCount++;
    }

    /** Returns the steps of this tick, given the due streams that the last one left. */
    public int steps(long dueCount) {
        boolean isBusy = shardEventCount >= BUSY_SHARD_EVENTS_MIN;
        shardEventCount = 0;
        if (dueCount <= 0) {
            credits = 0;
            return 1;
        }
        int earned = credits / CREDITS_PER_STEP;
        int paid = dueCount > BEHIND_STREAMS ? earned : Math.min(earned, PAID_STEPS_MAX);
        credits -= paid * CREDITS_PER_STEP;
        boolean yields = isBusy && ++tickCount % TICKS_PER_STEP_WHEN_BUSY != 0;
        return yields ? paid : paid + 1;
    }
}
