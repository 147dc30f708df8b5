package io.cyxcloud.repair.core;

/**
 * Timing of repairs and their retries, in milliseconds.
 *
 * @param graceMs time that a failed disk has to return while the urgency is {@link Urgency#PATIENT}
 * @param leaseMs time after which a command without an outcome is retried
 * @param backoffMs backoff after the first failed attempt; doubles with each further one
 * @param backoffMsMax upper bound of the backoff; a repair is never abandoned
 * @param noTargetMs initial retry delay when no disk can accept a shard
 */
public record RepairLimits(
        long graceMs, long leaseMs, long backoffMs, long backoffMsMax, long noTargetMs) {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;

    /** Ten minutes to restart a machine, plus time to notice that it is down. */
    public static final long GRACE_MS = 15 * MINUTE;

    public static final RepairLimits DEFAULT = of(GRACE_MS);

    /** Upper bound of the retry delay per chunk in a cluster without eligible targets. */
    private static final long NO_TARGET_MS_MAX = 15 * MINUTE;

    private static final int NO_TARGET_AGE_DIVISOR = 4;
    private static final int DOUBLINGS_MAX = 30;

    public RepairLimits {
        if (graceMs < 0
                || leaseMs < 1
                || backoffMs < 1
                || backoffMsMax < backoffMs
                || noTargetMs < 1
                || noTargetMs > NO_TARGET_MS_MAX) {
            throw new IllegalArgumentException("repair timing limits are out of range: " + this);
        }
    }

    /**
     * Returns limits with the given grace period. The other values do not depend on the cluster.
     */
    public static RepairLimits of(long graceMs) {
        return new RepairLimits(graceMs, 5 * MINUTE, 5 * SECOND, 5 * MINUTE, 30 * SECOND);
    }

    /**
     * Returns the retry delay when no disk can accept a shard: a quarter of its age, within bounds.
     *
     * @param ageMs how long the shards have been missing
     */
    public long noTargetMs(long ageMs) {
        return Math.clamp(ageMs / NO_TARGET_AGE_DIVISOR, noTargetMs, NO_TARGET_MS_MAX);
    }

    /** Returns the longest wait of any kind. */
    long waitMsMax() {
        return Math.max(Math.max(graceMs, NO_TARGET_MS_MAX), Math.max(leaseMs, backoffMsMax));
    }

    /** Returns the backoff after this many consecutive attempts that restored no shard. */
    public long backoffMsAfter(int attempts) {
        int doublings = Math.clamp(attempts - 1L, 0, DOUBLINGS_MAX);
        return Math.min(backoffMsMax, backoffMs << doublings);
    }
}
