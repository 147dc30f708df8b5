package io.cyxcloud.kafka.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.CommitMarks;
import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.kafka.broker.ReplicaSetting;
import io.cyxcloud.kafka.broker.ReplicaSetting.Address;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.testkit.TestAuthority;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs one real replica, to check the hooks in Kafka's broker and the formats of its files. */
class BrokerInternalsIT implements ReplicaServer.Owner {
    private static final String TOPIC = "records";
    private static final String SHARED_THREADS = "(ForkJoinPool|metrics-meter-tick).*";

    private final List<String> failures = new CopyOnWriteArrayList<>();

    @Test
    @Timeout(180)
    void theHooksAreCalledAndKafkasFilesAreUnderstood(@TempDir Path directory) throws Exception {
        Path root = directory.resolve("log");
        TlsFiles tls = new TestAuthority(directory).issue("broker", "b1");
        List<Address> ports = freePorts();
        BrokerDirectory broker = new BrokerDirectory(root);
        broker.formatFirstVoter(1, ports.get(1));
        ReplicaSetting setting = setting(root, ports, tls);
        Map<String, Object> client = new HashMap<>(ClusterTls.clientProperties(Map.of(), tls));
        client.put("bootstrap.servers", ports.get(0).toString());
        try (var thread =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().group(new ThreadGroup("replica")).factory())) {
            thread.submit(
                            () -> {
                                run(setting, client);
                                return true;
                            })
                    .get();
        }

