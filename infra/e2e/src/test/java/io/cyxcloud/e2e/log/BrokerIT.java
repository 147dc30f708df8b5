package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.cli.doctor.Diagnosis;
import io.cyxcloud.cli.doctor.DurabilityCheck;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.log.TopicDefinition;
import io.cyxcloud.testkit.cluster.SharedBroker;
import io.cyxcloud.testkit.cluster.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the embedded broker's topics and settings. */
@ExtendWith(SharedBroker.class)
class BrokerIT {
    private static final ConfigResource OBJECT_EVENTS =
            new ConfigResource(ConfigResource.Type.TOPIC, Topics.OBJECT_EVENTS.name());

    @TempDir private Path directory;
    private final TestBroker broker;

    BrokerIT(TestBroker broker) {
        this.broker = broker;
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
    void topicsAcceptTheLargestRecord() {
        try (Admin admin = Admin.create(BrokerLink.access(broker.kafka()).with(Map.of()))) {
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

    @Test
    void aStreamsAppStartsWithTheStreamsGroupProtocolAndExactlyOnce() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(
                        Topics.DISK_EVENTS.name(),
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
}
