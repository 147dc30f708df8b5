package io.cyxcloud.e2e.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.admin.status.LogRedundancyReader;
import io.cyxcloud.admin.status.core.LogRedundancy;
import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.CommitMarks;
import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.log.ForcedQuorum;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.machine.peer.StableNames;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes one log through growth and losses, with real replicas in this JVM and a busy writer. */
@Tag("faults")
class LogReplicasIT {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    /** Leaves CPU time for the replicas. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

    private static final String TOPIC = "numbers";
    private static final long HIGH_OFFSET = 10_000_000_000L;

    private final AtomicReference<Roster> roster = new AtomicReference<>();
    private final Map<Integer, LogMachine> machines = new TreeMap<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicReference<Exception> writeFailure = new AtomicReference<>();
    private volatile boolean writing = true;
    private long stepStartNs = System.nanoTime();

    @TempDir Path directory;

    @AfterEach
    void stopMachines() {
        writing = false;
        machines.values().forEach(LogMachine::close);
    }

    @Test
    void noAcknowledgedRecordIsLostAsTheLogGrowsAndLosesReplicas() throws Exception {
        roster.set(Roster.of(UUID.randomUUID(), entry(1)));
        StableNames.install(roster::get, 0, "");
        start(1, false, "a");
        createTopics();
        Thread writer = Thread.ofPlatform().daemon().start(this::write);
        awaitLog("one disk", "1 of 1 replica in sync on m1-d1");

        changeAddress(1, "::ffff:127.0.0.1"); // another notation, so it stays reachable

        roster.set(roster.get().withMachine(entry(2)));
        start(2, false, "b");
        awaitLog("a second machine", "2 of 2 replicas in sync on m1-d1, m2-d1");

        stop(1);
        stop(2);
        roster.updateAndGet(all -> all.withMachine(1, one -> one.withState(MachineState.REMOVED)));
        start(2, true, "b", "c", "d", "e");
        String onThreeDisks = "3 of 3 replicas in sync on %s";
        awaitLog("resumed with more disks", onThreeDisks.formatted("m2-d1, m2-d2, m2-d3"));

        startAtHighOffset();

        failWrite(directory.resolve("c/log/m2-d2"), "m2-d2");
        awaitLog("an I/O error", onThreeDisks.formatted("m2-d1, m2-d2, m2-d3"));

        Files.move(directory.resolve("b"), directory.resolve("lost"));
        DirectoryTree.delete(directory.resolve("lost"));
        awaitLog("a lost disk", onThreeDisks.formatted("m2-d2, m2-d3, m2-d4"));

        List<Disk> disks = requireNonNull(machines.get(2)).disks().healthy();
        stop(2);
        step("stopped");
        assertThatThrownBy(() -> ForcedQuorum.plan(roster.get(), 2, disks.subList(0, 1), false))
                .hasMessageContaining("[m2-d3, m2-d4] may have acknowledged writes");
        for (Disk disk : disks) { // as after a power cut
            Files.deleteIfExists(disk.log().resolve(".kafka_cleanshutdown"));
        }
        Files.writeString(directory.resolve("d/log/m2-d3/stamp"), "0");
        Path unassigned = Files.createDirectory(directory.resolve("c/log/m2-d2/unassigned-0"));
        Files.writeString(
                unassigned.resolve("partition.metadata"),
                "version: 0\ntopic_id: " + Uuid.randomUuid());
        Path nameless = directory.resolve("e/log/m2-d4");
        Files.writeString(nameless.resolve("meta.properties"), "");
        start(2, false, "c", "d", "e");
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> new BrokerDirectory(nameless).nodeId().orElseThrow() == 200_041);
        awaitLog(
                "a rollback and a damaged identity", onThreeDisks.formatted("m2-d2, m2-d3, m2-d4"));

        await().atMost(WAIT_MAX)
                .untilAsserted(() ->
                        assertThat(unassigned.getParent())
                                .isDirectoryNotContaining("glob:**/unassigned-0*"));

