package io.cyxcloud.s3.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses and validates the transitions of a lifecycle rule, as S3 does. */
final class TransitionParser {
    static final String CURRENT = "Transition";
    static final String NONCURRENT = "NoncurrentVersionTransition";

    /** S3's minimum storage durations, which one rule must leave between two transitions. */
    private static final Map<String, Integer> STAY_DAYS_MIN =
            Map.of("STANDARD_IA", 30, "ONEZONE_IA", 30, "GLACIER_IR", 90, "GLACIER", 90);

    private TransitionParser() {}

    static LifecycleTransition current(XmlElement action) {
        XmlChildren.requireOnly(action, Set.of("Date", "Days", "StorageClass"));
        String date = action.childText("Date");
        if ((date == null) == (action.child("Days") == null)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return date == null
                ? new LifecycleTransition(target(action), days(action, "Days"), null, 0)
                : new LifecycleTransition(
                        target(action), 0, LifecycleActionParser.midnightMs(date), 0);
    }

    static LifecycleTransition noncurrent(XmlElement action, boolean legacyFormat) {
        XmlChildren.requireOnly(
                action, Set.of("NoncurrentDays", "NewerNoncurrentVersions", "StorageClass"));
        return new LifecycleTransition(
                target(action),
                days(action, "NoncurrentDays"),
                null,
                LifecycleActionParser.newerNoncurrent(action, legacyFormat));
    }

    /** Requires that a rule's transitions follow the waterfall and precede its expirations. */
    static void checkSchedule(LifecycleRule rule) {
        Long expiryDay =
                switch (rule.expiration()) {
                    case AfterDays(int days) -> Long.valueOf(days);
                    case OnDate(long fromMs) -> Long.valueOf(fromMs / Lifecycle.DAY_MS);
                    case ExpiredDeleteMarkers _ -> null;
                    case null -> null;
                };
        Set<String> units = new HashSet<>();
        rule.transitions().forEach(action -> units.add(action.dateMs() == null ? "Days" : "Date"));
        if (expiryDay != null) {
            units.add(rule.expiration() instanceof OnDate ? "Date" : "Days");
        }
        if (units.size() > 1) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Found mixed 'Date' and 'Days' based Expiration and Transition actions in lifecycle rule '%s'"
                            .formatted(rule.id()));
        }
        checkOrder(
                CURRENT, units.contains("Date") ? "Date" : "Days", rule.transitions(), expiryDay);
        checkOrder(
                NONCURRENT,
                "NoncurrentDays",
                rule.noncurrentTransitions(),
                rule.noncurrentDays() == 0 ? null : Long.valueOf(rule.noncurrentDays()));
    }

    private static void checkOrder(
            String kind, String unit, List<LifecycleTransition> actions, @Nullable Long expiryDay) {
        List<LifecycleTransition> sorted =
                actions.stream().sorted(LifecycleTransition.ORDER).toList();
        for (int i = 1; i < sorted.size(); i++) {
            checkStep(kind, unit, sorted.get(i - 1), sorted.get(i));
        }
        if (expiryDay != null && !sorted.isEmpty() && expiryDay <= day(sorted.getLast())) {
            throw invalid(
                    unit,
                    "'%s' in the %s action must be greater than '%s' in the %s action"
                            .formatted(unit, kind.replace(CURRENT, "Expiration"), unit, kind));
        }
    }

    private static void checkStep(
            String kind, String unit, LifecycleTransition first, LifecycleTransition next) {
        String from = first.storageClass();
        if (from.equals(next.storageClass())) {
            throw S3Error.INVALID_REQUEST.failure(
                    "'StorageClass' must be different for '%s' actions in same 'Rule'"
                            .formatted(kind));
        }
        if (!next.canFollow(from)) {
            throw invalid(
                    "StorageClass",
                    "Objects cannot transition from %s to %s".formatted(from, next.storageClass()));
        }
        long gapDays = day(next) - day(first);
        int gapDaysMin = STAY_DAYS_MIN.getOrDefault(from, 1);
        if (gapDays < gapDaysMin) {
            throw invalid(
                    unit,
                    "'%s' in the '%s' action for StorageClass '%s' must be %s than for StorageClass '%s'"
                            .formatted(
                                    unit,
                                    kind,
                                    next.storageClass(),
                                    gapDays < 1 ? "greater" : gapDaysMin + " days more",
                                    from));
        }
    }

    /** Returns the days after the write, or since the epoch for a date. */
    private static long day(LifecycleTransition action) {
        return action.dateMs() == null ? action.days() : action.dateMs() / Lifecycle.DAY_MS;
    }

    private static String target(XmlElement action) {
        String name = XmlChildren.required(action, "StorageClass").text().strip();
        if (!LifecycleTransition.TARGETS.contains(name)) {
            throw S3Error.MALFORMED_XML.failure(
                    "The StorageClass of a transition must be one of "
                            + LifecycleTransition.TARGETS);
        }
        return name;
    }

    private static int days(XmlElement action, String name) {
        long days = XmlChildren.number(action, name);
        if (days < 0 || days > Integer.MAX_VALUE) {
            throw invalid(
                            name,
                            "'%s' in %s action must be nonnegative".formatted(name, action.name()))
                    .with("ArgumentValue", Long.toString(days));
        }
        return (int) days;
    }

    private static S3Exception invalid(String name, String message) {
        return S3Error.INVALID_ARGUMENT.failure(message).with("ArgumentName", name);
    }
}
