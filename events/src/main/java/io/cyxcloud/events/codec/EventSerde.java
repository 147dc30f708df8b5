package io.cyxcloud.events.codec;

import io.apicurio.registry.serde.avro.AvroKafkaDeserializer;
import io.apicurio.registry.serde.avro.AvroKafkaSerializer;
import java.util.Map;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Kafka serde for one sealed type of commands or events. Wraps Apicurio's Avro serde and resolves
 * ids from the bundled schemas. Its bytes are identical to those of {@link AvroCodec}.
 *
 * <p>Given a record's headers, as by a Kafka consumer, the deserializer returns null for padding
 * and for a record without a {@link RecordMarker}. It throws {@link UnreadableRecordException} for
 * other values that it cannot decode. Serializers and deserializers are thread-safe.
 */
public final class EventSerde<T> implements Serde<T> {
    private final AvroCodec<T> codec;

    public EventSerde(Class<T> type) {
        this(AvroCodec.forEvents(type));
    }

    EventSerde(AvroCodec<T> codec) {
        this.codec = codec;
    }

    @Override
    public Serializer<T> serializer() {
        var avro =
                new AvroKafkaSerializer<GenericRecord>(new BundledSchemaResolver<>(codec.bundle()));
        avro.configure(Map.of(), false);
        return new Serializer<>() {
            @Override
            @SuppressWarnings("NullAway") // null is a Kafka tombstone
            public byte[] serialize(String topic, @Nullable T value) {
                return value == null ? null : avro.serialize(topic, codec.toAvro(value));
            }

            @Override
            public byte[] serialize(String topic, Headers headers, @Nullable T value) {
                byte[] bytes = serialize(topic, value);
                if (value != null) {
                    RecordMarker.add(headers, topic, bytes);
                }
                return bytes;
            }

            @Override
            public void close() {
                avro.close();
            }
        };
    }

    @Override
    public Deserializer<T> deserializer() {
        var avro =
                new AvroKafkaDeserializer<GenericRecord>(
                        new BundledSchemaResolver<>(codec.bundle()));
        avro.configure(Map.of(), false);
        return new Deserializer<>() {
            @Override
            @SuppressWarnings("NullAway") // null is a Kafka tombstone
            public T deserialize(String topic, byte @Nullable [] bytes) {
                return bytes == null ? null : read(topic, bytes);
            }

            @Override
            @SuppressWarnings("NullAway") // null tells the consumer to skip the record
            public T deserialize(String topic, Headers headers, byte @Nullable [] bytes) {
                return bytes == null
                                || bytes.length == 0
                                || !RecordMarker.isPresent(headers, topic, bytes)
                        ? null
                        : read(topic, bytes);
            }

            private T read(String topic, byte[] bytes) {
                codec.checkLengths(bytes);
                try {
                    // Apicurio does not resolve a generic record to the reader's schema.
                    return codec.isCurrent(bytes)
                            ? codec.fromAvro(avro.deserialize(topic, bytes))
                            : codec.decode(bytes);
                } catch (UnreadableRecordException e) {
                    throw e;
                } catch (RuntimeException e) {
                    throw new UnreadableRecordException(
                            "a record of " + topic + " cannot be read: " + e.getMessage(), e);
                }
            }

            @Override
            public void close() {
                avro.close();
            }
        };
    }
}
