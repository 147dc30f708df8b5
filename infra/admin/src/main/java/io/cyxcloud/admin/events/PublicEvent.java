package io.cyxcloud.admin.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.Redactor;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.runtime.json.EventJson;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A record as the API shows it. Like the archive, it has no secrets, keys, inline data, tags or
 * user metadata.
 */
public record PublicEvent(
        Topic<?> topic, LogPosition position, long timestampMs, Object value, boolean redacted) {
    static final Comparator<PublicEvent> OLDEST_FIRST =
            Comparator.comparingLong(PublicEvent::timestampMs)
                    .thenComparing(event -> event.topic().baseName())
                    .thenComparingInt(event -> event.position().partition())
                    .thenComparingLong(event -> event.position().offset());

    private static final Map<Topic<?>, Function<Object, Optional<Object>>> REDACTORS =
            new ConcurrentHashMap<>();

    /** Shown in place of a record of newer software. */
    record Unreadable(String reason) {}

    /** Returns the event, or empty if it concerns the system bucket. */
    public static Optional<PublicEvent> of(
            Topic<?> topic,
            LogPosition position,
            long timestampMs,
            Supplier<Object> decoder,
            boolean archived) {
        Object value;
        try {
            value = decoder.get();
        } catch (UnknownSchemaException e) {
            return Optional.of(
                    new PublicEvent(
                            topic,
                            position,
                            timestampMs,
                            new Unreadable(String.valueOf(e.getMessage())),
                            false));
        }
        if (isAboutSystemBucket(value)) {
            return Optional.empty();
        }
        Optional<Object> redacted =
                REDACTORS.computeIfAbsent(topic, key -> redactor(key)).apply(value);
        return Optional.of(
                new PublicEvent(
                        topic,
                        position,
                        timestampMs,
                        redacted.orElse(value),
                        archived || redacted.isPresent()));
    }

    /** Returns the values that a search can match. */
    JsonNode fields() {
        JsonNode fields = EventJson.render(value);
        return Json.MAPPER
                .createArrayNode()
                .add(fields)
                .add(EventJson.render(EventSummary.of(value, fields)));
    }

    /** Returns the event and its summary as one line of JSON. */
    public String line() {
        ObjectNode line = EventJson.document(topic, position, timestampMs, value, redacted);
        line.set("summary", EventJson.render(EventSummary.of(value, line.path("value"))));
        return line.toString();
    }

    private static <T> Function<Object, Optional<Object>> redactor(Topic<T> topic) {
        Redactor<T> redactor = new Redactor<>(topic);
        AvroCodec<T> codec = AvroCodec.strict(topic.valueType());
        return value -> redactor.redact(topic.valueType().cast(value)).map(codec::decode);
    }

    private static boolean isAboutSystemBucket(Object value) {
        return switch (value) {
            case ObjectEvent event -> event.bucket().equals(SystemBucket.ID);
            case ObjectCommand.ForBucket command -> command.bucket().equals(SystemBucket.ID);
            default -> false;
        };
    }
}
