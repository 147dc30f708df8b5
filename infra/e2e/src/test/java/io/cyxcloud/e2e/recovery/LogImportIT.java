package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.SampleExport;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.testkit.cluster.TestBroker;
import io.cyxcloud.tools.archive.LogImport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests imports. Each test gets a new broker, as an import requires. */
@Tag("faults")
class LogImportIT {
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

    /** Imports into existing empty topics, as after {@code topics create}. */
    @Test
    void anImportKeepsOffsetsAndTimes() throws Exception {
        SampleExport export =
                new SampleExport(new DirectoryBackupStore(directory.resolve("export")));
        var _ = export.add(1, true, commands(0, 500));
        var _ = export.add(2, true, commands(500, 1_000));
        var _ = importLog();
        List<Long> times = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer = broker.reader(Topics.OBJECT_COMMANDS, 4)) {
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record -> times.add(record.timestamp()));
                        return times.size() >= 1_000;
                    });
        }
        assertThat(times)
                .containsExactlyInAnyOrderElementsOf(
                        commands(0, 1_000).stream().map(LoggedRecord::timestampMs).toList());
        assertThatThrownBy(this::importLog)
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("has 250 records");
    }

    @Test
    void rejectsRemainsOfInterruptedImport() throws Exception {
        SampleExport export =
                new SampleExport(new DirectoryBackupStore(directory.resolve("export")));
        var _ = export.add(1, true, commands(0, 500));
        Path second =
                directory
                        .resolve("export")
                        .resolve(export.add(2, true, commands(500, 1_000)).manifest().file());
        byte[] original = Files.readAllBytes(second);
        Files.delete(second);
        assertThatThrownBy(this::importLog).hasMessageContaining("is missing");
        Files.write(second, original);
        assertThatThrownBy(this::importLog)
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("a previous import was interrupted")
                .hasMessageContaining("delete their data directories");
        try (BrokerLink link = new BrokerLink(broker.kafkaWithShortWait())) {
            assertThatThrownBy(link::awaitTopics)
                    .hasMessageContaining("an import of the log has not finished");
        }
    }

    private StepManifest importLog() throws Exception {
        return new LogImport(
                        broker.kafka(),
                        new DirectoryBackupStore(directory.resolve("export")),
                        _ -> {})
                .run();
    }

    /** Returns commands spread round-robin over the partitions, with old timestamps. */
    private static List<LoggedRecord> commands(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i ->
                        new LoggedRecord(
                                Topics.OBJECT_COMMANDS.name(),
                                i % 4,
                                i / 4,
                                1_000_000L + i,
                                Bytes.copyOf(new byte[] {1}),
                                Bytes.copyOf(new byte[100]),
                                List.of()))
                .toList();
    }
}
