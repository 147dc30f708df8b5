package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;

import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.FilterRule;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/**
 * Checks that a bucket's write notifications reach a webhook and its delete notifications reach a
 * topic.
 */
final class NotificationScenario implements AutoCloseable {
    private static final String TOPIC = "deletions";
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(60);

    private final HttpServer webhook;
    private final List<String> received = new CopyOnWriteArrayList<>();
    private volatile int responseStatus = 200;

    /** Starts the webhook. It records events even while it responds with errors. */
    NotificationScenario() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        webhook.createContext(
                "/",
                exchange -> {
                    JsonNode event =
                            Json.MAPPER.readTree(exchange.getRequestBody()).at("/Records/0");
                    received.add(text(event));
                    exchange.sendResponseHeaders(responseStatus, -1);
                    exchange.close();
                });
        webhook.start();
    }

    /** Returns the setting that the cluster must be started with. */
    String setting() {
        return "notifications.targets=hook=http://127.0.0.1:%d/,log=kafka:%s"
                .formatted(webhook.getAddress().getPort(), TOPIC);
    }

    void run(TestCluster cluster, S3AsyncClient s3, String bucket) throws Exception {
        s3.createBucket(b -> b.bucket(bucket)).join();
        configure(s3, bucket);
        put(s3, bucket, "in/a");
        put(s3, bucket, "out/a");
        s3.copyObject(c ->
                        c.sourceBucket(bucket)
                                .sourceKey("out/a")
                                .destinationBucket(bucket)
                                .destinationKey("in/b"))
                .join();
        await().atMost(DELIVERY_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(received)
                                .containsExactlyInAnyOrder(
                                        "ObjectCreated:Put in/a", "ObjectCreated:Copy in/b"));

        // The webhook receives the event, but the notifier stops before it commits the offset.
        responseStatus = 503;
        put(s3, bucket, "in/c");
        await().atMost(DELIVERY_TIMEOUT).until(() -> received.contains("ObjectCreated:Put in/c"));
        cluster.roles().stop("notifications");
        received.clear();
        responseStatus = 200;
        cluster.roles().start("notifications");
        put(s3, bucket, "in/d");
        await().atMost(DELIVERY_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(received)
                                .containsExactlyInAnyOrder(
                                        "ObjectCreated:Put in/c", "ObjectCreated:Put in/d"));

        s3.deleteObject(b -> b.bucket(bucket).key("out/a")).join();
        assertThat(readTopic(cluster)).containsExactly("ObjectRemoved:Delete out/a");
    }

    private static void configure(S3AsyncClient s3, String bucket) {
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

    private static void put(S3AsyncClient s3, String bucket, String key) {
        s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString(key)).join();
    }

    private static List<String> readTopic(TestCluster cluster) {
        KafkaAccess kafka = KafkaAccess.of(cluster.roles().ports().bootstrapServers());
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        kafka.with(Map.of("auto.offset.reset", "earliest")),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            await().atMost(DELIVERY_TIMEOUT).until(() -> consumer.listTopics().containsKey(TOPIC));
            consumer.assign(
                    consumer.partitionsFor(TOPIC).stream()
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

    private static String text(JsonNode event) {
        return event.at("/eventName").asText() + " " + event.at("/s3/object/key").asText();
    }

    @Override
    public void close() {
        webhook.stop(0);
    }
}
