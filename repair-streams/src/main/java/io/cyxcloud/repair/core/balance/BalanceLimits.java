package io.cyxcloud.repair.core.balance;

/**
 * Thresholds and rate limits of rebalancing.
 *
 * @param skewBegin rebalancing starts when a disk's utilization differs from the cluster's by more
 *     than this; 0 to 1
 * @param skewEnd rebalancing stops when no disk differs by more than this, which is below {@code
 *     skewBegin} for hysteresis; also the minimum difference between the two disks of a move
 * @param bytesPerHour bytes that one disk sends plus receives per hour; 0 to follow the load
 * @param linkBytesPerHour bytes that one datacenter sends to plus receives from others per hour
 */
public record BalanceLimits(
        double skewBegin, double skewEnd, long bytesPerHour, long linkBytesPerHour) {
    public static final BalanceLimits DEFAULT = of(0.05, 0, 100_000_000_000L);

    public BalanceLimits {
        if (!(skewEnd > 0 && skewEnd < skewBegin && skewBegin <= 1)
                || bytesPerHour < 0
                || linkBytesPerHour < 1) {
            throw new IllegalArgumentException(
                    "expected 0 < skewEnd < skewBegin <= 1 and a positive limit per link: " + this);
        }
    }

    /** Returns limits that stop rebalancing at half of the starting skew. */
    public static BalanceLimits of(double skewBegin, long bytesPerHour, long linkBytesPerHour) {
        return new BalanceLimits(skewBegin, skewBegin / 2, bytesPerHour, linkBytesPerHour);
    }

    /**
     * Returns whether the skew calls for rebalancing, given whether rebalancing was already active.
     */
    public boolean isSkewed(boolean wasSkewed, double skew) {
        return skew > (wasSkewed ? skewEnd : skewBegin);
    }
}
