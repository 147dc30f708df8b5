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
import org.jspecify.annotations.Nullable;

/**
 * Evaluates lifecycle rules for versions and multipart uploads. As in S3, an item expires as soon
 * as any enabled rule expires it. Object lock is not considered here. Times are Unix milliseconds.
 */
public final class Expirations {
    private Expirations() {}

    /** Returns whether the current version of a key has expired. */
    public static boolean isDue(
            Lifecycle lifecycle, String key, ObjectVersion current, long nowMs) {
        return anyEnabledRule(
                lifecycle,
                rule -> {
                    Long dueMs = dueMs(lifecycle, rule, current.modifiedMs());
                    return dueMs != null && dueMs <= nowMs && matches(rule, key, current);
                });
    }

    /**
     * Returns whether a delete marker that is the only remaining version of its key has expired.
     */
    public static boolean isDue(Lifecycle lifecycle, String key, MarkerRow loneMarker, long nowMs) {
        return anyEnabledRule(
                lifecycle,
                rule -> {
                    Long dueMs =
                            rule.expiration() instanceof ExpiredDeleteMarkers(boolean removed)
                                    ? removed ? Long.valueOf(nowMs) : null
                                    : dueMs(lifecycle, rule, loneMarker.modifiedMs());
                    return dueMs != null && dueMs <= nowMs && matches(rule, key, loneMarker);
                });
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
        return anyEnabledRule(
                lifecycle,
                rule ->
                        rule.noncurrentDays() > 0
                                && newerCount >= rule.newerNoncurrent()
                                && lifecycle.dueMs(sinceMs, rule.noncurrentDays()) <= nowMs
                                && matches(rule, key, noncurrent));
    }

    /** Returns whether an incomplete multipart upload is due to be aborted. */
    public static boolean isUploadDue(Lifecycle lifecycle, String key, long startedMs, long nowMs) {
        return anyEnabledRule(
                lifecycle,
                rule ->
                        rule.abortDays() > 0
                                && lifecycle.dueMs(startedMs, rule.abortDays()) <= nowMs
                                && rule.filter().matches(key));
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

    /**
     * Returns when the rule expires a current version written at {@code writtenMs}, or null if it
     * never does.
     */
    private static @Nullable Long dueMs(Lifecycle lifecycle, LifecycleRule rule, long writtenMs) {
        return switch (rule.expiration()) {
            case AfterDays(int days) -> lifecycle.dueMs(writtenMs, days);
            case OnDate(long fromMs) -> fromMs;
            case ExpiredDeleteMarkers _ -> null;
            case null -> null;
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

    private static boolean anyEnabledRule(Lifecycle lifecycle, Predicate<LifecycleRule> predicate) {
        return lifecycle.rules().stream().anyMatch(rule -> rule.enabled() && predicate.test(rule));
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
