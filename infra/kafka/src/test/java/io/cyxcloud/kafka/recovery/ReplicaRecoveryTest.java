package io.cyxcloud.kafka.recovery;

import static io.cyxcloud.kafka.recovery.LogPartition.CONTROLLER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.kafka.broker.CommitMarks;
import io.cyxcloud.kafka.broker.MetadataLog;
import io.cyxcloud.kafka.recovery.ReplicaRecovery.IncompleteException;
import io.cyxcloud.kafka.recovery.ReplicaRecovery.Peer;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Repetitions;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the files of three replicas, and expects the original bytes after their recovery. */
class ReplicaRecoveryTest {
    private static final LogPartition PLAIN =
            new LogPartition("plain", 0, "q1Sh3r9xTzK7bM2vLw8YdA", false);
    private static final LogPartition COMPACTED =
            new LogPartition("compacted", 0, "Zp4nC6uJQeG0tH5yRk1XfQ", true);
    private static final LogPartition HEARTBEATS =
            new LogPartition("cyx.heartbeats", 0, "m8Vb2aWsR4iN9oE7cD3lUg", false);
    private static final List<LogPartition> TOPICS = List.of(PLAIN, COMPACTED, HEARTBEATS);
    private static final List<LogPartition> ALL = List.of(CONTROLLER, PLAIN, COMPACTED, HEARTBEATS);
    private static final int BATCH_COUNT = 24;
    private static final int ROUNDS = Repetitions.of("seeds", 15, 300);

    private final Random random = new Random(Seeds.next());
    private final Map<LogPartition, List<MemoryRecords>> history = new HashMap<>();
    private final Map<LogPartition, MemoryRecords> original = new HashMap<>();
    private final List<TestReplica> replicas = new ArrayList<>();

    @TempDir Path directory;

    @Test
    void intactFilesAreNotReported() throws IOException {
        create(true);
        // As after a restart, if all records were deleted but their segment remains.
        CheckpointTable.write(
                replicas.getFirst().files().directory(PLAIN).resolve(PartitionScan.EPOCHS),
                Map.of());
        assertThat(replicas.getFirst().files().findDamage(TOPICS, _ -> true)).isEmpty();
    }

    @Test
    void deletedRecordsThatACrashBringsBackRegainTheirEpochs() throws IOException {
        create(false);
        ReplicaFiles files = replicas.getFirst().files();
        Path epochs = files.directory(PLAIN).resolve(PartitionScan.EPOCHS);
        Map<String, Long> complete = CheckpointTable.read(epochs);
        var log = files.scanner().open(PLAIN).readFrom(0).copy();
        for (Map<String, Long> trimmed :
                List.of(
                        Map.<String, Long>of(),
                        Map.of(String.valueOf(log.lastEpoch()), log.end()))) {
            CheckpointTable.write(epochs, trimmed);
            recoverAll();
            assertThat(CheckpointTable.read(epochs)).isEqualTo(complete);
            CheckpointTable.write(epochs, trimmed);
            files.restoreEpochs();
            assertThat(CheckpointTable.read(epochs)).as("a separate broker").isEqualTo(complete);
        }
    }

    @Test
    void theIndexOfOnePaddingRecordIsIntact() throws IOException {
        TestReplica replica = TestReplica.create(directory.resolve("padded"), 1);
        var padding = new SimpleRecord(0, new byte[0]);
        replica.write(
                PLAIN, List.of(MemoryRecords.withRecords(7, Compression.NONE, 1, padding)), 1);
        replica.stopCleanly(List.of(PLAIN));
        assertThat(replica.files().scanner().open(PLAIN).readFrom(0).damage()).isEmpty();
    }

