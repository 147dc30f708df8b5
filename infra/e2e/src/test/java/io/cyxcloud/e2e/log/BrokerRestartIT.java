package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.DiskJoined;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.shardstore.kafka.EventLogHeartbeats;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills, stops and restarts the embedded broker, which runs as a child process. */
@Tag("faults")
@Tag("long")
class BrokerRestartIT {
    @TempDir private static Path directory;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(directory);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void recordsSurviveBrokerCrashAndReadersResume() throws Exception {
        DiskEvent event =
                new DiskJoined(
                        new DiskId("n1"),
                        new DiskLocation("dc1", "r1"),
                        new DiskEndpoint("127.0.0.1", 7001),
                        1,
                        5);
        EventLogHeartbeats heartbeats = new EventLogHeartbeats(BrokerLink.access(broker.kafka()));
        List<Long> received = new CopyOnWriteArrayList<>();
        var _ =
                heartbeats.subscribe(
                        new DiskId("n1"), heartbeat -> received.add(heartbeat.sequence()));
        sendHeartbeat("n1", 1);
        sendHeartbeat("n2", 2);
        await().atMost(Duration.ofSeconds(60)).until(() -> received.equals(List.of(1L)));
        try (EventLog log =
                new EventLog(
                        BrokerLink.access(broker.kafka()), "it", EventLog.Limits.LOW_LATENCY)) {
            log.append(Topics.DISK_EVENTS, RecordKeys.ofText("n1"), event).get();
        }
        broker.process().close();
        broker.restart();
        EventTail<DiskEvent> tail =
                new EventTail<>(
                        BrokerLink.access(broker.kafka()),
                        Topics.DISK_EVENTS,
                        EventTail.From.BEGINNING);
        List<DiskEvent> read = new ArrayList<>();
        tail.drain((_, _, value) -> read.add(value));
        tail.closeIdle();
        assertThat(read).containsExactly(event);
        sendHeartbeat("n1", 3);
        await().atMost(Duration.ofSeconds(60)).until(() -> received.equals(List.of(1L, 3L)));
        heartbeats.close();
    }

    @Test
    void abortsCrashInterruptedTransactionOnAllPartitions() throws Exception {
        int partitions = 4;
        Producer<byte[], byte[]> interrupted = transactional("cut-off", Duration.ofSeconds(1));
        interrupted.beginTransaction();
        for (int p = 0; p < partitions; p++) {
            interrupted.send(record(p, "half")).get();
        }
        broker.process().close();
        broker.restart();
        try (Producer<byte[], byte[]> next = transactional("next", Duration.ofSeconds(60))) {
            next.beginTransaction();
            for (int p = 0; p < partitions; p++) {
                var _ = next.send(record(p, "whole"));
            }
            next.commitTransaction();
        }
        assertThat(readCommitted(partitions))
                .containsExactlyInAnyOrder("0 whole", "1 whole", "2 whole", "3 whole");
        interrupted.close(Duration.ZERO);
    }

    @Test
    void exitsCleanlyOnSigterm() throws Exception {
        assertThat(broker.process().stop()).isZero();
        broker.restart();
    }

    private Producer<byte[], byte[]> transactional(String id, Duration timeout) {
        Properties properties =
                BrokerLink.access(broker.kafka())
                        .with(
                                Map.of(
                                        "transactional.id",
                                        id,
                                        "transaction.timeout.ms",
                                        Math.toIntExact(timeout.toMillis())));
        Producer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        properties, new ByteArraySerializer(), new ByteArraySerializer());
        producer.initTransactions();
        return producer;
    }

    private static ProducerRecord<byte[], byte[]> record(int partition, String text) {
        return new ProducerRecord<>(
                Topics.PLACEMENTS.name(), partition, null, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads as many committed records as there are partitions, each as "partition text". */
    private List<String> readCommitted(int partitions) {
        List<String> read = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer = broker.reader(Topics.PLACEMENTS, partitions)) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(r ->
                                        read.add(
                                                r.partition()
                                                        + " "
                                                        + new String(
                                                                r.value(),
                                                                StandardCharsets.UTF_8)));
                        return read.size() >= partitions;
                    });
        }
        return read;
    }

    private void sendHeartbeat(String disk, long sequence) throws Exception {
        DiskEndpoint endpoint = new DiskEndpoint("127.0.0.1", 7001);
        Heartbeat heartbeat =
                new Heartbeat(
                        new DiskId(disk),
                        new DiskLocation("dc1", "r1"),
                        endpoint,
                        1,
                        0,
                        0,
                        1,
                        sequence,
                        "",
                        "test",
                        1,
                        "",
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        -1,
                        0,
                        0);
        try (EventLog log =
                new EventLog(
                        BrokerLink.access(broker.kafka()), "it", EventLog.Limits.LOW_LATENCY)) {
            log.append(Topics.HEARTBEATS, RecordKeys.ofText(disk), heartbeat).get();
        }
    }
}
