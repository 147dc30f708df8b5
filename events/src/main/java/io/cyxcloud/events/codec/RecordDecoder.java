package io.cyxcloud.events.codec;

import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.RulesRange;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the records of one topic, and separates foreign records from those of newer software.
 * Every consumer of the log uses it, so that all of them skip the same records. Thread-safe.
 *
 * <p>The classification depends only on the record and the topic's partition count:
 *
 * <ol>
 *   <li>A record with a {@link RecordMarker} was written by CyxCloud. If it cannot be decoded, for
 *       any reason, or has later rules, it is <em>newer</em>.
 *   <li>A record without a marker is <em>foreign</em>, whatever it contains.
 *   <li>A record without a key or a value, or on a partition that does not own its subject, is
 *       <em>foreign</em>.
 * </ol>
 */
public final class RecordDecoder<T> {
    private static final Logger LOG = LoggerFactory.getLogger(RecordDecoder.class);

    private final Topic<T> topic;
    private final AvroCodec<T> codec;
    private final Function<byte[], T> decode;
    private final IntSupplier partitionCounter;
    private volatile int partitionCount;

    private RecordDecoder(Topic<T> topic, AvroCodec<T> codec, IntSupplier partitionCounter) {
        this(topic, codec, codec::decodeExactly, partitionCounter);
    }

    private RecordDecoder(
            Topic<T> topic,
            AvroCodec<T> codec,
            Function<byte[], T> decode,
            IntSupplier partitionCounter) {
        this.topic = topic;
        this.codec = codec;
        this.decode = decode;
        this.partitionCounter = partitionCounter;
    }

    /**
     * Creates a decoder for a fold. It accepts only the schemas that are bundled with this
     * software, because state must not lose fields that newer software wrote.
     *
     * @param partitionCount the topic's partition count; called on first need, while decoding
     */
    public static <T> RecordDecoder<T> strict(Topic<T> topic, IntSupplier partitionCount) {
        return new RecordDecoder<>(topic, AvroCodec.strict(topic.valueType()), partitionCount);
    }

    /** Like {@link #strict(Topic, IntSupplier)}, for a topic whose partitions own no state. */
    public static <T> RecordDecoder<T> strict(Topic<T> topic) {
        return strict(topic, withoutPartitionCount(topic));
    }

    /**
     * Creates a decoder that also reads newer schemas if a {@link SchemaSource} has them.
     *
     * @param partitionCount the topic's partition count; called on first need, while decoding
     */
    public static <T> RecordDecoder<T> lenient(Topic<T> topic, IntSupplier partitionCount) {
        return new RecordDecoder<>(topic, AvroCodec.forEvents(topic.valueType()), partitionCount);
    }

    /** Like {@link #lenient(Topic, IntSupplier)}, for a topic whose partitions own no state. */
    public static <T> RecordDecoder<T> lenient(Topic<T> topic) {
        return lenient(topic, withoutPartitionCount(topic));
    }

    /**
     * Returns a decoder that classifies records the same way, but decodes them with Apicurio's
     * deserializer. It is used where events leave CyxCloud, so that those outputs show the same
     * values as any other consumer of the topics would read.
     */
    public RecordDecoder<T> withApicurio() {
        Deserializer<T> apicurio = new EventSerde<>(codec).deserializer();
        return new RecordDecoder<>(
                topic, codec, value -> apicurio.deserialize(topic.name(), value), partitionCounter);
    }

    /**
     * Returns the record's value, or empty if the record is foreign or padding.
     *
     * @throws UnknownSchemaException if newer software wrote the record
     */
    public Optional<T> read(ConsumerRecord<byte[], byte[]> record) {
        return read(
                record.partition(),
                record.offset(),
                record.key(),
                record.value(),
                record.headers());
    }

    /** Like {@link #read(ConsumerRecord)}, but takes the parts of a record. */
    public Optional<T> read(
            int partition,
            long offset,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Headers headers) {
        return switch (classify(partition, key, value, headers)) {
            case Decoded.Valid<T> valid -> Optional.of(valid.value());
            case Decoded.Padding<T> _ -> Optional.empty();
            case Decoded.Foreign<T> foreign -> {
                LOG.debug("skipped {}/{}/{}: {}", topic, partition, offset, foreign.reason());
                yield Optional.empty();
            }
            case Decoded.Newer<T> newer ->
                    throw UnknownSchemaException.at(
                            topic.name(), partition, offset, newer.reason());
        };
    }

    /** Classifies a record. No content of the record makes this method throw. */
    public Decoded<T> classify(ConsumerRecord<byte[], byte[]> record) {
        return classify(record.partition(), record.key(), record.value(), record.headers());
    }

    private Decoded<T> classify(
            int partition, byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        if (value == null) {
            return new Decoded.Foreign<>("the record has no value");
        }
        if (!RecordMarker.isPresent(headers, topic.name(), value)) {
            return new Decoded.Foreign<>(
                    value.length < AvroCodec.HEADER_BYTES || value[0] != AvroCodec.MAGIC
                            ? "the value does not begin with a schema id"
                            : "schema id "
                                    + ByteBuffer.wrap(value).getInt(1)
                                    + " without a valid CyxCloud marker header");
        }
        if (value.length == 0) {
            return new Decoded.Padding<>();
        }
        if (key == null) {
            return new Decoded.Foreign<>("the record has no key");
        }
        int rules = RulesHeader.find(headers, topic.name(), value);
        if (rules > RulesRange.SUPPORTED.newest()) {
            return new Decoded.Newer<>("it needs rules version " + rules);
        }
        T decoded;
        try {
            decoded = decode.apply(value);
        } catch (UnreadableRecordException e) {
            return new Decoded.Newer<>(String.valueOf(e.getMessage()));
        }
        int owner = owner(decoded, partition);
        return owner == partition
                ? new Decoded.Valid<>(decoded)
                : new Decoded.Foreign<>(
                        "%s belongs on partition %d"
                                .formatted(decoded.getClass().getSimpleName(), owner));
    }

    private int owner(T value, int partition) {
        if (!Topics.ownsState(topic)) {
            return partition;
        }
        if (partitionCount == 0) {
            partitionCount = partitionCounter.getAsInt();
        }
        byte[] key = RecordKeys.ofSubject(value);
        return key == null ? partition : RecordKeys.partition(key, partitionCount);
    }

    private static IntSupplier withoutPartitionCount(Topic<?> topic) {
        if (Topics.ownsState(topic)) {
            throw new IllegalArgumentException("decoding " + topic + " needs its partition count");
        }
        return () -> 1;
    }
}