        Path segment = directory.resolve("c/log/m2-d2/numbers-0/00000000000000000000.log");
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(100), 0);
        }
        await().atMost(WAIT_MAX)
                .until(() -> Files.readAllBytes(segment)[Records.MAGIC_OFFSET] != 0);
        awaitLog("scrubbed", onThreeDisks.formatted("m2-d2, m2-d3, m2-d4"));

        Path cleaned = directory.resolve("d/log/m2-d3/cleaner-offset-checkpoint");
        await().atMost(WAIT_MAX).until(() -> Files.readString(cleaned).contains("compacted"));
        // The survivor must have every record for the comparison at the end.
        writing = false;
        assertThat(writer.join(WAIT_MAX)).isTrue();
        stop(2);
        for (Disk disk : disks.subList(0, 3)) { // the lost disk's successor has no replica
            assertIntact(disk.log());
            assertThat(CommitMarks.read(disk.log()).offsets()).hasSizeGreaterThan(2);
        }
        for (int lost : List.of(3, 4)) {
            roster.updateAndGet(all ->
                    all.withMachine(
                            2,
                            one -> one.withDisk(lost, disk -> disk.withState(DiskState.RETIRED))));
        }
        start(2, true, "c");
        writing = true;
        writer = Thread.ofPlatform().daemon().start(this::write);
        awaitLog("resumed after two of three were lost", "1 of 1 replica in sync on m2-d2");

        writing = false;
        assertThat(writer.join(WAIT_MAX)).isTrue();
        assertThat(readAll()).isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());
        try (RecordCursor log = RecordCursor.committed(BrokerLink.access(kafka()), WAIT_MAX)) {
            assertThat(log.open(new TopicPartition(Topics.AUDIT.name(), 0))).isEqualTo(HIGH_OFFSET);
        }
    }

    @Test
    void aDiskThatTheLogHasLeftReturnsWithANewReplica() throws Exception {
        roster.set(Roster.of(UUID.randomUUID(), entry(1)));
        StableNames.install(roster::get, 0, "");
        start(1, false, "a", "b", "c");
        createTopics();
        Thread writer = Thread.ofPlatform().daemon().start(this::write);
        String onAll = "3 of 3 replicas in sync on m1-d1, m1-d2, m1-d3";
        awaitLog("three disks", onAll);
        Disk away = requireNonNull(machines.get(1)).disks().healthy().getLast();
        stop(1);
        MachineEntry stale = roster.get().machine(1).orElseThrow();
        start(1, false, "a", "b");
        await().atMost(WAIT_MAX).until(() -> !away.holdsLog(roster.get()));
        stop(1);
        for (int port = 1; port <= 100; port++) { // as in starts with only that disk
            stale = stale.withS3Port(port);
        }
        assertThat(away.holdsLog(roster.get().merge(roster.get().withMachine(stale)))).isFalse();

        Path change = Files.createFile(away.log().resolve("changed"));
        assertThat(ForcedQuorum.voters(roster.get(), List.of(away))).isEmpty();
        start(1, false, "a", "b", "c");
        awaitLog("the disk is back", onAll);
        assertThat(change).doesNotExist();
        assertThat(away.holdsLog(roster.get())).isTrue();

        writing = false;
        assertThat(writer.join(WAIT_MAX)).isTrue();
        assertThat(readAll()).isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());
    }

    /** Kafka 4.2 forwards a change of voters to the controller that the broker used last. */
    @Test
    void aVoterIsAddedAfterTheActiveControllerHasChanged() throws Exception {
        roster.set(Roster.of(UUID.randomUUID(), entry(1)));
        StableNames.install(roster::get, 0, "");
        start(1, false, "a", "b", "c");
        LogReplicas log = requireNonNull(machines.get(1)).log();
        try (Admin admin = Admin.create(BrokerLink.access(kafka()).with(Map.of()))) {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            for (QuorumInfo.ReplicaState voter : quorum.voters()) {
                await().atMost(WAIT_MAX).until(() -> log.server(voter.replicaId()).isPresent());
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "" + voter.replicaId());
                admin.incrementalAlterConfigs(Map.of(broker, List.of())).all().get(); // forwarded
            }
            QuorumInfo.ReplicaState leader =
                    quorum.voters().stream()
                            .filter(voter -> voter.replicaId() == quorum.leaderId())
                            .findFirst()
                            .orElseThrow();
            admin.removeRaftVoter(leader.replicaId(), leader.replicaDirectoryId()).all().get();

            // Not through the Admin API, whose other calls make a broker look for the controller.
            ReplicaServer removed = log.server(leader.replicaId()).orElseThrow();
            await().atMost(WAIT_MAX).until(() -> removed.isVoter(leader.replicaId()));
        }
    }

    /** The replicas must then survive every later step with this partition. */
    private void startAtHighOffset() throws Exception {
        KafkaAccess access = BrokerLink.access(kafka());
        List<String> progress = new ArrayList<>();
        try (Admin admin = Admin.create(access.with(Map.of()));
                LogWriter writer = new LogWriter(access, admin, progress::add)) {
            writer.startAt(Map.of(new TopicPartition(Topics.AUDIT.name(), 0), HIGH_OFFSET));
            writer.finish();
            var used =
                    Map.of(
                            new TopicPartition(TOPIC, 0),
                            RecordsToDelete.beforeOffset(-HIGH_OFFSET));
            assertThatThrownBy(() -> admin.deleteRecords(used).all().get())
                    .hasCauseInstanceOf(OffsetOutOfRangeException.class);
        }
        assertThat(progress).contains("padded 1 of 1 offset before the checkpoint");
        step("skipped offsets");
    }

    private static MachineEntry entry(int number) throws IOException {
        var ports = new PortBlock(TestPorts.next(PortBlock.SIZE));
        return MachineEntry.of(number, UUID.randomUUID(), "127.0.0.1", ports, 9_000);
    }

    private void start(int number, boolean resume, String... disks) throws IOException {
        List<Path> paths = Stream.of(disks).map(directory::resolve).toList();
        machines.put(number, LogMachine.start(roster, number, paths, tls(PeerRole.BROKER), resume));
        machines.values().forEach(machine -> machine.learn(roster.get()));
        machines.get(number).awaitReady();
        step("m" + number + " is ready");
    }

    private void stop(int number) {
        requireNonNull(machines.remove(number)).close();
    }

    private TlsFiles tls(PeerRole role) throws IOException {
        return CertificateAuthority.openOrCreate(directory.resolve("pki"), Clock.systemUTC())
                .issueIfAbsent(new PeerIdentity(role, "test"), List.of());
    }

    private CyxConfig.Kafka kafka() throws IOException {
        return new ConfigLoader()
                .set("kafka.bootstrapServers", LogReplicas.bootstrapServers(roster.get()), "test")
                .set("kafka.replicationFactor", "1", "test")
                .set("kafka.partitions", "1", "test")
                .tls(tls(PeerRole.OPERATOR), "test")
                .load()
                .kafka();
    }

    private KafkaProducer<Integer, Integer> producer(Map<String, ?> settings) throws IOException {
        return new KafkaProducer<>(
                BrokerLink.access(kafka()).with(settings),
                new IntegerSerializer(),
                new IntegerSerializer());
    }

    /** Creates the catalogue's topics, the writer's topic and one of Kafka's own. */
    private void createTopics() throws Exception {
        try (BrokerLink link = new BrokerLink(kafka());
                Admin admin = Admin.create(BrokerLink.access(kafka()).with(Map.of()));
                var transactions = producer(Map.of("transactional.id", "test"))) {
            // The controller overrides the replication factor.
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
            var _ = link.createTopics();
            transactions.initTransactions();
            writeCompacted(admin, transactions);
        }
    }

    /** Leaves gaps, empty batches and aborted transactions, none of which is damage. */
    private static void writeCompacted(Admin admin, KafkaProducer<Integer, Integer> producer)
            throws Exception {
        Map<String, String> settings =
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "index.interval.bytes", "1");
        admin.createTopics(List.of(new NewTopic("compacted", 1, (short) 1).configs(settings)))
                .all()
                .get();
        for (int i = 0; i < 12; i++) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("compacted", i % 3, i)).get();
            if (i % 4 == 1) {
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
            }
        }
    }

    private static void assertIntact(Path replica) throws IOException {
        ReplicaFiles files = new ReplicaFiles(replica);
        var partitions =
                ReplicaFiles.partitions(files.metadata().image(), files.summary().id()).keySet();
        assertThat(files.findDamage(partitions, _ -> true)).isEmpty();
    }

    private void changeAddress(int number, String address) throws Exception {
        requireNonNull(machines.get(number)).roster().updateSelf(self -> self.withAddress(address));
        var external = BrokerLink.access(kafka()).with(Map.of());
        external.put("bootstrap.servers", LogReplicas.externalServers(roster.get()));
        try (Admin admin = Admin.create(external)) {
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(admin.describeCluster().nodes().get())
                                    .extracting(Node::host)
                                    .containsExactly(address));
        }
        step("another address");
    }

    /** Keeps a replica from creating a partition, which makes Kafka try to halt this JVM. */
    private void failWrite(Path replica, String name) throws Exception {
        Path obstacle = Files.createFile(replica.resolve("blocked-0"));
        try (LogRedundancyReader reader = new LogRedundancyReader(kafka());
                Admin admin = Admin.create(BrokerLink.access(kafka()).with(Map.of()))) {
            var _ = admin.createTopics(List.of(new NewTopic("blocked", 1, (short) 1)));
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(() -> reader.read().summary().contains(name + " (down)"));
            Files.delete(obstacle);
        }
    }

    /** Writes 0, 1, 2 and so on. A new producer knows the machines that have joined meanwhile. */
    private void write() {
        while (writing) {
            try {
                var producer =
                        producer(
                                Map.of(
                                        "request.timeout.ms", 2_000,
                                        "delivery.timeout.ms", 4_000,
                                        "max.block.ms", 2_000));
                try {
                    while (writing) {
                        producer.send(new ProducerRecord<>(TOPIC, acknowledged.get())).get();
                        acknowledged.incrementAndGet();
                        LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
                    }
                } finally {
                    producer.close(Duration.ZERO);
                }
            } catch (Exception e) {
                writeFailure.set(e);
            }
        }
    }

    /** Waits until all topics and the quorum are on the expected replicas, and writes succeed. */
    private void awaitLog(String step, String summary) throws Exception {
        try (LogRedundancyReader reader = new LogRedundancyReader(kafka());
                Admin admin = Admin.create(BrokerLink.access(kafka()).with(Map.of()))) {
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        LogRedundancy log = reader.read();
                        assertThat(log.summary()).isEqualTo(summary);
                        assertThat(log.replicas()).allMatch(LogRedundancy.Replica::voter);
                        assertThat(log.partitions())
                                .allMatch(
                                        one -> one.minInSync() == Math.min(2, log.replicaCount()));
                        var names =
                                admin.listTopics(new ListTopicsOptions().listInternal(true))
                                        .names();
                        assertThat(admin.describeTopics(names.get()).allTopicNames().get().values())
                                .anyMatch(TopicDescription::isInternal)
                                .flatExtracting(TopicDescription::partitions)
                                .allMatch(one -> one.isr().size() == log.replicaCount());
                    });
        }
        int before = acknowledged.get();
        await("writes; last failure: " + writeFailure.get())
                .atMost(WAIT_MAX)
                .until(() -> acknowledged.get() > before + 1);
        step(step);
    }

    private void step(String name) {
        long nowNs = System.nanoTime();
        System.out.printf("%s: %d ms%n", name, (nowNs - stepStartNs) / 1_000_000);
        stepStartNs = nowNs;
    }

    /** Returns the acknowledged numbers in the order of their first appearance. */
    private List<Integer> readAll() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        List<TopicPartition> partition = List.of(new TopicPartition(TOPIC, 0));
        try (var consumer =
                new KafkaConsumer<>(
                        BrokerLink.access(kafka()).with(Map.of()),
                        new IntegerDeserializer(),
                        new IntegerDeserializer())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = requireNonNull(consumer.endOffsets(partition).get(partition.getFirst()));
            await().pollInSameThread()
                    .atMost(WAIT_MAX)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(one -> numbers.add(one.value()));
                        return consumer.position(partition.getFirst()) >= end;
                    });
        }
        return numbers.stream().distinct().filter(one -> one < acknowledged.get()).toList();
    }
}
