package io.cyxcloud.placement.lifecycle.core;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Evaluates the transitions of lifecycle rules. Each method returns the storage classes that a
 * version is due to move to, the coldest last. Times are Unix milliseconds.
 */
public final class Transitions {
    /** S3's default minimum size of an object that changes its class. */
    private static final long SIZE_BYTES_MIN = 128 << 10;

    private Transitions() {}

    /**
     * Returns the due classes of a current version. As in S3, there are none if an expiration is
     * about to delete it permanently; an expiration that keeps it waits until there are none.
     */
    public static List<String> ofCurrent(
            Lifecycle lifecycle, BucketRules rules, String key, ObjectRow row, long nowMs) {
        ObjectVersion version = row.version();
        List<String> due = due(schedule(lifecycle, key, version), nowMs);
        boolean outlivesExpiry =
                rules.versioning() == BucketVersioning.ENABLED || !row.nullVersion();
        return due.isEmpty() || outlivesExpiry || !Expirations.isDue(lifecycle, key, version, nowMs)
                ? due
                : List.of();
    }

    /**
     * Returns the due classes of a noncurrent version, whether or not it has also expired.
     *
     * @param sinceMs when the next newer version was written
     * @param newerCount the number of versions between this one and the current version
     */
    public static List<String> ofNoncurrent(
            Lifecycle lifecycle,
            String key,
            ObjectVersion version,
            long sinceMs,
            int newerCount,
            long nowMs) {
        return due(schedule(lifecycle, key, version, sinceMs, newerCount), nowMs);
    }

    record Scheduled(LifecycleTransition action, long dueMs) {}

    /** Returns the transitions that apply to a current version. */
    static Stream<Scheduled> schedule(Lifecycle lifecycle, String key, ObjectVersion version) {
        return applicable(lifecycle, key, version, LifecycleRule::transitions)
                .map(action ->
                        new Scheduled(
                                action,
                                action.dateMs() != null
                                        ? action.dateMs()
                                        : lifecycle.dueMs(version.modifiedMs(), action.days())));
    }

    /** Returns the transitions that apply to a noncurrent version. */
    static Stream<Scheduled> schedule(
            Lifecycle lifecycle, String key, ObjectVersion version, long sinceMs, int newerCount) {
        return applicable(lifecycle, key, version, LifecycleRule::noncurrentTransitions)
                .filter(action -> newerCount >= action.newerNoncurrent())
                .map(action -> new Scheduled(action, lifecycle.dueMs(sinceMs, action.days())));
    }

    private static List<String> due(Stream<Scheduled> schedule, long nowMs) {
        return schedule.filter(one -> one.dueMs() <= nowMs)
                .map(Scheduled::action)
                .sorted(LifecycleTransition.ORDER)
                .map(LifecycleTransition::storageClass)
                .toList();
    }

    private static Stream<LifecycleTransition> applicable(
            Lifecycle lifecycle,
            String key,
            ObjectVersion version,
            Function<LifecycleRule, List<LifecycleTransition>> actions) {
        List<LifecycleTransition> found = new ArrayList<>();
        for (LifecycleRule rule : lifecycle.rules()) {
            for (LifecycleTransition action : actions.apply(rule)) {
                if (rule.enabled()
                        && action.canFollow(version.attributes().storageClass())
                        && rule.filter()
                                .matches(key, version.attributes().tags(), version.sizeBytes())
                        && version.sizeBytes() >= sizeBytesMin(lifecycle, rule.filter(), action)) {
                    found.add(action);
                }
            }
        }
        return found.stream();
    }

    /** A filter with either size bound replaces the default minimum. */
    private static long sizeBytesMin(
            Lifecycle lifecycle, LifecycleFilter filter, LifecycleTransition action) {
        boolean isExempt =
                lifecycle.transitionMinimum() == TransitionMinimum.VARIES_BY_STORAGE_CLASS
                        && (action.storageClass().equals("GLACIER")
                                || action.storageClass().equals("DEEP_ARCHIVE"));
        return isExempt || filter.sizeAboveBytes() != null || filter.sizeBelowBytes() != null
                ? 0
                : SIZE_BYTES_MIN;
    }
}
