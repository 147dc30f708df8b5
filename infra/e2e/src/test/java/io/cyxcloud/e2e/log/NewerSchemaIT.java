package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LoggedSchemas;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.SchemaAdded;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.testkit.cluster.SharedBroker;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Simulates a newer version that publishes a new schema and writes records with it. This version
 * can then read those records, but does not fold them into state.
 */
@ExtendWith(SharedBroker.class)
class NewerSchemaIT {
    private static final int HEADER_BYTES = 5;
    private static final ChunkEvent EVENT =
            new QuorumSatisfied(new ChunkId(new StreamId(new UUID(1, 2)), 3), 11);

    private final KafkaAccess kafka;

    NewerSchemaIT(TestBroker broker) {
        this.kafka = BrokerLink.access(broker.kafka());
    }

    @Test
    void recordsOfNewerSchemasAreReadableButNotFolded() throws Exception {
        SchemaBundle bundle = SchemaBundle.load();
        AvroCodec<ChunkEvent> codec = new AvroCodec<>(ChunkEvent.class, bundle);
        LoggedSchemas schemas = new LoggedSchemas(kafka);
        assertPublishesOnlyWithinTheLimit(schemas, bundle);
        assertThat(new LoggedSchemas(kafka).publish(bundle)).as("again").isZero();
        bundle.setFallbackSources(List.of(schemas));

        GenericRecord known = read(codec.encode(EVENT), bundle);
        Schema newer =
                new Schema.Parser()
                        .parse(
                                known.getSchema()
                                        .toString()
                                        .replaceFirst(
                                                "\"fields\":\\[",
                                                "\"fields\":[{\"name\":\"mood\",\"type\":\"string\","
                                                        + "\"default\":\"\"},"));
        byte[] written = written(known, newer);
        assertThatThrownBy(() -> codec.decode(written)).isInstanceOf(UnknownSchemaException.class);

        try (EventLog log = new EventLog(kafka, "newer", EventLog.Limits.LOW_LATENCY)) {
            log.append(
                            Topics.SCHEMAS,
                            RecordKeys.ofText(newer.getName()),
                            new SchemaAdded(newer.toString()))
                    .get();
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(15))
                .ignoreException(UnknownSchemaException.class)
                .untilAsserted(() -> assertThat(codec.decode(written)).isEqualTo(EVENT));
        assertThatThrownBy(() -> AvroCodec.strict(ChunkEvent.class).decode(written))
                .isInstanceOf(UnknownSchemaException.class);
    }

    /** The limit counts what the topic already holds. A rejected release appends nothing. */
    private void assertPublishesOnlyWithinTheLimit(LoggedSchemas schemas, SchemaBundle bundle) {
        String earlier = Schema.createEnum("Earlier", null, "test", List.of("A")).toString();
        try (EventLog log = new EventLog(kafka, "earlier", EventLog.Limits.LOW_LATENCY)) {
            log.append(Topics.SCHEMAS, RecordKeys.ofText("Earlier"), new SchemaAdded(earlier))
                    .join();
        }
        long sizeBytes =
                earlier.length()
                        + bundle.schemas().stream()
                                .mapToLong(schema ->
                                        schema.toString().getBytes(StandardCharsets.UTF_8).length)
                                .sum();
        assertThat(sizeBytes).as("one release").isLessThan(LoggedSchemas.BYTES_MAX / 10);

        assertThatThrownBy(() -> schemas.publish(bundle, sizeBytes - 1))
                .hasMessageContainingAll("has reached its limit", "cyxcloud topics create");
        assertThat(schemas.publish(bundle, sizeBytes)).isEqualTo(bundle.size());
        assertThat(schemas.publish(bundle, 0)).as("a full topic that lacks nothing").isZero();
    }

    private static GenericRecord read(byte[] record, SchemaBundle bundle) throws IOException {
        Schema schema = bundle.byId(ByteBuffer.wrap(record, 1, Integer.BYTES).getInt());
        return new GenericDatumReader<GenericRecord>(schema)
                .read(
                        null,
                        DecoderFactory.get()
                                .binaryDecoder(
                                        record, HEADER_BYTES, record.length - HEADER_BYTES, null));
    }

    private static byte[] written(GenericRecord known, Schema newer) throws IOException {
        GenericRecord record = new GenericData.Record(newer);
        known.getSchema()
                .getFields()
                .forEach(field -> record.put(field.name(), known.get(field.name())));
        record.put("mood", "good");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(0);
        bytes.write(ByteBuffer.allocate(Integer.BYTES).putInt(SchemaBundle.idOf(newer)).array());
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
        new GenericDatumWriter<GenericRecord>(newer).write(record, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }
}
