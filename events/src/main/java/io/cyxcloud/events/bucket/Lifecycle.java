package io.cyxcloud.events.bucket;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The lifecycle configuration of a bucket. It includes the length of a day so that a replay does
 * not depend on configuration.
 *
 * @param rules the rules, in the order submitted
 * @param transitionMinimum which transitions skip small objects
 * @param dayMs length of a lifecycle day in ms; 86,400,000 except in tests
 * @param bucketName for the origin of expirations; empty until the rules are sent to the object
 *     partitions
 */
public record Lifecycle(
        List<LifecycleRule> rules,
        TransitionMinimum transitionMinimum,
        long dayMs,
        String bucketName) {
    public static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    /** S3's limit. */
    public static final int RULES_MAX = 1_000;

    /** The configuration of a bucket without lifecycle rules. */
    public static final Lifecycle NONE =
            new Lifecycle(List.of(), TransitionMinimum.ALL_STORAGE_CLASSES_128K, DAY_MS);

    public Lifecycle {
        rules = List.copyOf(rules);
        if (dayMs < 1) {
            throw new IllegalArgumentException("day length must be positive: " + dayMs + " ms");
        }
    }

    /** Creates a configuration that does not name its bucket. */
    public Lifecycle(List<LifecycleRule> rules, TransitionMinimum transitionMinimum, long dayMs) {
        this(rules, transitionMinimum, dayMs, "");
    }

    /** Returns a copy that names its bucket. */
    public Lifecycle withBucketName(String name) {
        return new Lifecycle(rules, transitionMinimum, dayMs, name);
    }

    /**
     * Returns when an action is due: {@code days} after {@code sinceMs}, rounded up to the next
     * midnight UTC. Shortened test days are not rounded.
     */
    public long dueMs(long sinceMs, int days) {
        return dayMs == DAY_MS ? midnightMs(sinceMs, days) : sinceMs + days * dayMs;
    }

    /** Returns the first midnight UTC after {@code days} calendar days have passed. */
    public static long midnightMs(long sinceMs, int days) {
        return (Math.floorDiv(sinceMs, DAY_MS) + days + 1) * DAY_MS;
    }
}
