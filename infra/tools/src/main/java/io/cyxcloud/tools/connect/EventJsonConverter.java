package io.cyxcloud.tools.connect;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.json.EventJson;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Kafka Connect converter that presents event log values to any sink as JSON text: one object per
 * record, with the type as its first field. Thread-safe.
 */
public final class EventJsonConverter implements Converter {
    private final Map<String, AvroCodec<?>> codecs = new ConcurrentHashMap<>();

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        if (isKey) {
            throw new DataException(
                    "keys are raw bytes: set"
                        + " key.converter=org.apache.kafka.connect.converters.ByteArrayConverter");
        }
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte @Nullable [] value) {
        if (value == null) {
            return SchemaAndValue.NULL;
        }
        try {
            Object event = codecs.computeIfAbsent(topic, EventJsonConverter::codec).decode(value);
            return new SchemaAndValue(Schema.STRING_SCHEMA, EventJson.render(event).toString());
        } catch (UnreadableRecordException e) {
            throw new DataException(topic + ": " + e.getMessage(), e);
        }
    }

    private static AvroCodec<?> codec(String topic) {
        for (Topic<?> known : Topics.ALL) {
            if (known.name().equals(topic)) {
                return AvroCodec.forEvents(known.valueType());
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
