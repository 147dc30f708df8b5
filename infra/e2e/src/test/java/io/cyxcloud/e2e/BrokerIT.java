package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.cli.doctor.Diagnosis;
import io.cyxcloud.cli.doctor.DurabilityCheck;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.node.NodeEvent;
import io.cyxcloud.events.node.NodeEvent.NodeJoined;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.broker.TopicDefinition;
import io.cyxcloud.server.process.ChildProcess;
import io.cyxcloud.shardstore.kafka.EventLogHeartbeats;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests the embedded broker, run as a child process that all tests share. */
class BrokerIT {
    private static final ConfigResource OBJECT_EVENTS =
            new ConfigResource(ConfigResource.Type.TOPIC, Topics.OBJECT_EVENTS.name());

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
    void topicsHaveTheirPartitionsAndCreationIsIdempotent() throws Exception {
        try (BrokerLink link = new BrokerLink(broker.kafka())) {
            assertThat(link.createTopics()).isEmpty();
            link.awaitTopics();
            assertThat(link.partitionCounts())
                    .containsEntry(Topics.CLUSTER_MAP, 1)
                    .containsEntry(Topics.OBJECT_COMMANDS, 4)
                    .containsEntry(Topics.PLACEMENTS, 4);
        }
    }

    @Test
    void raisesRecordSizeLimitOfOldTopics() throws Exception {
        ConfigEntry small = new ConfigEntry(TopicDefinition.RECORD_SIZE, "1048588");
        try (Admin admin = Admin.create(BrokerLink.access(broker.kafka()).with(Map.of()));
                BrokerLink link = new BrokerLink(broker.kafka())) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    OBJECT_EVENTS,
                                    List.of(new AlterConfigOp(small, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            awaitRecordSize(admin, small.value());
            assertThat(link.createTopics()).isEmpty();
            awaitRecordSize(admin, String.valueOf(Topics.RECORD_BYTES_MAX));
        }
    }

    @Test
    void doctorReportsWhetherEveryRecordIsSynced() throws Exception {
        ConfigResource brokerOne = new ConfigResource(ConfigResource.Type.BROKER, "1");
        try (Admin admin = Admin.create(BrokerLink.access(broker.kafka()).with(Map.of()))) {
            assertThat(DurabilityCheck.run(admin).grade()).isEqualTo(Diagnosis.Grade.OK);

            assertThat(diagnoseWith(admin, OBJECT_EVENTS, "flush.messages").advice())
                    .endsWith("--topic cyx.object-events --add-config flush.messages=1");

            Diagnosis unsynced = diagnoseWith(admin, brokerOne, "log.flush.interval.messages");
            assertThat(unsynced.finding()).contains("__consumer_offsets, __transaction_state");
            assertThat(unsynced.advice()).contains("log.flush.interval.messages=1 on broker 1");
        }
    }

    /**
     * Returns the diagnosis while a flush interval is set to 1,000 records, then restores the
     * setting.
     */
    private static Diagnosis diagnoseWith(Admin admin, ConfigResource resource, String setting)
            throws Exception {
        ConfigEntry entry = new ConfigEntry(setting, "1000");
        admin.incrementalAlterConfigs(
                        Map.of(
                                resource,
                                List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        try {
            return await().atMost(Duration.ofSeconds(15))
                    .until(
                            () -> DurabilityCheck.run(admin),
                            found -> found.grade() == Diagnosis.Grade.PROBLEM);
        } finally {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    resource,
                                    List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.DELETE))))
                    .all()
                    .get();
            await().atMost(Duration.ofSeconds(15))
                    .until(() -> DurabilityCheck.run(admin).grade() == Diagnosis.Grade.OK);
        }
    }

    private static void awaitRecordSize(Admin admin, String expected) {
        await().atMost(Duration.ofSeconds(15))
                .until(() -> {
                    var described = admin.describeConfigs(List.of(OBJECT_EVENTS)).all().get();
                    ConfigEntry size =
                            described.values().iterator().next().get(TopicDefinition.RECORD_SIZE);
                    return size.value().equals(expected);
                });
    }

    @Test
    void recordsSurviveBrokerCrashAndReadersResume() throws Exception {
        NodeEvent event =
                new NodeJoined(
                        new NodeId("n1"),
                        new NodeLocation("dc1", "r1"),
                        new NodeEndpoint("127.0.0.1", 7001),
                        1,
                        5);
        EventLogHeartbeats heartbeats = new EventLogHeartbeats(BrokerLink.access(broker.kafka()));
        List<Long> received = new CopyOnWriteArrayList<>();
        var _ =
                heartbeats.subscribe(
                        new NodeId("n1"), heartbeat -> received.add(heartbeat.sequence()));
        sendHeartbeat("n1", 1);
        sendHeartbeat("n2", 2);
        await().atMost(Duration.ofSeconds(15)).until(() -> received.equals(List.of(1L)));
        try (EventLog log =
                new EventLog(
                        BrokerLink.access(broker.kafka()), "it", EventLog.Limits.LOW_LATENCY)) {
            log.append(Topics.NODE_EVENTS, RecordKeys.ofText("n1"), event).get();
        }
        broker.process().kill();
        broker.restart();
        EventTail<NodeEvent> tail =
                new EventTail<>(
                        BrokerLink.access(broker.kafka()),
                        Topics.NODE_EVENTS,
                        EventTail.From.BEGINNING);
        List<NodeEvent> read = new ArrayList<>();
        tail.drain((_, _, value) -> read.add(value));
        tail.closeIdle();
        assertThat(read).containsExactly(event);
        sendHeartbeat("n1", 3);
        await().atMost(Duration.ofSeconds(30)).until(() -> received.equals(List.of(1L, 3L)));
        heartbeats.close();
    }

    @Test
    void recordsOfNewerSchemasAreReadableButNotFolded() throws Exception {
        new NewerSchemaScenario(BrokerLink.access(broker.kafka())).run();
    }

    @Test
    void daysAreClosedAndPaidOnce() throws Exception {
        KafkaAccess kafka = BrokerLink.access(broker.kafka());
        UsageStatement statement = new StatementsScenario(kafka).run();
        new SettlementScenario(kafka, statement, directory)
                .run(StatementsScenario.NODE.value(), 10_000);
    }

    @Test
    void abortsCrashInterruptedTransactionOnAllPartitions() throws Exception {
        int partitions = 4;
        Producer<byte[], byte[]> interrupted = transactional("cut-off", Duration.ofSeconds(1));
        interrupted.beginTransaction();
        for (int p = 0; p < partitions; p++) {
            interrupted.send(record(p, "half")).get();
        }
        broker.process().kill();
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

    private void sendHeartbeat(String node, long sequence) throws Exception {
        NodeEndpoint endpoint = new NodeEndpoint("127.0.0.1", 7001);
        Heartbeat heartbeat =
                new Heartbeat(
                        new NodeId(node),
                        new NodeLocation("dc1", "r1"),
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
                        0);
        try (EventLog log =
                new EventLog(
                        BrokerLink.access(broker.kafka()), "it", EventLog.Limits.LOW_LATENCY)) {
            log.append(Topics.HEARTBEATS, RecordKeys.ofText(node), heartbeat).get();
        }
    }

    @Test
    void aStreamsAppStartsWithTheStreamsGroupProtocolAndExactlyOnce() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(
                        Topics.NODE_EVENTS.name(),
                        Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .to(Topics.CLUSTER_MAP.name());
        var properties =
                BrokerLink.access(broker.kafka())
                        .with(
                                Map.of(
                                        "application.id",
                                        "it-streams",
                                        "group.protocol",
                                        "streams",
                                        "processing.guarantee",
                                        "exactly_once_v2",
                                        "default.key.serde",
                                        Serdes.ByteArraySerde.class,
                                        "default.value.serde",
                                        Serdes.ByteArraySerde.class,
                                        "state.dir",
                                        directory.resolve("state").toString()));
        try (KafkaStreams streams = new KafkaStreams(builder.build(), properties)) {
            streams.start();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> streams.state() == KafkaStreams.State.RUNNING);
        }
    }

    @Test
    void exitsCleanlyWhenParentRequestsStop() throws Exception {
        ChildProcess process = broker.process();
        process.requestStop();
        await().atMost(Duration.ofSeconds(15)).until(() -> !process.isAlive());
        assertThat(process.exit().get()).isZero();
        broker.restart();
    }
}
