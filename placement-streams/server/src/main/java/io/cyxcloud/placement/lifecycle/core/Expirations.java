package io.cyxcloud.placement.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates lifecycle rules for versions and multipart uploads. As in S3, an item expires as soon
 * as any enabled rule expires it. Object lock is not considered here. Times are Unix milliseconds.
 */
public final class Expirations {
    /** The due time of an item that no rule applies to. */
    public static final long NEVER = Long.MAX_VALUE;

    private Expirations() {}

    /** Returns whether the current version of a key has expired. */
    public static boolean isDue(
            Lifecycle lifecycle, String key, ObjectVersion current, long nowMs) {
        return hasPassed(dueMs(lifecycle, key, current), nowMs);
    }

    /**
     * Returns whether a delete marker that is the only remaining version of its key has expired.
     */
    public static boolean isDue(Lifecycle lifecycle, String key, MarkerRow loneMarker, long nowMs) {
        return hasPassed(dueMs(lifecycle, key, loneMarker), nowMs);
    }

    /**
     * Returns whether a noncurrent version has expired.
     *
     * @param sinceMs when the next newer version was written
     * @param newerCount the number of versions between this one and the current version
     */
    public static boolean isDue(
            Lifecycle lifecycle,
            String key,
            VersionRow noncurrent,
            long sinceMs,
            int newerCount,
            long nowMs) {
        return hasPassed(dueMs(lifecycle, key, noncurrent, sinceMs, newerCount), nowMs);
    }

    static long dueMs(Lifecycle lifecycle, String key, ObjectVersion current) {
        return earliestMs(
                lifecycle,
                rule -> matches(rule, key, current),
                rule -> expiryMs(lifecycle, rule, current.modifiedMs()));
    }

    static long dueMs(Lifecycle lifecycle, String key, MarkerRow loneMarker) {
        return earliestMs(
                lifecycle,
                rule -> matches(rule, key, loneMarker),
                rule ->
                        rule.expiration() instanceof ExpiredDeleteMarkers(boolean removed)
                                        && removed
                                ? 0
                                : expiryMs(lifecycle, rule, loneMarker.modifiedMs()));
    }

    static long dueMs(
            Lifecycle lifecycle, String key, VersionRow noncurrent, long sinceMs, int newerCount) {
        return earliestMs(
                lifecycle,
                rule ->
                        rule.noncurrentDays() > 0
                                && newerCount >= rule.newerNoncurrent()
                                && matches(rule, key, noncurrent),
                rule -> lifecycle.dueMs(sinceMs, rule.noncurrentDays()));
    }

    /** Returns whether an incomplete multipart upload is due to be aborted. */
    public static boolean isUploadDue(Lifecycle lifecycle, String key, long startedMs, long nowMs) {
        return hasPassed(
                earliestMs(
                        lifecycle,
                        rule -> rule.abortDays() > 0 && rule.filter().matches(key),
                        rule -> lifecycle.dueMs(startedMs, rule.abortDays())),
                nowMs);
    }

    /**
     * Returns the earliest expiry of a current version and the rule that causes it, or null if no
     * rule applies.
     */
    public static @Nullable Expiry of(Lifecycle lifecycle, String key, ObjectVersion current) {
        return earliestExpiry(
                lifecycle,
                rule ->
                        !matches(rule, key, current)
                                ? null
                                : switch (rule.expiration()) {
                                    case AfterDays(int days) ->
                                            Lifecycle.midnightMs(current.modifiedMs(), days);
                                    case OnDate(long fromMs) -> fromMs;
                                    case ExpiredDeleteMarkers _ -> null;
                                    case null -> null;
                                });
    }

    /**
     * Returns the earliest abort time of an upload and the rule that causes it, or null if no rule
     * applies.
     */
    public static @Nullable Expiry ofUpload(Lifecycle lifecycle, String key, long startedMs) {
        return earliestExpiry(
                lifecycle,
                rule ->
                        rule.abortDays() > 0 && rule.filter().matches(key)
                                ? Lifecycle.midnightMs(startedMs, rule.abortDays())
                                : null);
    }

    /** Returns when the rule expires a current version written at {@code writtenMs}. */
    private static long expiryMs(Lifecycle lifecycle, LifecycleRule rule, long writtenMs) {
        return switch (rule.expiration()) {
            case AfterDays(int days) -> lifecycle.dueMs(writtenMs, days);
            case OnDate(long fromMs) -> fromMs;
            case ExpiredDeleteMarkers _ -> NEVER;
            case null -> NEVER;
        };
    }

    private static boolean matches(LifecycleRule rule, String key, VersionRow version) {
        return switch (version) {
            case ObjectRow row -> matches(rule, key, row.version());
            case MarkerRow _ -> rule.filter().matches(key, Map.of(), 0);
        };
    }

    private static boolean matches(LifecycleRule rule, String key, ObjectVersion version) {
        return rule.filter().matches(key, version.attributes().tags(), version.sizeBytes());
    }

    private static boolean hasPassed(long dueMs, long nowMs) {
        return dueMs != NEVER && dueMs <= nowMs;
    }

    private static long earliestMs(
            Lifecycle lifecycle,
            Predicate<LifecycleRule> applies,
            ToLongFunction<LifecycleRule> dueMs) {
        return lifecycle.rules().stream()
                .filter(rule -> rule.enabled() && applies.test(rule))
                .mapToLong(dueMs)
                .reduce(NEVER, Math::min);
    }

    private static @Nullable Expiry earliestExpiry(
            Lifecycle lifecycle, Function<LifecycleRule, @Nullable Long> when) {
        Expiry first = null;
        for (LifecycleRule rule : lifecycle.rules()) {
            Long atMs = rule.enabled() ? when.apply(rule) : null;
            if (atMs != null && (first == null || atMs < first.atMs())) {
                first = new Expiry(atMs, rule.id());
            }
        }
        return first;
    }
}
