package io.cyxcloud.events.notification;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Routes matching object events to a notification target.
 *
 * @param id rule id, unique within the bucket
 * @param arn target ARN as submitted; its last part is the target name
 * @param events event types to match; at least one
 * @param prefix required key prefix; null for any
 * @param suffix required key suffix; null for any
 */
public record NotificationRule(
        String id,
        String arn,
        List<EventType> events,
        @Nullable String prefix,
        @Nullable String suffix) {
    public NotificationRule {
        events = List.copyOf(events);
    }

    /** Returns the target name, as configured by the operator. */
    public String target() {
        return arn.substring(arn.lastIndexOf(':') + 1);
    }

    public boolean covers(EventType event, String key) {
        return events.stream().anyMatch(requested -> requested.covers(event))
                && (prefix == null || key.startsWith(prefix))
                && (suffix == null || key.endsWith(suffix));
    }

    /** Returns whether both rules can match the same event for the same key. */
    public boolean overlaps(NotificationRule other) {
        return events.stream()
                        .anyMatch(mine ->
                                other.events.stream()
                                        .anyMatch(theirs ->
                                                mine.covers(theirs) || theirs.covers(mine)))
                && (hasPrefix(prefix, other.prefix) || hasPrefix(other.prefix, prefix))
                && (hasSuffix(suffix, other.suffix) || hasSuffix(other.suffix, suffix));
    }

    private static boolean hasPrefix(@Nullable String longer, @Nullable String shorter) {
        return shorter == null || (longer != null && longer.startsWith(shorter));
    }

    private static boolean hasSuffix(@Nullable String longer, @Nullable String shorter) {
        return shorter == null || (longer != null && longer.endsWith(shorter));
    }
}
