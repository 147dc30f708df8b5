package io.cyxcloud.tools.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup has the offsets 0 and 1. A record is written as {@code offset@timestamp}. */
class ReplicaTailTest {
    private static final LogId LOG = new LogId(0, "this-log");
    private static final String TOPIC = Topics.BUCKET_COMMANDS.baseName();

    @TempDir private Path directory;
    private final List<Path> replicas = new ArrayList<>();
    private final List<String> later = new ArrayList<>();

    @Test
    void damageThatTheBackupCoversLosesNothing() throws IOException {
        replica(LOG, damaged(0), batch(1), batch(2), batch(3));

        assertThat(read().describe()).last().asString().startsWith("no record is missing");
        assertThat(later).containsExactly("2@2", "3@3");
        assertThat(new ReplicaTail(plan(), replicas).isBehindBackup()).isFalse();
    }

    @Test
    void combinesReplicasAndNamesWhatNoneHas() throws IOException {
        replica(LOG, batch(0), batch(1), damaged(2), batch(3), damaged(4), batch(5), damaged(6));
        replica(LOG, batch(0), batch(1), batch(2));

        assertThat(read().describe())
                .endsWith(
                        "lost: " + TOPIC + "-0: offsets 4 to 4",
                        "possibly lost: " + TOPIC + "-0: any records from offset 6 on");
        assertThat(later).containsExactly("2@2", "3@3", "5@5");
    }

    @Test
    void ignoresOtherLogsAndRecordsThatALaterLeaderReplaced() throws IOException {
        replica(LOG, batch(0), batch(1), batch(2), batch(3));
        replica(LOG, batch(0), batch(1), batch(2, 1, 20));
        replica(new LogId(0, "other"), batch(0), batch(1), batch(2, 2, 30));

        assertThat(read().unused()).containsExactly(replicas.getLast().toString());
        assertThat(later).containsExactly("2@20");
    }

    @Test
    void doesNotReportTheRemainsOfAnInterruptedRecovery() throws IOException {
        replica(new LogId(1, "partial"), batch(0));
        Files.createDirectory(replicas.getLast().resolve(TopicDefinition.IMPORT_UNFINISHED + "-0"));
        replicas.add(Files.createDirectory(directory.resolve("empty")));

        assertThat(read().describe()).containsExactly("later changes are lost");
    }

    @Test
    void recordsAtReusedOffsetsFollowTheBackup() throws IOException {
        replica(LOG, batch(0), batch(1, 1, 10), batch(2, 1, 11));

        ReplicaTail.Result result = read();

        assertThat(later).containsExactly("2@10", "3@11");
        assertThat(result.movedCount()).isEqualTo(2);
        assertThat(result.possibleLosses()).singleElement().asString().contains("from offset 2 on");
    }

    @Test
    void reusedOffsetsAreFoundAlthoughTheClockWasSetBack() throws IOException {
        replica(LOG, batch(0), batch(1, 1, 0), batch(2, 1, 0));

        assertThat(read().movedCount()).isEqualTo(2);
        assertThat(later).containsExactly("2@0", "3@0");
    }

    @Test
    void aReplicaThatEndsBeforeTheBackupMayHaveLostMore() throws IOException {
        replica(LOG, batch(0));

        assertThat(read().possibleLosses())
                .containsExactly(TOPIC + "-0: any records from offset 2 on");
        assertThat(new ReplicaTail(plan(), replicas).isBehindBackup()).isTrue();
    }

    @Test
    void leavesOutAbortedAndOpenTransactions() throws IOException {
        replica(
                LOG,
                batch(0),
                batch(1),
                transactional(2),
                marker(3, ControlRecordType.ABORT),
                transactional(4),
                marker(5, ControlRecordType.COMMIT),
                transactional(6),
                batch(7));

        assertThat(read().describe()).last().asString().startsWith("no record is missing");
        assertThat(later).containsExactly("4@4", "7@7");
    }

    @Test
    void aResumeNeverDiscardsRecordsThatItCanReadInTheBackup() throws IOException {
        replica(LOG, batch(0));
        var _ = read();
        addDamagedStep();

        assertThatThrownBy(() -> resume(true)).hasMessageContaining("the backup has records");

        replica(LOG, batch(0), batch(1));
        assertResumeNeedsConsent(StepManifest.manifestName(2));
    }

    @Test
    void aResumeNeedsConsentUntilItHasReadTheBackupOfItsLog() throws IOException {
        replica(new LogId(1, "later"), batch(0), batch(1));
        assertResumeNeedsConsent("there is no log");

        var _ = read();
        assertResumeNeedsConsent("is not that of these replicas");

        replica(LOG, batch(0), batch(1));
        assertThat(resume(false)).noneMatch(line -> line.contains("Giving up"));
    }

