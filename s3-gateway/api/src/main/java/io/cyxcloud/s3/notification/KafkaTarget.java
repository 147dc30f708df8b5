package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.KafkaAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Produces each message to a Kafka topic, keyed by bucket and object key. Creates the topic on
 * first use.
 */
final class KafkaTarget implements NotificationSink {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
    private static final int BLOCK_MS_MAX = 5_000;
    private static final int REQUEST_MS_MAX = 5_000;
    private static final int DELIVERY_MS_MAX = 20_000;

    private final KafkaAccess kafka;
    private final String topic;
    private final KafkaProducer<byte[], byte[]> producer;
    private volatile boolean exists;

    KafkaTarget(KafkaAccess kafka, String topic) {
        this.kafka = kafka;
        this.topic = topic;
        this.producer =
                new KafkaProducer<>(
                        kafka.with(
                                Map.of(
                                        "client.id",
                                        "cyxcloud-notifications",
                                        "acks",
                                        "all",
                                        "enable.idempotence",
                                        true,
                                        "linger.ms",
                                        0,
                                        "max.block.ms",
                                        BLOCK_MS_MAX,
                                        "request.timeout.ms",
                                        REQUEST_MS_MAX,
                                        "delivery.timeout.ms",
                                        DELIVERY_MS_MAX)),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
    }

    @Override
    public void deliver(String key, String message) throws IOException, InterruptedException {
        try {
            ensureTopic();
            var _ = producer.send(new ProducerRecord<>(topic, bytes(key), bytes(message))).get();
        } catch (ExecutionException | KafkaException e) {
            throw new IOException("topic " + topic + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        producer.close(CLOSE_MAX);
    }

    /** Creates the topic with the brokers' default partition count and replication factor. */
    private synchronized void ensureTopic() throws ExecutionException, InterruptedException {
        if (exists) {
            return;
        }
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            if (!admin.listTopics().names().get().contains(topic)) {
                var _ =
                        admin.createTopics(
                                        List.of(
                                                new NewTopic(
                                                        topic, Optional.empty(), Optional.empty())))
                                .all()
                                .get();
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
        exists = true;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
