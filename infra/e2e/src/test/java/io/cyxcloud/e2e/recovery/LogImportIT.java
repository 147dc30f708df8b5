package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.runtime.EventIds;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.testkit.cluster.TestBroker;
import io.cyxcloud.tools.restore.LogRecovery;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests restores. Each test gets a new broker, as a restore requires. */
@Tag("faults")
class LogImportIT {
    private static final LogId LOG = new LogId(6, "old");

    /** The truncated offsets of each partition. */
    private static final long START = 10_000_000_000L;

    @TempDir private Path directory;
    private TestBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = TestBroker.start(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    /** Restores into existing empty topics, as after {@code topics create}. */
    @Test
    void aRestoreKeepsOffsetsAndTimesAndContinuesFromTheCheckpoint() throws Exception {
        List<LoggedRecord> first = new ArrayList<>(commands(0, 500));
        first.add(event(3, 7, START + 1));
        first.add(event(0, 7, START + 2));
        List<LoggedRecord> second = new ArrayList<>(commands(500, 1_000));
        second.add(event(0, 9, START + 200)); // after a transaction marker
        var _ = steps().add(1, true, first);
        var _ = steps().add(2, true, second);
        String events = Topics.OBJECT_EVENTS.baseName();
        var _ =
                SampleExport.addCheckpoint(
                        backup(),
                        1,
                        first,
                        List.of(new StateRow(bytes("row"), bytes("value"))),
                        Map.of("cyx-reader", Map.of(events, List.of(8L, -1L))));

        List<String> progress = new ArrayList<>();
        assertThat(restore(root(), progress::add).recoveryPointMs()).isEqualTo(2);
        // One record for each partition of the commands, and seven for two of the events.
        assertThat(progress).contains("padded 18 of 18 offsets before the checkpoint");

        List<LoggedRecord> restored = new ArrayList<>();
        long recoveredMs = IntegrityView.read(broker.access()).recoveredMs();
        for (int p = 0; p < 4; p++) {
            restored.addAll(read(Topics.OBJECT_COMMANDS.name(), p));
            Headers fence = restored.removeLast().toConsumerRecord().headers();
            assertThat(RecoveryHeader.find(fence)).hasValue(recoveredMs);
        }
        assertThat(restored).containsExactlyInAnyOrderElementsOf(commands(0, 1_000));
        List<LoggedRecord> restoredEvents = read(Topics.OBJECT_EVENTS.name(), 0);
        assertThat(restoredEvents).hasSize(3).contains(first.getLast(), second.getLast());
        assertThat(restoredEvents.get(1).value()).as("padding").isEqualTo(bytes(""));
        assertThat(read("cyx-placement-objects-changelog", 0))
                .extracting(LoggedRecord::offset, LoggedRecord::key, LoggedRecord::value)
                .containsExactly(
                        Tuple.tuple(0L, bytes("row"), bytes("value")),
                        Tuple.tuple(
                                1L,
                                Bytes.copyOf(StoreKeys.emittedUpTo().get()),
                                Bytes.copyOf(ByteBuffer.allocate(8).putLong(START + 200).array())));
        assertThat(IntegrityView.read(broker.access()))
                .usingRecursiveComparison()
                .ignoringFields("recoveredMs")
                .isEqualTo(new IntegrityState(7, false, null));
        try (Admin admin = Admin.create(broker.access().with(Map.of()))) {
            assertThat(
                            admin.listConsumerGroupOffsets("cyx-reader")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .containsOnly(
                            Map.entry(new TopicPartition(events, 0), new OffsetAndMetadata(8)));
            assertPadsIfTheBrokerCannotSkip(admin);
        }
        assertThatThrownBy(() -> restore(root()))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("can only be restored into new brokers");
    }

    @Test
    void rejectsDamageBeforeWritingAndTheRemainsOfAnInterruptedRestore() throws Exception {
        var _ = steps().add(1, true, List.of(command(3, 0)));
        String name = "steps/" + steps().add(2, true, List.of(command(3, 1))).manifest().file();
        byte[] original = backup().files().find(name).orElseThrow();
        backup().files().delete(name);
        assertThatThrownBy(() -> restore(root()))
                .hasMessageContainingAll("is missing", "Nothing was changed", "--accept-loss");

        assertThat(backup().files().create(name, original)).isTrue();
        Consumer<String> interrupt =
                line -> {
                    if (line.startsWith("restoring")) {
                        throw new OperatorException("interrupted");
                    }
                };
        assertThatThrownBy(() -> restore(root(), interrupt))
                .hasMessageContaining("the restore failed: interrupted");
        assertThatThrownBy(() -> restore(root()))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("a previous restore was interrupted")
                .hasMessageContaining("delete their data directories");
        try (BrokerLink link = new BrokerLink(broker.kafkaWithShortWait())) {
            assertThatThrownBy(link::awaitTopics)
                    .hasMessageContaining("a recovery of the log has not finished");
        }
    }

    /** Our broker leaves the lowest offset to Kafka, which rejects it like any negative one. */
    private void assertPadsIfTheBrokerCannotSkip(Admin admin) throws InterruptedException {
        TopicPartition unused = new TopicPartition(Topics.AUDIT.name(), 0);
        AtomicBoolean isSkip = new AtomicBoolean(true);
        InvocationHandler handler =
                (_, method, arguments) ->
                        isSkip.getAndSet(false)
                                ? admin.deleteRecords(
                                        Map.of(
                                                unused,
                                                RecordsToDelete.beforeOffset(Long.MIN_VALUE)))
                                : method.invoke(admin, arguments);
        var external =
                (Admin)
                        Proxy.newProxyInstance(
                                Admin.class.getClassLoader(),
                                new Class<?>[] {Admin.class},
                                handler);
        List<String> progress = new ArrayList<>();
        try (LogWriter writer = new LogWriter(broker.access(), external, progress::add)) {
            writer.startAt(Map.of(unused, 50_000L));
            writer.finish();
        }
        assertThat(progress.getLast()).startsWith("padded %,d of".formatted(50_000));
    }

    private LogRecovery.Report restore(BackupStore source) throws Exception {
        return restore(source, LoggerFactory.getLogger(LogImportIT.class)::info);
    }

    private LogRecovery.Report restore(BackupStore source, Consumer<String> progress)
            throws Exception {
        return new LogRecovery(broker.kafka(), List.of(source), List.of(), null, false, progress)
                .run(List.of());
    }

    private List<LoggedRecord> read(String topic, int index) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, index));
        List<LoggedRecord> records = new ArrayList<>();
        try (LogReader reader = new LogReader(broker.access(), Map.of())) {
            reader.seek(reader.beginningOffsets(partition));
            reader.readTo(
                    reader.endOffsets(partition), record -> records.add(LogExport.logged(record)));
        }
        return records;
    }

    private SampleExport steps() {
        return new SampleExport(backup().files().under("steps/"));
    }

    private LogBackup backup() {
        return new LogBackup(root(), LOG);
    }

    private BackupStore root() {
        return new DirectoryBackupStore(directory.resolve("export"));
    }

    /** Returns commands spread round-robin over the partitions. */
    private static List<LoggedRecord> commands(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> command(i % 4, START + i / 4)).toList();
    }

    private static LoggedRecord command(int partition, long offset) {
        return new LoggedRecord(
                Topics.OBJECT_COMMANDS.baseName(),
                partition,
                offset,
                1_000_000L + offset,
                bytes("key"),
                bytes("command"),
                List.of());
    }

    private static LoggedRecord event(int partition, long offset, long command) {
        String topic = Topics.OBJECT_EVENTS.baseName();
        Headers headers = EventIds.of(Topics.OBJECT_COMMANDS.baseName(), partition, command, 0);
        RecordMarker.add(headers, topic, bytes("event").toArray());
        return new LoggedRecord(
                topic,
                partition,
                offset,
                1_000_000L,
                bytes("key"),
                bytes("event"),
                Stream.of(headers.toArray())
                        .map(header -> new LoggedHeader(header.key(), Bytes.copyOf(header.value())))
                        .toList());
    }

    private static Bytes bytes(String text) {
        return Bytes.copyOf(text.getBytes(StandardCharsets.UTF_8));
    }
}