    @Test
    void aResumeNeedsConsentIfTheDisksCannotBeRead() {
        CyxConfig config = new ConfigLoader().load();

        assertThatThrownBy(() -> new ResumeCheck(List.of(), "m2", false, _ -> {}).run(config))
                .hasMessageContainingAll("no shard directory", "--without-backup");
    }

    @Test
    void readsThePartitionsOfAGrowthThatTheBackupLacks() throws IOException {
        String topic = Topics.OBJECT_COMMANDS.baseName();
        replica(LOG, batch(0));
        Path root = replicas.getLast();
        Files.createDirectory(root.resolve(topic + "-0"));
        Files.createDirectory(root.resolve(topic + "-1"));
        Files.move(root.resolve(TOPIC + "-0"), root.resolve(topic + "-2"));
        var saved = new LoggedRecord(topic, 0, 0, 0, null, null, List.of());
        var _ = new SampleExport(backup().files().under("steps/")).add(1, true, List.of(saved));

        List<LoggedRecord> all = new ArrayList<>();
        ReplicaTail tail = new ReplicaTail(plan(), replicas);
        tail.read(all::add);
        assertThat(all).extracting(LoggedRecord::partition).containsExactly(0, 2);
        assertThat(tail.result().possibleLosses()).anyMatch(one -> one.startsWith(topic + "-3"));
        assertThat(tail.partitionCount(Topics.STREAM_EVENTS, 1)).isEqualTo(4);
        assertThat(tail.partitionCount(Topics.OBJECT_EVENTS, 1)).isOne();
    }

    private void assertResumeNeedsConsent(String reason) {
        assertThatThrownBy(() -> resume(false))
                .hasMessageContainingAll(reason, "recover --damaged --lost m2", "--without-backup");
        assertThat(resume(true).getLast()).contains("Giving up", reason);
    }

    private List<String> resume(boolean isWithoutBackup) {
        List<String> lines = new ArrayList<>();
        new ResumeCheck(List.of(), "m2", isWithoutBackup, lines::add)
                .compare(new DirectoryBackupStore(directory), replicas);
        return lines;
    }

    private void addDamagedStep() throws IOException {
        var _ = backup().files().create("steps/" + StepManifest.manifestName(2), new byte[9]);
    }

    private LogBackup backup() {
        return new LogBackup(new DirectoryBackupStore(directory), LOG);
    }

    private RestorePlan plan() throws IOException {
        return RestorePlanner.plan(backup(), _ -> {});
    }

    private ReplicaTail.Result read() throws IOException {
        List<LoggedRecord> saved =
                Stream.of(0L, 1L)
                        .map(at -> new LoggedRecord(TOPIC, 0, at, at, null, null, List.of()))
                        .toList();
        var _ = new SampleExport(backup().files().under("steps/")).add(1, true, saved);
        List<LoggedRecord> all = new ArrayList<>();
        ReplicaTail tail = new ReplicaTail(plan(), replicas);
        tail.read(all::add);
        assertThat(all.subList(0, 2)).isEqualTo(saved);
        all.stream().skip(2).forEach(one -> later.add(one.offset() + "@" + one.timestampMs()));
        return tail.result();
    }

    private void replica(LogId log, MemoryRecords... batches) throws IOException {
        Path root = directory.resolve("replica" + replicas.size());
        replicas.add(root);
        Path integrity = Files.createDirectories(root.resolve(Topics.LOG_INTEGRITY.name() + "-0"));
        Files.writeString(integrity.resolve("partition.metadata"), "topic_id: " + log.cluster());
        Path partition = Files.createDirectories(root.resolve(TOPIC + "-0"));
        try (var segment = Files.newOutputStream(partition.resolve("0".repeat(20) + ".log"))) {
            for (MemoryRecords batch : batches) {
                segment.write(Utils.toArray(batch.buffer()));
            }
        }
    }

    private static MemoryRecords batch(long offset) {
        return batch(offset, 0, offset);
    }

    private static MemoryRecords batch(long offset, int epoch, long timestampMs) {
        return MemoryRecords.withRecords(
                offset, Compression.NONE, epoch, new SimpleRecord(timestampMs, new byte[1]));
    }

    private static MemoryRecords damaged(long offset) {
        MemoryRecords batch = batch(offset);
        batch.buffer().put(batch.sizeInBytes() - 1, (byte) 1);
        return batch;
    }

    private static MemoryRecords transactional(long offset) {
        return MemoryRecords.withTransactionalRecords(
                offset,
                Compression.NONE,
                1,
                (short) 0,
                0,
                0,
                new SimpleRecord(offset, new byte[1]));
    }

    private static MemoryRecords marker(long offset, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, offset, 0, 1, (short) 0, new EndTransactionMarker(type, 0));
    }
}
