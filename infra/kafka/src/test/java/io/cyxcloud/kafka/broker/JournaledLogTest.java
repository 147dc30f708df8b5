package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka's real log on a real journal. */
class JournaledLogTest {
    private static final int HOUR_MS = 3_600_000;

    private final Random random = new Random(Seeds.next());
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Semaphore announced = new Semaphore(0);
    private final Path directory;
    private final Journal journal;
    private final JournaledLog log;
    private final JournaledLog other;

    JournaledLogTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        scheduler.startup();
        journal = new Journal(JournalFile.create(directory), failures::add);
        log = open("topic-0");
        other = open("topic-1");
    }

    @AfterEach
    void close() throws Exception {
        scheduler.shutdown();
        journal.close();
        log.closeHandlers();
        other.closeHandlers();
    }

    @Test
    void aLeaderAcknowledgesOnlyDurableRecords() throws Exception {
        append(log, 100);
        append(log, 100);
        assertThat(raiseHighWatermark()).isEqualTo(2);

        assertThat(announced.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(raiseHighWatermark()).isEqualTo(3);
    }

    @Test
    void onlyTruncationLowersTheHighWatermarkOfAFollower() throws IOException {
        append(log, 100);
        var _ = log.maybeUpdateHighWatermark(2);
        assertThat(log.maybeUpdateHighWatermark(1)).isEmpty();
        assertThat(log.highWatermark()).isEqualTo(2);

        assertThat(log.truncateTo(1)).isTrue();
        assertThat(log.highWatermark()).isEqualTo(1);
    }

    @Test
    void aSegmentThatTheJournalDoesNotKnowNeverHasTwoUnsyncedBatches() throws IOException {
        for (int checkpoints = 0; checkpoints < 2; checkpoints++) {
            append(log, 100);
            assertThat(log.isDurable()).isTrue();
            append(log, 100);
            assertThat(log.isDurable()).isFalse();
            append(other, 100);
            journal.release(other.activeSegment().log());
        }
    }

    @Test
    void heartbeatsAreAcknowledgedAtOnceAndSyncedWithTheNextRecord() throws IOException {
        JournaledLog heartbeats = open(Topics.HEARTBEATS.name() + "-0");
        long syncedBytes = heartbeats.size();
        append(heartbeats, 100);
        var _ = heartbeats.maybeIncrementHighWatermark(heartbeats.logEndOffsetMetadata());
        assertThat(heartbeats.highWatermark()).isEqualTo(2);
        assertThat(heartbeats.recoveryPoint()).isEqualTo(1);
        assertThat(journal.syncCount()).isZero();

        append(log, 100);
        log.sync();
        journal.close();
        FileRecords segment = heartbeats.activeSegment().log();
        segment.channel().truncate(syncedBytes);
        JournalFile.replay(directory);
        assertThat(segment.file()).hasSize(heartbeats.size());
        heartbeats.closeHandlers();
    }

    @Test
    void heartbeatsAreReadFromMemoryUntilASyncOrTheLimit() throws IOException {
        JournaledLog heartbeats = open(Topics.HEARTBEATS.name() + "-0");
        append(heartbeats, 100);
        FileRecords segment = heartbeats.activeSegment().log();
        long writtenBytes = segment.sizeInBytes();
        for (int step = 0; step < 300; step++) {
            append(heartbeats, random.nextInt(40_000));
            boolean isWritten =
                    segment.sizeInBytes() - writtenBytes > WriteBehindChannel.TAIL_BYTES_MAX;
            switch (random.nextInt(30)) {
                case 0 -> {
                    append(log, 1);
                    log.sync();
                    isWritten = true;
                }
                case 1 -> isWritten = heartbeats.truncateTo(heartbeats.logEndOffset() - 1);
                default -> {}
            }
            writtenBytes = isWritten ? segment.sizeInBytes() : writtenBytes;
            assertThat(segment.file()).hasSize(writtenBytes);
            if (step % 20 == 0) {
                assertHasRecords(segment, heartbeats.logEndOffset());
            }
        }
        long count = heartbeats.logEndOffset();
        heartbeats.close();
        try (FileRecords stored = FileRecords.open(segment.file())) {
            assertHasRecords(stored, count);
        }
    }

    private static void assertHasRecords(FileRecords segment, long count) {
        long next = 0;
        for (RecordBatch batch : segment.batches()) {
            batch.ensureValid();
            assertThat(batch.baseOffset()).isEqualTo(next++);
        }
        assertThat(next).isEqualTo(count);
    }

    @Test
    void aNewEpochIsVisibleAtOnceAndStoredBeforeItsFirstBatch() {
        JournaledLog.withConcurrentEpochWrites(() -> {
            log.assignEpochStartOffset(7, 1);
            other.assignEpochStartOffset(7, 1);
            assertThat(log.latestEpoch()).contains(7);
            assertThatCode(() ->
                            log.appendAsLeader(
                                    MemoryRecords.withRecords(
                                            Compression.NONE, new SimpleRecord(new byte[1])),
                                    7))
                    .doesNotThrowAnyException();
            assertThat(directory.resolve("topic-0/leader-epoch-checkpoint"))
                    .content()
                    .endsWith("7 1\n");
        });
        assertThat(directory.resolve("topic-1/leader-epoch-checkpoint"))
                .content()
                .endsWith("7 1\n");
    }

    @Test
    void aFollowerSyncsBeforeItConfirmsOrCommits() throws IOException {
        append(log, 100);
        append(log, 100);
        assertThatThrownBy(() -> log.appendAsFollower(MemoryRecords.EMPTY, 0))
                .hasMessageContaining("not durable");

        assertThat(log.maybeUpdateHighWatermark(3)).contains(3L);
        assertThat(log.isDurable()).isTrue();
    }

    @Test
    void oneSyncRestoresTheTailsOfAllPartitions(@TempDir Path copy) throws IOException {
        int syncedBytes = log.activeSegment().size();
        for (int i = 0; i < 20; i++) {
            append(i % 2 == 0 ? log : other, random.nextInt(10_000));
        }
        log.sync();

        assertThat(other.isDurable()).isTrue();
        assertReplayRestores(copy, size -> random.nextInt(syncedBytes, size));
    }

    @Test
    void aReplayUndoesNoTruncationOrRoll(@TempDir Path copies) throws IOException {
        for (int step = 0; step < 30; step++) {
            JournaledLog chosen = random.nextBoolean() ? log : other;
            append(chosen, random.nextInt(10_000));
            chosen.sync();
            switch (random.nextInt(5)) {
                case 0 -> chosen.roll();
                case 1, 2 ->
                        chosen.truncateTo(
                                Math.max(
                                        chosen.activeSegment().baseOffset(),
                                        chosen.logEndOffset() - 2));
                case 3 ->
                        chosen.truncateFullyAndStartAt(chosen.logEndOffset() + 5, Optional.empty());
                default -> append(chosen, 1);
            }
            assertReplayRestores(copies.resolve("step-" + step), size -> size);
        }
    }

    @Test
    void aHoleAmongUnsyncedAppendsIsCutOff() throws IOException {
        append(log, 100);
        log.sync();
        append(log, 100);
        int intactBytes = log.activeSegment().size();
        append(log, 20_000);
        append(log, 100);
        journal.close();
        Path segment = log.activeSegment().log().file().toPath();
        FileDamage.ZEROED.apply(segment, 0.5);

        JournalFile.replay(directory);

        assertThat(segment).hasSize(intactBytes);
    }

    @Test
    void aFullJournalIsReused(@TempDir Path copy) throws IOException {
        while (log.size() < 2L * JournalFile.SIZE_BYTES) {
            append(log, 500_000);
            log.sync();
        }
        assertThat(directory.resolve(JournalFile.NAME)).hasSize(JournalFile.SIZE_BYTES);
        assertReplayRestores(copy, size -> size);
    }

    @Test
    void nothingIsAcknowledgedAfterAFailure() throws IOException {
        Path moved = Files.move(directory.resolve(JournalFile.NAME), directory.resolve("moved"));
        assertThatThrownBy(() -> append(log, 100)).isInstanceOf(KafkaStorageException.class);
        Files.move(moved, directory.resolve(JournalFile.NAME));

        assertThatThrownBy(log::sync).isInstanceOf(KafkaStorageException.class);
        assertThat(raiseHighWatermark()).isEqualTo(1);
        assertThat(failures).singleElement().asString().contains("cannot write its journal");
    }

    /** Replays a copy of the directory, in which each segment is cut to a length. */
    private void assertReplayRestores(Path copy, IntUnaryOperator keptBytes) throws IOException {
        Map<Path, byte[]> expected = new HashMap<>();
        for (JournaledLog one : List.of(log, other)) {
            for (LogSegment segment : one.logSegments()) {
                Path file = segment.log().file().toPath();
                Path target = copy.resolve(directory.relativize(file));
                byte[] bytes = Files.readAllBytes(file);
                DurableFiles.createParents(target);
                Files.write(target, Arrays.copyOf(bytes, keptBytes.applyAsInt(bytes.length)));
                expected.put(target, bytes);
            }
        }
        Files.copy(directory.resolve(JournalFile.NAME), copy.resolve(JournalFile.NAME));

        JournalFile.replay(copy);

        assertThat(FileDamage.filesIn(copy)).containsExactlyInAnyOrderElementsOf(expected.keySet());
        for (Map.Entry<Path, byte[]> file : expected.entrySet()) {
            assertThat(Arrays.mismatch(Files.readAllBytes(file.getKey()), file.getValue()))
                    .as("first wrong byte of %s", file.getKey())
                    .isEqualTo(-1);
        }
    }

    private long raiseHighWatermark() throws IOException {
        var _ = log.maybeIncrementHighWatermark(log.logEndOffsetMetadata());
        return log.highWatermark();
    }

    private void append(JournaledLog target, int sizeBytes) throws IOException {
        byte[] value = new byte[sizeBytes];
        random.nextBytes(value);
        target.appendAsLeader(
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value)), 0);
    }

    /** Returns a log with one record, which Kafka has synced itself. */
    private JournaledLog open(String name) throws IOException {
        var stats = new BrokerTopicStats();
        UnifiedLog loaded =
                UnifiedLog.create(
                        directory.resolve(name).toFile(),
                        new LogConfig(Map.of("flush.messages", "1")),
                        0,
                        0,
                        scheduler,
                        stats,
                        Time.SYSTEM,
                        HOUR_MS,
                        new ProducerStateManagerConfig(HOUR_MS, false),
                        HOUR_MS,
                        new LogDirFailureChannel(1),
                        true,
                        Optional.of(Uuid.randomUuid()));
        var opened = new JournaledLog(loaded, stats, HOUR_MS, journal, announced::release);
        append(opened, 1);
        return opened;
    }
}
