package io.cyxcloud.tools.connect;

import io.cyxcloud.events.codec.EventSerde;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.json.EventJson;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

/**
 * Kafka Connect converter that presents event log values to any sink as JSON text: one object per
 * record, with the type as its first field. Thread-safe.
 *
 * <p>A record that CyxCloud did not write becomes a null value, which Connect's {@code Filter} with
 * the {@code RecordIsTombstone} predicate drops. A record of newer software fails the task. Connect
 * passes a converter neither key nor partition, so only the marker header is checked.
 */
public final class EventJsonConverter implements Converter {
    private final Map<String, Deserializer<?>> deserializers = new ConcurrentHashMap<>();

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        if (isKey) {
            throw new DataException(
                    "keys are raw bytes: set"
                            + " key.converter=org.apache.kafka.connect.converters.ByteArrayConverter");
        }
    }

    @Override
    public SchemaAndValue toConnectData(String topic, Headers headers, byte @Nullable [] value) {
        try {
            Object event =
                    deserializers
                            .computeIfAbsent(topic, EventJsonConverter::deserializer)
                            .deserialize(topic, headers, value);
            return event == null
                    ? SchemaAndValue.NULL
                    : new SchemaAndValue(Schema.STRING_SCHEMA, EventJson.render(event).toString());
        } catch (UnreadableRecordException e) {
            throw new DataException(
                    "newer CyxCloud software wrote a record of %s: upgrade this plugin (%s)"
                            .formatted(topic, e.getMessage()),
                    e);
        }
    }

    /** Always throws. Connect workers call the overload with headers. */
    @Override
    public SchemaAndValue toConnectData(String topic, byte @Nullable [] value) {
        throw new DataException("cannot identify a record of " + topic + " without its headers");
    }

    private static Deserializer<?> deserializer(String topic) {
        for (Topic<?> known : Topics.ALL) {
            if (known.name().equals(topic)) {
                return new EventSerde<>(known.valueType()).deserializer();
            }
        }
        throw new DataException(topic + " is not a topic of the event log");
    }

    /** Always throws, because only CyxCloud may write to the event log. */
    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        throw new DataException("Kafka Connect cannot write to " + topic);
    }
}
