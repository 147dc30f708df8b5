package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.testkit.cluster.FakeWebhook;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.FilterRule;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;

/**
 * Checks that a bucket's write notifications reach a webhook and its delete notifications reach a
 * topic.
 */
@ExtendWith(SharedCluster.class)
class NotificationIT {
    private static final String TOPIC = SharedCluster.NOTIFICATION_TOPIC;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(60);

    private final MachineCluster cluster;
    private final FakeWebhook webhook;
    private final S3AsyncClient s3;
    private final String bucket;

    NotificationIT(MachineCluster cluster, TestBucketClient objects, FakeWebhook webhook) {
        this.cluster = cluster;
        this.webhook = webhook;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void deliversToWebhookAndTopic() throws Exception {

        configure();
        put("in/a");
        put("out/a");
        s3.copyObject(c ->
                        c.sourceBucket(bucket)
                                .sourceKey("out/a")
                                .destinationBucket(bucket)
                                .destinationKey("in/b"))
                .join();
        await().atMost(DELIVERY_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(received())
                                .containsExactlyInAnyOrder(
                                        "ObjectCreated:Put in/a", "ObjectCreated:Copy in/b"));

        // The webhook receives the event, but the server stops before it commits the offset.
        webhook.respondWith(503);
        put("in/c");
        await().atMost(DELIVERY_TIMEOUT).until(() -> received().contains("ObjectCreated:Put in/c"));
        cluster.close();
        webhook.clear();
        webhook.respondWith(200);
        cluster.start();
        put("in/d");
        await().atMost(DELIVERY_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(received())
                                .containsExactlyInAnyOrder(
                                        "ObjectCreated:Put in/c", "ObjectCreated:Put in/d"));

        s3.deleteObject(b -> b.bucket(bucket).key("out/a")).join();
        assertThat(readTopic()).containsExactly("ObjectRemoved:Delete out/a");
    }

    private void configure() {
        FilterRule prefix = FilterRule.builder().name("Prefix").value("in/").build();
        TopicConfiguration writes =
                TopicConfiguration.builder()
                        .id("writes")
                        .topicArn("arn:aws:sns:us-east-1:000000000000:hook")
                        .events(Event.S3_OBJECT_CREATED)
                        .filter(f -> f.key(k -> k.filterRules(prefix)))
                        .build();
        QueueConfiguration deletions =
                QueueConfiguration.builder()
                        .id("deletions")
                        .queueArn("arn:aws:sqs:us-east-1:000000000000:log")
                        .events(Event.S3_OBJECT_REMOVED)
                        .build();
        assertThatThrownBy(() ->
                        s3.putBucketNotificationConfiguration(b ->
                                        b.bucket(bucket)
                                                .notificationConfiguration(n ->
                                                        n.topicConfigurations(
                                                                writes.toBuilder()
                                                                        .topicArn(
                                                                                "arn:aws:sns:::no")
                                                                        .build())))
                                .join())
                .hasMessageContaining("Unable to validate the following destination");
        s3.putBucketNotificationConfiguration(b ->
                        b.bucket(bucket)
                                .notificationConfiguration(n ->
                                        n.topicConfigurations(writes)
                                                .queueConfigurations(deletions)))
                .join();
        var now = s3.getBucketNotificationConfiguration(b -> b.bucket(bucket)).join();
        assertThat(now.topicConfigurations()).containsExactly(writes);
        assertThat(now.queueConfigurations()).containsExactly(deletions);
    }

    private void put(String key) {
        s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString(key)).join();
    }

    private List<String> readTopic() {
        KafkaAccess kafka = cluster.kafka();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        kafka.with(Map.of("auto.offset.reset", "earliest")),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            // A second request could reach a broker that does not know the new topic yet.
            List<PartitionInfo> partitions =
                    await().atMost(DELIVERY_TIMEOUT)
                            .until(
                                    () -> consumer.listTopics().getOrDefault(TOPIC, List.of()),
                                    found -> !found.isEmpty());
            consumer.assign(
                    partitions.stream()
                            .map(p -> new TopicPartition(p.topic(), p.partition()))
                            .toList());
            List<String> events = new ArrayList<>();
            await().atMost(DELIVERY_TIMEOUT)
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(500))) {
                            events.add(text(Json.MAPPER.readTree(record.value()).at("/Records/0")));
                        }
                        return !events.isEmpty();
                    });
            return events;
        }
    }

    private List<String> received() throws IOException {
        List<String> events = new ArrayList<>();
        for (String body : webhook.bodies()) {
            events.add(text(Json.MAPPER.readTree(body).at("/Records/0")));
        }
        return events;
    }

    private static String text(JsonNode event) {
        return event.at("/eventName").asText() + " " + event.at("/s3/object/key").asText();
    }
}