        ReplicaFiles files = new ReplicaFiles(root);
        var partitions = ReplicaFiles.partitions(files.metadata().image(), 1).keySet();
        LogPartition own =
                partitions.stream()
                        .filter(one -> one.topic().equals(TOPIC))
                        .findFirst()
                        .orElseThrow();
        assertThat(failures).isEmpty();
        assertThat(broker.isStoppedCleanly()).isTrue();
        assertThat(broker.nodeId()).hasValue(1);
        assertThat(files.controller().election()).isPresent();
        assertThat(root.resolve("bootstrap.checkpoint")).exists();
        assertThat(files.findDamage(partitions, _ -> true)).isEmpty();
        for (String suffix : SegmentIndexes.SUFFIXES) {
            assertThat(PartitionScan.file(files.directory(own), 0, suffix)).isNotEmptyFile();
        }
        assertThat(files.directory(own).resolve(ReplicaFiles.TOPIC_ID))
                .hasContent(ReplicaFiles.topicIdText(own));
        assertThat(CheckpointTable.read(files.directory(own).resolve(PartitionScan.EPOCHS)))
                .containsKey("0");
        for (String table :
                List.of(ReplicaFiles.STARTS, ReplicaFiles.SYNCED, ReplicaFiles.COMMITTED)) {
            assertThat(CheckpointTable.read(root.resolve(table)).get(ReplicaFiles.row(own)))
                    .as(table)
                    .isPositive();
        }
        assertThat(CommitMarks.read(root).offsets().get(own.markKey())).isGreaterThanOrEqualTo(3);
        List<Long> committed = new ArrayList<>();
        new PartitionRemains(List.of(root), new TopicPartition(TOPIC, 0))
                .read(0, batch -> committed.add(batch.baseOffset()));
        assertThat(committed).doesNotContain(0L, 1L);
    }

    enum Obstacle {
        NO_QUORUM,
        BROKER_PORT_IN_USE,
        CONTROLLER_PORT_IN_USE
    }

    /** A server retries a start for as long as it runs. Each thread would retain its broker. */
    @ParameterizedTest
    @EnumSource
    @Timeout(180)
    void aFailedOrAbortedStartLeavesNoThread(Obstacle obstacle, @TempDir Path directory)
            throws Exception {
        Path root = directory.resolve("log");
        TlsFiles tls = new TestAuthority(directory).issue("broker", "b1");
        List<Address> ports = freePorts();
        if (obstacle == Obstacle.NO_QUORUM) {
            new BrokerDirectory(root).formatObserver(Uuid.randomUuid().toString(), 1);
        } else {
            new BrokerDirectory(root).formatFirstVoter(1, ports.get(1));
        }
        ThreadGroup group = new ThreadGroup("replica");
        var waiting = await().atMost(Duration.ofMinutes(1));
        try (var _ =
                        switch (obstacle) {
                            case NO_QUORUM -> null;
                            case BROKER_PORT_IN_USE -> new ServerSocket(ports.get(0).port());
                            case CONTROLLER_PORT_IN_USE -> new ServerSocket(ports.get(1).port());
                        };
                var thread =
                        Executors.newSingleThreadExecutor(
                                Thread.ofPlatform().group(group).factory())) {
            ReplicaServer server =
                    thread.submit(() -> ReplicaServer.open(setting(root, ports, tls), this)).get();
            var failure = thread.submit(() -> catchThrowable(server::start));
            if (obstacle == Obstacle.NO_QUORUM) {
                waiting.until(() -> {
                    server.abortStart();
                    return failure.isDone();
                });
            }
            assertThat(failure.get()).isNotNull();
            thread.submit(server::stopBroker).get();
            thread.submit(server::stopController).get();
        }

        waiting.untilAsserted(() ->
                assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(one -> group.equals(one.getThreadGroup()))
                        .map(Thread::getName)
                        .allMatch(name -> name.matches(SHARED_THREADS)));
    }

    private static ReplicaSetting setting(Path root, List<Address> ports, TlsFiles tls) {
        return new ReplicaSetting(
                "d1",
                root,
                "127.0.0.1",
                ports.get(0),
                ports.get(1),
                ports.get(2),
                List.of(ports.get(1).toString()),
                tls);
    }

    private void run(ReplicaSetting setting, Map<String, Object> client) throws Exception {
        ReplicaServer server = ReplicaServer.open(setting, this);
        try {
            server.start();
            assertThat(setting.directory().resolve("journal")).exists();
            try (Admin admin = Admin.create(client)) {
                // Kafka itself would reject three replicas on one broker.
                admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
                abortAndAppend(client);
                evictOneMember(server, admin, client);
                admin.deleteRecords(
                                Map.of(
                                        new TopicPartition(TOPIC, 0),
                                        RecordsToDelete.beforeOffset(1)))
                        .all()
                        .get();
            }
            assertThat(server.syncMark()).as("syncs of the journal").isPositive();
            assertThat(server.endOffset(new TopicPartition(TOPIC, 0), 0)).isPresent();
            assertThat(server.confirms(new TopicPartition(TOPIC, 0), 0)).isTrue();
            assertThat(server.confirms(new TopicPartition(TOPIC, 0), -1))
                    .as("an earlier epoch")
                    .isFalse();
            assertThat(server.confirms(new TopicPartition(TOPIC, 1), 0)).as("no replica").isFalse();
        } finally {
            server.stopBroker();
            server.stopController();
        }
    }

    /** Both members keep sending heartbeats, so only the eviction can remove one. */
    private static void evictOneMember(
            ReplicaServer server, Admin admin, Map<String, Object> client) {
        Callable<List<String>> members =
                () ->
                        admin.describeConsumerGroups(List.of(TOPIC)).all().get().values().stream()
                                .flatMap(group -> group.members().stream())
                                .map(MemberDescription::clientId)
                                .toList();
        var waiting = await().pollInSameThread().ignoreExceptions().atMost(Duration.ofMinutes(1));
        try (var stays = member(client, "stays");
                var leaves = member(client, "leaves")) {
            waiting.until(() -> {
                Stream.of(stays, leaves).forEach(one -> one.poll(Duration.ZERO));
                int generation = stays.groupMetadata().generationId();
                return generation > 0 && generation == leaves.groupMetadata().generationId();
            });
            server.evict("another group", _ -> true);
            server.evict(TOPIC, "leaves"::equals);
            waiting.until(members, List.of("stays")::equals);
        }
    }

    private static KafkaConsumer<?, ?> member(Map<String, Object> client, String id) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of("group.id", TOPIC, "client.id", id, "enable.auto.commit", false));
        var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(TOPIC));
        return consumer;
    }

    /** Fills all three indexes: an aborted record, its marker, and a committed record. */
    private static void abortAndAppend(Map<String, Object> client) throws Exception {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("transactional.id", "test");
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            for (Runnable end :
                    List.<Runnable>of(producer::abortTransaction, producer::commitTransaction)) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(TOPIC, new byte[8_192])).get();
                end.run();
            }
        }
    }

    private static List<Address> freePorts() throws IOException {
        try (var a = new ServerSocket(0);
                var b = new ServerSocket(0);
                var c = new ServerSocket(0)) {
            return Stream.of(a, b, c)
                    .map(one -> new Address("127.0.0.1", one.getLocalPort()))
                    .toList();
        }
    }

    @Override
    public void changed() {}

    @Override
    public void failed(String reason) {
        failures.add(reason);
    }

    @Override
    public List<Integer> assignment(List<Integer> voters, int partition) {
        return voters;
    }

    @Override
    public int minInSync(List<Integer> voters) {
        return 1;
    }
}