    /** Each replica has its old segment, none or the new one. The leader comes first. */
    @Test
    void aCrashWhileAnEmptyPartitionSkipsOffsetsIsNoLoss() throws IOException {
        long high = 10_000_000_000L;
        for (List<List<Long>> bases :
                List.of(
                        List.of(List.<Long>of(), List.of(0L), List.of(0L)),
                        List.of(List.of(high), List.of(0L), List.of(0L)),
                        List.of(List.of(high), List.<Long>of(), List.of(0L)),
                        List.of(List.of(high), List.of(high), List.<Long>of()))) {
            for (int first = 0; first < 3; first++) {
                create(false);
                for (int i = 0; i < 3; i++) {
                    Path partition = replicas.get(i).files().directory(PLAIN);
                    DirectoryTree.delete(partition);
                    replicas.get(i).write(PLAIN, List.of(), 1);
                    for (long base : bases.get(i)) {
                        Files.createFile(PartitionScan.file(partition, base, ".log"));
                    }
                }
                Collections.rotate(replicas, first);
                for (TestReplica replica : replicas) {
                    recover(replica, replicas);
                    PartitionScan scan = replica.files().scanner().open(PLAIN).readFrom(0);
                    assertThat(scan.damage()).isEmpty();
                    assertThat(scan.copy().end()).isEqualTo(bases.getFirst().isEmpty() ? 0 : high);
                }
            }
        }
    }

    @Test
    void aSearchPausesAndStopsWithinAPartition() throws IOException {
        TestReplica replica = TestReplica.create(directory.resolve("large"), 1);
        var record = new SimpleRecord(new byte[ReplicaFiles.STEP_BYTES / 2]);
        replica.write(
                PLAIN,
                LongStream.range(0, 6)
                        .mapToObj(offset ->
                                MemoryRecords.withRecords(offset, Compression.NONE, 1, record))
                        .toList(),
                6);
        replica.commit(PLAIN);
        replica.stopCleanly(List.of());
        List<Long> steps = new ArrayList<>();
        assertThat(replica.files().findDamage(List.of(PLAIN), steps::add)).isEmpty();
        assertThat(steps).hasSize(3);
        assertThat(replica.files().findDamage(List.of(PLAIN), bytes -> !steps.add(bytes)))
                .isEmpty();
        assertThat(steps).hasSize(4);
    }

