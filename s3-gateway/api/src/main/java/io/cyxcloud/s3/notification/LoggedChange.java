package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change that clients can listen to. The fields are those of {@link ObjectNotification}.
 *
 * @param key empty for a change of a bucket
 * @param attributes those of a written version; otherwise the defaults
 * @param source the topic and partition of the command, as {@code topic/partition}
 * @param sourceOffset the command's offset
 */
public record LoggedChange(
        EventType type,
        BucketId bucket,
        String key,
        @Nullable String version,
        @Nullable Long sizeBytes,
        @Nullable String etag,
        ObjectAttributes attributes,
        RequestOrigin origin,
        long sequencer,
        long atMs,
        String source,
        long sourceOffset) {
    /** Estimates the memory that this value holds. */
    long weightBytes() {
        return 1_000
                + key.length()
                + Stream.of(attributes.headers(), attributes.userMetadata(), attributes.tags())
                        .flatMap(map -> map.entrySet().stream())
                        .mapToLong(
                                entry -> 100L + entry.getKey().length() + entry.getValue().length())
                        .sum();
    }

    ObjectNotification notification(NotificationRule rule, String owner, boolean withMetadata) {
        return new ObjectNotification(
                rule.target(),
                rule.id(),
                Objects.requireNonNull(rule.match(type, key)),
                origin.bucketName(),
                owner,
                key,
                version,
                sizeBytes,
                etag,
                sequencer,
                atMs,
                null,
                null,
                null,
                null,
                origin,
                withMetadata ? TargetMessages.shown(attributes) : Map.of());
    }
}
