package io.cyxcloud.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.RequiredTopic;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChecksTest {
    private static final Path PATH = Path.of("data");
    private static final long GIB = 1L << 30;
    private static final String ALTER =
            "kafka-configs.sh --alter --topic cyx.object-events --add-config ";

    @Test
    void warnsBeforeDiskIsFull() {
        assertThat(MachineChecks.disk(PATH, 50 * GIB, 100 * GIB).grade()).isEqualTo(Grade.OK);
        assertThat(MachineChecks.disk(PATH, 9 * GIB, 100 * GIB).grade()).isEqualTo(Grade.WARNING);
        assertThat(MachineChecks.disk(PATH, GIB - 1, 5 * GIB).grade()).isEqualTo(Grade.PROBLEM);
    }

    @Test
    void slowFlushesMatterOnlyUnderALogReplica() {
        assertThat(FlushCheck.judge(PATH, 4, true).finding()).contains("--metadata-dir");
        assertThat(FlushCheck.judge(PATH, 3.9, true).finding()).endsWith("3.9 ms");
        assertThat(FlushCheck.judge(PATH, 8, false).finding()).endsWith("8.0 ms");
    }

    @Test
    void warnsBeforeCertificateExpires() {
        Instant now = Instant.parse("2026-12-01T00:00:00Z");
        assertThat(CertificateChecks.expiring(PATH, now.plusSeconds(1), now).grade())
                .isEqualTo(Grade.WARNING);
        assertThat(CertificateChecks.expiring(PATH, now.minusSeconds(1), now).grade())
                .isEqualTo(Grade.PROBLEM);
    }

    @Test
    void clockSkewExcludesRoundTrip() {
        assertThat(BrokerChecks.distanceOutside(100, 150, 200)).isZero();
        assertThat(BrokerChecks.distanceOutside(100, 90, 200)).isEqualTo(10);
        assertThat(BrokerChecks.distanceOutside(100, 230, 200)).isEqualTo(30);
        assertThat(BrokerChecks.clocks(30).grade()).isEqualTo(Grade.OK);
        assertThat(BrokerChecks.clocks(2_000).grade()).isEqualTo(Grade.WARNING);
    }

    @Test
    void warnsAboutLowOpenFileLimit() {
        assertThat(MachineChecks.openFiles(1_024).advice()).contains("LimitNOFILE");
        assertThat(MachineChecks.openFiles(65_536).grade()).isEqualTo(Grade.OK);
    }

    @Test
    void topicsThatLoseRecordsAreAProblem() {
        Config set =
                new Config(
                        List.of(
                                new ConfigEntry("retention.ms", "1000"),
                                new ConfigEntry("min.insync.replicas", "1")));
        assertThat(TopicChecks.settings(Topics.OBJECT_EVENTS, 3, set))
                .extracting(Diagnosis::grade, Diagnosis::advice)
                .containsExactlyInAnyOrder(
                        tuple(Grade.PROBLEM, ALTER + "retention.ms=-1"),
                        tuple(Grade.WARNING, ALTER + "min.insync.replicas=2"));
    }

    @Test
    void durabilityDependsOnEveryBrokersDefault() {
        ConfigEntry syncs = new ConfigEntry("log.flush.interval.messages", "1");
        ConfigEntry never = new ConfigEntry(syncs.name(), String.valueOf(Long.MAX_VALUE));
        // a topic's inherited value is that of whichever broker describes it
        var topics = Map.of("__transaction_state", new ConfigEntry("flush.messages", "1"));

        assertThat(DurabilityCheck.evaluate(topics, Map.of("1", syncs, "2", syncs)).grade())
                .isEqualTo(Grade.OK);
        assertThat(DurabilityCheck.evaluate(topics, Map.of("1", never)).grade())
                .isEqualTo(Grade.PROBLEM);
        Diagnosis mixed = DurabilityCheck.evaluate(topics, Map.of("1", syncs, "2", never));
        assertThat(mixed.grade()).isEqualTo(Grade.WARNING);
        assertThat(mixed.finding()).contains("all brokers at once", "__transaction_state");
        assertThat(mixed.advice()).contains("log.flush.interval.messages=1 on broker 2,");
    }

    @Test
    void countsTheReplicasThatATopicReallyHas() {
        List<Node> one = List.of(new Node(1, "here", 9092));
        var topic =
                new TopicDescription(
                        "t", false, List.of(new TopicPartitionInfo(0, one.getFirst(), one, one)));
        var none = new Config(List.of());
        var two = new Config(List.of(new ConfigEntry("min.insync.replicas", "2")));

        assertThat(ReplicaChecks.of(topic, none, 1)).isEmpty();
        assertThat(ReplicaChecks.of(topic, none, 3))
                .extracting(Diagnosis::grade, Diagnosis::finding)
                .containsExactly(tuple(Grade.WARNING, "t has 1 of 3 replicas"));
        assertThat(ReplicaChecks.of(topic, two, 1))
                .extracting(Diagnosis::grade)
                .containsExactly(Grade.PROBLEM);
    }

    @Test
    void aChangelogThatExpiresIsAProblem() {
        var set =
                new Config(
                        List.of(
                                new ConfigEntry("cleanup.policy", "compact,delete"),
                                new ConfigEntry("segment.bytes", "1")));

        assertThat(RequiredTopic.changelogs(new ConfigLoader().load().kafka()))
                .isNotEmpty()
                .allSatisfy(changelog ->
                        assertThat(TopicChecks.settings(changelog, set))
                                .extracting(Diagnosis::grade)
                                .containsExactly(Grade.PROBLEM));
    }

    @Test
    void warnsAboutConnectionsWithoutTls() {
        assertThat(BrokerChecks.encryption(Map.of("security.protocol", "SASL_SSL"))).isEmpty();
        assertThat(BrokerChecks.encryption(Map.of("security.protocol", "SASL_PLAINTEXT")))
                .hasSize(1);
    }

    @Test
    void reportsOutOfSyncReplicas() {
        Node first = new Node(1, "here", 9092);
        Node second = new Node(2, "away", 9092);
        assertThat(replicas(first, List.of(first, second))).isEmpty();
        assertThat(replicas(first, List.of(first))).containsExactly(Grade.WARNING);
        assertThat(replicas(null, List.of())).containsExactly(Grade.PROBLEM);
    }

    private static List<Grade> replicas(@Nullable Node leader, List<Node> inSync) {
        List<Node> all = List.of(new Node(1, "here", 9092), new Node(2, "away", 9092));
        var partition = new TopicPartitionInfo(0, leader, all, inSync);
        var topic = new TopicDescription("t", false, List.of(partition));
        return ReplicaChecks.of(topic, new Config(List.of()), 2).stream()
                .map(Diagnosis::grade)
                .toList();
    }

    @Test
    void unreachableBrokerIsTheOnlyDiagnosis() throws Exception {
        CyxConfig config =
                new ConfigLoader()
                        .set("kafka.bootstrapServers", "127.0.0.1:1", "test")
                        .set("kafka.properties", "security.protocol=PLAINTEXT", "test")
                        .load();
        assertThat(new BrokerChecks(config.kafka()).run())
                .singleElement()
                .satisfies(one -> assertThat(one.grade()).isEqualTo(Grade.PROBLEM))
                .satisfies(
                        one -> assertThat(one.finding()).contains("no response from 127.0.0.1:1"));
    }
}