    @Test
    void anyDamageToOneReplicaIsRepairedAndDoesNotSpread() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            create(random.nextBoolean());
            int oneIn = 1 + random.nextInt(6);
            List<FileDamage> kinds = List.of(FileDamage.values());
            int kind = random.nextInt(2 * kinds.size());
            for (Path file : FileDamage.filesIn(replicas.getFirst().root())) {
                if (!file.endsWith("meta.properties") && random.nextInt(oneIn) == 0) {
                    kinds.get(kind < kinds.size() ? kind : random.nextInt(kinds.size()))
                            .apply(file, random);
                }
            }
            recoverAll();
        }
    }

    @Test
    void damageToTheOffsetsAndEpochsThatNoChecksumCoversIsRepaired() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            create(random.nextBoolean());
            for (LogPartition partition : ALL) {
                int batch = random.nextBoolean() ? BATCH_COUNT - 1 : random.nextInt(BATCH_COUNT);
                // An offset that moves within a gap of a compacted log keeps its order, and stays
                // unnoticed.
                int field =
                        List.of(0, 6, partition.compacted() ? 5 : 7, 11, 12, 15, 16)
                                .get(random.nextInt(7));
                TestReplica victim = replicas.get(random.nextInt(3));
                victim.flip(
                        partition, 8L * (position(partition, batch) + field) + random.nextInt(8));
                if (random.nextBoolean()) {
                    Files.delete(victim.files().directory(partition).resolve(PartitionScan.EPOCHS));
                }
            }
            recoverAll();
        }
    }

    @Test
    void replicasThatAreAllDamagedCompleteEachOther() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            create(random.nextBoolean());
            for (LogPartition partition : ALL) {
                for (int i = 0; i < 3; i++) {
                    corrupt(replicas.get(i), partition, 8 * i + random.nextInt(8));
                }
            }
            recoverAll();
        }
    }

    @Test
    void aTailThatEndsWithAWholeBatchIsFoundByComparison() throws IOException {
        create(false);
        for (LogPartition partition : ALL) {
            rewrite(replicas.getFirst(), partition, batches(partition).subList(0, 2));
        }
        recover(replicas.getFirst(), replicas.subList(0, 2));
        replicas.subList(1, 3).clear();
        assertIntact();
    }

    @Test
    void aCutAfterTheLastCheckpointWaitsForTheOnlyOtherCopy() throws IOException {
        for (LogPartition partition : List.of(PLAIN, CONTROLLER)) {
            for (boolean losesMarks : List.of(false, true)) {
                create(false);
                TestReplica own = replicas.getFirst();
                own.commit(partition);
                if (losesMarks) {
                    Files.delete(own.root().resolve(CommitMarks.FILE_NAME));
                }
                for (TestReplica shorter : replicas.subList(0, 2)) {
                    rewrite(shorter, partition, batches(partition).subList(0, BATCH_COUNT - 1));
                }

                assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
                recoverAll();
            }
        }
    }

    @Test
    void theOnlyReplicaDoesNotTakeACommittedBatchForATornWrite() throws IOException {
        create(false);
        replicas.subList(1, 3).clear();
        TestReplica own = replicas.getFirst();
        own.commit(PLAIN);
        corrupt(own, PLAIN, BATCH_COUNT - 1);

        assertRefused(own, replicas, IncompleteException.Kind.RECORDS_LOST);
    }

    @Test
    void aLostJournalNeedsEveryOtherReplica() throws IOException {
        create(false);
        TestReplica own = replicas.getFirst();
        Path needed = Files.createFile(own.root().resolve("journal-needed"));
        assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
        recoverAll();
        assertThat(needed).doesNotExist();

        for (TestReplica replica : replicas) {
            Files.createFile(replica.root().resolve("journal-needed"));
        }
        assertRefused(own, replicas, IncompleteException.Kind.RECORDS_LOST);
        replicas.retainAll(List.of(own));
        assertRefused(own, replicas, IncompleteException.Kind.RECORDS_LOST);
    }

    @Test
    void committedRecordsThatTheOthersHaveOverwrittenAreNotLeftToKafka() throws IOException {
        create(false);
        TestReplica own = replicas.getFirst();
        own.commit(PLAIN);
        List<MemoryRecords> diverged = new ArrayList<>(batches(PLAIN).subList(0, 4));
        diverged.add(batch(diverged.getLast().firstBatch().nextOffset(), 99, new byte[1]));

        rewrite(replicas.get(1), PLAIN, diverged);
        recover(own, replicas);
        rewrite(replicas.get(2), PLAIN, diverged);
        assertRefused(own, replicas, IncompleteException.Kind.DIVERGED);
    }

    @Test
    void aReplicaThatNeedsEveryVoterDoesNotLeaveOutOneThatFails() throws IOException {
        create(true);
        TestReplica own = replicas.getFirst();
        Files.delete(own.files().directory(CONTROLLER).resolve("quorum-state"));
        List<Peer> peers = peers(own, replicas);
        Files.createDirectory(replicas.getLast().root().resolve(ReplicaFiles.STARTS));

        assertThatThrownBy(() -> recover(own, peers, 3))
                .hasMessage("its vote is damaged, and one is away");
        assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
    }

    @Test
    void aSegmentThatCannotBeReadIsReplaced() throws IOException {
        create(false);
        Path segment = replicas.getFirst().segments(PLAIN).getLast();
        Files.delete(segment);
        Files.createSymbolicLink(segment, directory); // it opens, but every read fails
        recoverAll();
    }

    @Test
    void aPeerThatFailsIsLeftOut() throws IOException {
        create(true);
        TestReplica own = replicas.getFirst();
        corrupt(own, PLAIN, 3);
        List<Peer> peers = peers(own, replicas);
        Files.createDirectory(replicas.removeLast().root().resolve(ReplicaFiles.STARTS));
        assertThat(recover(own, peers, 3)).hasSize(1);
        assertIntact();
    }

    @Test
    void partitionsThatKafkaIsDiscardingKeepNoMalformedFile() throws IOException {
        create(false);
        Path deleted = Files.createDirectory(replicas.getFirst().root().resolve("old-0.1f-delete"));
        Path unassigned = Files.createDirectory(deleted.resolveSibling("old-1"));
        for (String name : List.of(ReplicaFiles.TOPIC_ID, PartitionScan.EPOCHS, "0.log")) {
            Files.createFile(deleted.resolve(name));
            Files.createFile(unassigned.resolve(name));
        }
        recoverAll();
        assertThat(deleted).doesNotExist();
        assertThat(PartitionScan.names(unassigned)).containsExactly("0.log");
    }

    @Test
    void aLostTailNeedsEveryVoterButAGapDoesNot() throws IOException {
        create(true);
        TestReplica own = replicas.getFirst();
        corrupt(own, PLAIN, 3);
        recover(own, replicas.subList(0, 2));
        corrupt(own, PLAIN, BATCH_COUNT - 1);
        assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
        recoverAll();
    }

    @Test
    void aRecordWithoutAnIntactCopyStopsTheReplicaAndCutsNothing() throws IOException {
        create(false);
        for (TestReplica replica : replicas) {
            corrupt(replica, PLAIN, 5);
        }
        assertRefused(replicas.getFirst(), replicas, IncompleteException.Kind.RECORDS_LOST);
    }

    @Test
    void theOnlyReplicaSurvivesTornWritesLostHeartbeatsAndWrongDerivedFiles() throws IOException {
        create(false);
        replicas.subList(1, 3).clear();
        TestReplica own = replicas.getFirst();
        Files.write(own.segments(PLAIN).getLast(), new byte[100], StandardOpenOption.APPEND);
        Files.writeString(
                own.files().directory(PLAIN).resolve(PartitionScan.EPOCHS), "0\n1\n77 0\n");
        // A hole in the last segment would count as a torn tail, as in the next test.
        rewrite(own, HEARTBEATS, List.of());
        own.write(HEARTBEATS, batches(HEARTBEATS), BATCH_COUNT / 2);
        corrupt(own, HEARTBEATS, 5);
        original.put(
                HEARTBEATS,
                MemoryRecords.readableRecords(
                        own.records(HEARTBEATS)
                                .buffer()
                                .position(position(HEARTBEATS, 6))
                                .slice()));
        recoverAll();
    }

    @Test
    void aHoleInUnsyncedHeartbeatsNeedsNoOtherCopyAndKeepsTheEarlierOnes() throws IOException {
        create(false);
        int torn = batches(HEARTBEATS).size() - 2;
        List<TestReplica> survivors = replicas.subList(0, 2);
        for (TestReplica replica : survivors) {
            // A roll syncs its segment, so a power cut can leave a hole only in the last one.
            rewrite(replica, HEARTBEATS, batches(HEARTBEATS));
            corrupt(replica, HEARTBEATS, torn);
        }
        recover(survivors.getFirst(), survivors);
        assertThat(survivors.getFirst().records(HEARTBEATS).buffer())
                .isEqualTo(
                        requireNonNull(original.get(HEARTBEATS))
                                .buffer()
                                .limit(position(HEARTBEATS, torn)));
    }

    @Test
    void aLostSegmentIsNotMistakenForCompaction() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            create(false);
            TestReplica own = replicas.getFirst();
            rewrite(own, COMPACTED, List.of());
            own.write(COMPACTED, batches(COMPACTED), 6);
            long lost = batches(COMPACTED).get(6).firstBatch().baseOffset();
            for (String suffix : List.of(".log", ".index", ".timeindex")) {
                Files.delete(PartitionScan.file(own.files().directory(COMPACTED), lost, suffix));
            }
            recoverAll();
        }
    }

    @Test
    void wrongCheckpointsDeleteNothing() throws IOException {
        create(true);
        Path starts = replicas.getFirst().root().resolve(ReplicaFiles.STARTS);
        CheckpointTable.write(starts, Map.of("plain 0", 20L, "compacted 0", 9_000L));
        for (String name : List.of(ReplicaFiles.SYNCED, ReplicaFiles.COMMITTED)) {
            CheckpointTable.write(starts.resolveSibling(name), Map.of("plain 0", 9_000L));
        }
        recoverAll();
        assertThat(CheckpointTable.read(starts)).isEmpty();
    }

    @Test
    void aDivergingHistoryIsLeftToKafka() throws IOException {
        create(false);
        List<MemoryRecords> diverged = new ArrayList<>(batches(PLAIN).subList(0, 4));
        diverged.add(batch(diverged.getLast().firstBatch().nextOffset(), 99, new byte[1]));
        TestReplica own = replicas.getFirst();
        rewrite(own, PLAIN, diverged);
        MemoryRecords before = own.records(PLAIN);
        for (TestReplica replica : replicas) {
            recover(replica, replicas);
            assertThat(replica.records(PLAIN))
                    .isEqualTo(replica.equals(own) ? before : original.get(PLAIN));
        }
    }

    @Test
    void aReplicaThatForgotItsVoteSkipsThatEpoch() throws IOException {
        create(false);
        TestReplica own = replicas.getFirst();
        replicas.getLast().files().controller().enterEpoch(50);
        Files.delete(own.files().directory(CONTROLLER).resolve("quorum-state"));
        assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
        recover(own, replicas);
        assertThat(own.files().summary().epoch()).isEqualTo(51);
    }

    @Test
    void anObserverNeverStartsInALaterEpochThanTheVoters() throws IOException {
        create(false);
        TestReplica own = replicas.getFirst();
        var voter = new VotersRecord.Voter().setVoterId(replicas.getLast().files().summary().id());
        List<MemoryRecords> log = new ArrayList<>(batches(CONTROLLER));
        log.add(
                MemoryRecords.withVotersRecord(
                        log.getLast().firstBatch().nextOffset(),
                        0,
                        log.getLast().firstBatch().partitionLeaderEpoch(),
                        ByteBuffer.allocate(1_024),
                        new VotersRecord().setVoters(List.of(voter))));
        for (TestReplica replica : replicas) {
            rewrite(replica, CONTROLLER, log);
        }
        recover(own, replicas);

        own.files().controller().enterEpoch(10);
        assertRefused(own, replicas, IncompleteException.Kind.CONTROLLER_LOG_LOST);
        Files.delete(own.files().directory(CONTROLLER).resolve("quorum-state"));
        assertRefused(own, replicas, IncompleteException.Kind.CONTROLLER_LOG_LOST);
    }

    @ParameterizedTest
    @ValueSource(ints = {BATCH_COUNT / 2, BATCH_COUNT})
    void aDamagedTailThatNoOtherReplicaReceivedIsDropped(int sharedCount) throws IOException {
        create(false);
        List<MemoryRecords> agreed = new ArrayList<>();
        List<MemoryRecords> appended = new ArrayList<>();
        for (int i = 0; i < BATCH_COUNT; i++) {
            agreed.add(batch(i, i < sharedCount ? 1 : 2, new byte[1]));
        }
        for (int i = 0; i < sharedCount + 4; i++) {
            appended.add(batch(i, 1, new byte[1]));
        }
        TestReplica own = replicas.getFirst();
        for (TestReplica replica : replicas) {
            rewrite(replica, PLAIN, replica.equals(own) ? appended : agreed);
        }
        original.put(PLAIN, replicas.getLast().records(PLAIN));
        history.put(PLAIN, appended);
        corrupt(own, PLAIN, sharedCount + 1);

        assertRefused(own, replicas.subList(0, 2), IncompleteException.Kind.PEER_MISSING);
        recover(replicas.getLast(), replicas);
        recoverAll();
    }

    private void assertRefused(
            TestReplica own, List<TestReplica> reachable, IncompleteException.Kind kind)
            throws IOException {
        MemoryRecords before = own.records(PLAIN);
        assertThatThrownBy(() -> recover(own, reachable))
                .isInstanceOfSatisfying(
                        IncompleteException.class, e -> assertThat(e.kind()).isEqualTo(kind));
        assertThat(own.records(PLAIN)).isEqualTo(before);
    }

    private void recoverAll() throws IOException {
        Collections.shuffle(replicas, random);
        for (TestReplica replica : replicas) {
            recover(replica, replicas);
        }
        assertIntact();
    }

    private void recover(TestReplica own, List<TestReplica> reachable) throws IOException {
        var _ = recover(own, peers(own, reachable), replicas.size());
    }

    private static List<String> recover(TestReplica own, List<Peer> peers, int voterCount)
            throws IOException {
        return new ReplicaRecovery(
                        own.files(),
                        peers,
                        (_, read, needsAll) ->
                                Optional.of("one is away")
                                        .filter(_ -> needsAll && read.size() + 1 < voterCount))
                .run(false);
    }

    private static List<Peer> peers(TestReplica own, List<TestReplica> reachable)
            throws IOException {
        List<Peer> peers = new ArrayList<>();
        for (TestReplica other : reachable) {
            if (!other.equals(own)) {
                peers.add(new Peer(other.files(), other.files().summary()));
            }
        }
        return peers;
    }

    private void assertIntact() throws IOException {
        for (TestReplica replica : replicas) {
            for (LogPartition partition : ALL) {
                PartitionScan scan = replica.files().scanner().open(partition).readFrom(0);
                assertThat(replica.records(partition))
                        .as("%s: %s", scan.directory(), scan.copy())
                        .isEqualTo(original.get(partition));
                assertThat(scan.hasLostRecords())
                        .as("%s: %s", scan.directory(), scan.copy())
                        .isFalse();
                assertThat(scan.segments())
                        .as("an index is right, or left for Kafka to build")
                        .allMatch(one ->
                                one.hasIntactIndexes()
                                        || Files.notExists(
                                                PartitionScan.file(
                                                        scan.directory(), one.base(), ".index")));
            }
        }
    }

    private void corrupt(TestReplica replica, LogPartition partition, int batch)
            throws IOException {
        replica.flip(
                partition,
                8L * (position(partition, batch) + DefaultRecordBatch.RECORD_BATCH_OVERHEAD));
    }

    private static void rewrite(
            TestReplica replica, LogPartition partition, List<MemoryRecords> batches)
            throws IOException {
        for (String name : PartitionScan.names(replica.files().directory(partition))) {
            if (name.startsWith("0")) {
                Files.delete(replica.files().directory(partition).resolve(name));
            }
        }
        replica.write(partition, batches, BATCH_COUNT);
    }

    private int position(LogPartition partition, int batch) {
        return batches(partition).stream().limit(batch).mapToInt(MemoryRecords::sizeInBytes).sum();
    }

    private List<MemoryRecords> batches(LogPartition partition) {
        return requireNonNull(history.get(partition));
    }

    private void create(boolean isClean) throws IOException {
        ALL.forEach(partition -> history.put(partition, randomHistory(partition)));
        replicas.clear();
        for (int id = 0; id < 3; id++) {
            TestReplica replica =
                    TestReplica.create(
                            Files.createTempDirectory(directory, "replica" + id + "-"), id);
            for (LogPartition partition : ALL) {
                replica.write(partition, batches(partition), 5 + random.nextInt(BATCH_COUNT));
                original.put(partition, replica.records(partition));
            }
            if (isClean) {
                replica.stopCleanly(TOPICS);
            }
            replicas.add(replica);
        }
    }

    private List<MemoryRecords> randomHistory(LogPartition partition) {
        List<ApiMessage> metadata = new ArrayList<>();
        for (LogPartition topic : TOPICS) {
            Uuid id = Uuid.fromString(topic.topicId());
            metadata.add(new TopicRecord().setName(topic.topic()).setTopicId(id));
            metadata.add(
                    new PartitionRecord()
                            .setTopicId(id)
                            .setPartitionId(0)
                            .setReplicas(List.of(0, 1, 2))
                            .setIsr(List.of(0, 1, 2)));
        }
        metadata.add(
                new ConfigRecord()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(COMPACTED.topic())
                        .setName("cleanup.policy")
                        .setValue("compact"));
        List<MemoryRecords> batches = new ArrayList<>();
        long offset = 0;
        int epoch = 1;
        for (int i = 0; i < BATCH_COUNT; i++) {
            batches.add(
                    partition.equals(CONTROLLER)
                            ? batch(
                                    offset,
                                    epoch,
                                    MetadataLog.encode(
                                            i < metadata.size()
                                                    ? metadata.get(i)
                                                    : new NoOpRecord(),
                                            (short) 0))
                            : batch(
                                    offset,
                                    epoch,
                                    new byte[1 + random.nextInt(3)][random.nextInt(50)]));
            // Compaction never reaches the newest records.
            offset =
                    batches.getLast().firstBatch().nextOffset()
                            + (partition.compacted() && i < BATCH_COUNT - 4
                                    ? random.nextInt(3)
                                    : 0);
            epoch += random.nextInt(5) == 0 ? 1 : 0;
        }
        return batches;
    }

    private static MemoryRecords batch(long offset, int epoch, byte[]... values) {
        return MemoryRecords.withRecords(
                offset,
                Compression.NONE,
                epoch,
                Stream.of(values)
                        .map(value -> new SimpleRecord(1_000 + offset, value))
                        .toArray(SimpleRecord[]::new));
    }
}
