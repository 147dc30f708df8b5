package io.cyxcloud.events.notification;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Routes matching object events to a notification target.
 *
 * @param id rule id, unique within the bucket
 * @param arn target ARN as submitted, which contains the target name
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
    private static final Pattern MINIO_ARN =
            Pattern.compile("arn:minio:sqs:[^:]*:[^:]+:(webhook|kafka)");

    public NotificationRule {
        events = List.copyOf(events);
    }

    /** Returns the target name, as configured by the operator. */
    public String target() {
        return isMinio() ? arn.split(":", -1)[4] : arn.substring(arn.lastIndexOf(':') + 1);
    }

    /** Returns whether the ARN has MinIO's form, which selects MinIO's messages. */
    public boolean isMinio() {
        return MINIO_ARN.matcher(arn).matches();
    }

    /**
     * Returns the type under which this rule reports an event, or null if it does not. MinIO's
     * clients expect an expiration among the removals.
     */
    public @Nullable EventType match(EventType event, String key) {
        if (covers(event, key)) {
            return event;
        }
        EventType removal =
                switch (event) {
                    case LIFECYCLE_EXPIRATION_DELETE -> EventType.OBJECT_REMOVED_DELETE;
                    case LIFECYCLE_EXPIRATION_MARKER -> EventType.OBJECT_REMOVED_MARKER;
                    default -> null;
                };
        return removal != null && isMinio() && covers(removal, key) ? removal : null;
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
