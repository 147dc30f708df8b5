package io.cyxcloud.shardstore.reconcile;

import java.time.Duration;

/**
 * Timing and rate limits for reconciling a node's disks with the metadata.
 *
 * @param interval time between rounds, with a jitter of plus or minus a quarter
 * @param initialDelay maximum delay before the first round; the minimum is half of this
 * @param shardsPerSecondMax rate limit for comparisons
 * @param settleTime delay before a difference is rechecked, which lets pending acknowledgements,
 *     deletions and queued writes reach the event log
 */
public record ReconcileLimits(
        Duration interval, Duration initialDelay, int shardsPerSecondMax, Duration settleTime) {
    private static final Duration INITIAL_DELAY_MAX = Duration.ofMinutes(10);
    private static final int SHARDS_PER_SECOND = 20_000;
    private static final Duration SETTLE_MAX = Duration.ofSeconds(5);

    public ReconcileLimits {
        if (interval.isNegative()
                || interval.isZero()
                || initialDelay.isNegative()
                || settleTime.isNegative()
                || shardsPerSecondMax < 1) {
            throw new IllegalArgumentException("expected positive limits");
        }
    }

    /** Derives the other limits from the interval. Short intervals are meant for tests. */
    public static ReconcileLimits of(Duration interval) {
        Duration quarter = interval.dividedBy(4);
        return new ReconcileLimits(
                interval,
                quarter.compareTo(INITIAL_DELAY_MAX) < 0 ? quarter : INITIAL_DELAY_MAX,
                SHARDS_PER_SECOND,
                quarter.compareTo(SETTLE_MAX) < 0 ? quarter : SETTLE_MAX);
    }
}
