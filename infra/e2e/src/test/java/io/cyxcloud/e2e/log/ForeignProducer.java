package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.WriterTimestamps;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.SchemaAdded;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes records to a cluster's topics as another application would. Not thread-safe. */
final class ForeignProducer implements AutoCloseable {
    private static final byte[] KEY = {7};

    private final KafkaAccess kafka;
    private final Producer<byte[], byte[]> producer;
    private final List<String> written = new ArrayList<>();

    ForeignProducer(KafkaAccess kafka) {
        this.kafka = kafka;
        this.producer = producer(Map.of("linger.ms", 0));
    }

    /** Returns the positions of the foreign records, as TOPIC/PARTITION/OFFSET. */
    List<String> written() {
        return written;
    }

    /** Writes every kind of foreign record to the first partition of every topic. */
    void writeEverywhere() throws Exception {
        byte[] schema = AvroCodec.forEvents(SchemaAdded.class).encode(new SchemaAdded("{}"));
        byte[] time = noteTime();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (Topic<?> topic : Topics.ALL) {
            for (byte[] value :
                    Arrays.asList(
                            null,
                            new byte[0],
                            "{\"hello\": 1}".getBytes(StandardCharsets.UTF_8),
                            framed(42),
                            framed((1 << 30) + 42),
                            Arrays.copyOf(time, time.length + 1),
                            topic.equals(Topics.SCHEMAS) ? time : schema)) {
                RecordHeaders headers = new RecordHeaders();
                String id = value == null ? "a/b/c/d" : "a/0/999999/0";
                headers.add("cyx-event-id", id.getBytes(StandardCharsets.UTF_8)).add("cyx", null);
                sent.add(producer.send(new ProducerRecord<>(topic.name(), 0, KEY, value, headers)));
            }
            sent.add(producer.send(new ProducerRecord<>(topic.name(), 0, null, time)));
            sent.add(producer.send(withoutTimestamp(topic)));
        }
        for (Future<RecordMetadata> one : sent) {
            remember(one.get());
        }
    }

    /** Writes a valid event of a stream, but to a partition that does not own it. */
    void abandonOnWrongPartition() throws Exception {
        String topic = Topics.PLACEMENTS.name();
        byte[] value =
                AvroCodec.forEvents(PlacementEvent.class)
                        .encode(
                                new PlacementEvent.StreamAbandoned(
                                        StreamId.pinned(new UUID(1, 1), 2), 1));
        remember(
                producer.send(
                                new ProducerRecord<>(
                                        topic, 0, KEY, value, RecordMarker.of(topic, value)))
                        .get());
    }

    /** Ends the topics' first partitions with a committed and an aborted transaction. */
    void writeTransactions(List<Topic<?>> topics) throws Exception {
        try (Producer<byte[], byte[]> transactional =
                producer(Map.of("transactional.id", "foreign"))) {
            transactional.initTransactions();
            transactional.beginTransaction();
            for (Topic<?> topic : topics) {
                remember(
                        transactional
                                .send(new ProducerRecord<>(topic.name(), 0, KEY, framed(1)))
                                .get());
            }
            transactional.commitTransaction();
            transactional.beginTransaction();
            for (Topic<?> topic : topics) {
                transactional.send(new ProducerRecord<>(topic.name(), 0, KEY, framed(1))).get();
            }
            transactional.abortTransaction();
        }
    }

    /** Writes a record as newer CyxCloud software would: an unknown schema, with the marker. */
    void writeNewer(Topic<?> topic) throws Exception {
        byte[] value = framed((1 << 30) + 42);
        producer.send(
                        new ProducerRecord<>(
                                topic.name(), 0, KEY, value, RecordMarker.of(topic.name(), value)))
                .get();
    }

    /** Writes a valid command to every object partition, as stamped by a broker with this clock. */
    void stampObjectPartitions(long clockMs) throws Exception {
        stampObjectPartitions(clockMs, noteTime());
    }

    /** Sets every object partition's log time, with a confirmation that a broker stamped then. */
    void setLogTime(long clockMs) throws Exception {
        ObjectCommand confirm = new ConfirmTime(new CommandId(UUID.randomUUID()), clockMs);
        stampObjectPartitions(clockMs, AvroCodec.forEvents(ObjectCommand.class).encode(confirm));
    }

    private void stampObjectPartitions(long clockMs, byte[] command) throws Exception {
        String topic = Topics.OBJECT_COMMANDS.name();
        try (WriterTimestamps _ = new WriterTimestamps(kafka, Topics.OBJECT_COMMANDS)) {
            for (int partition = 0; partition < producer.partitionsFor(topic).size(); partition++) {
                RecordMetadata stored =
                        producer.send(
                                        new ProducerRecord<>(
                                                topic,
                                                partition,
                                                clockMs,
                                                KEY,
                                                command,
                                                RecordMarker.of(topic, command)))
                                .get();
                assertThat(stored.timestamp()).isEqualTo(clockMs);
            }
        }
    }

    /** Writes a record with each timestamp to a topic's first partition; returns their offsets. */
    List<Long> stamp(Topic<?> topic, long... stamps) throws Exception {
        List<Long> offsets = new ArrayList<>();
        byte[] padding = {};
        try (WriterTimestamps _ = new WriterTimestamps(kafka, topic)) {
            for (long stampMs : stamps) {
                var record =
                        new ProducerRecord<>(
                                topic.name(),
                                0,
                                stampMs,
                                KEY,
                                padding,
                                RecordMarker.of(topic.name(), padding));
                offsets.add(producer.send(record).get().offset());
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        producer.close();
    }

    private void remember(RecordMetadata at) {
        written.add(at.topic() + "/" + at.partition() + "/" + at.offset());
    }

    private Producer<byte[], byte[]> producer(Map<String, ?> properties) {
        return new KafkaProducer<>(
                kafka.with(properties), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Other clients can send -1; the Java client's constructor rejects it. */
    private static ProducerRecord<byte[], byte[]> withoutTimestamp(Topic<?> topic) {
        return new ProducerRecord<>(topic.name(), 0, KEY, framed(3)) {
            @Override
            public Long timestamp() {
                return -1L;
            }
        };
    }

    private static byte[] noteTime() {
        return AvroCodec.forEvents(ObjectCommand.class)
                .encode(new IdleTick(new CommandId(UUID.randomUUID())));
    }

    /** The usual schema registry framing: a zero byte, the id, and a body. */
    private static byte[] framed(int schemaId) {
        return ByteBuffer.allocate(9).put((byte) 0).putInt(schemaId).putInt(0x06616263).array();
    }
}
