package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.archive.ArchiveExpiry;
import io.cyxcloud.backup.archive.ArchiveWriter;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.growth.GrowingTopics;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileFinished;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogArchive.Query;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.SkippedOffsets;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.placement.projection.Projection;
import io.cyxcloud.placement.projection.ProjectionConfig;
import io.cyxcloud.placement.projection.ProjectionLag;
import io.cyxcloud.testkit.cluster.TestBroker;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a new and a lagging projection against a real broker whose archive has expired. */
@Tag("faults") // needs PostgreSQL
@Tag("long")
@SuppressWarnings("NullAway.Init") // the test sets the fields
class ProjectionBaselineIT {
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final DiskId DISK = new DiskId("n");

    /** Its events are on the first partition. */
    private static final StreamId STREAM = new StreamId(new UUID(1, 0));

    private final Map<TopicPartition, Long> ends = new HashMap<>();
    @TempDir private Path directory;
    private KafkaAccess kafka;
    private EventLog log;
    private BackupStore store;
    private ProjectionConfig config;

    @Test
    void aNewAndALaggingProjectionReachTheCurrentState(@TempDir Path database) throws Exception {
        int port = TestPorts.next();
        config = new ProjectionConfig(LocalPostgres.jdbcUrl(port), "", Duration.ofDays(3));
        store = new DirectoryBackupStore(directory.resolve("files"));
        try (LocalPostgres postgres = LocalPostgres.start(database, port);
                TestBroker broker = TestBroker.start(directory.resolve("broker"));
                EventLog events =
                        new EventLog(broker.access(), "test", EventLog.Limits.LOW_LATENCY)) {
            await().atMost(WAIT_MAX).until(postgres::isReady);
            kafka = broker.access().withArchive(new FileArchive(store));
            log = events;
            long skipped = SkippedOffsets.count();

            replace(9, 0);
            replace(9, 1);
            replace(0, 2);
            expireAll();
            replace(9, 3);
            assertProjects("1 2 3", 1);
            assertThat(SkippedOffsets.count()).as("a new projection").isEqualTo(skipped);

            // The projection is down while a deletion expires.
            replace(1, 4);
            expireAll();
            replace(2, 5);
            assertProjects("3 4 5", 2);
            assertThat(SkippedOffsets.count()).isGreaterThan(skipped);

            Projection.reset(config);
            assertProjects("3 4 5", 1);
            assertPausesUntilReconciled();
            assertFollowsNewPartitions();
        }
    }

    private void assertFollowsNewPartitions() throws Exception {
        StreamId stream = StreamId.pinned(new UUID(2, 7), 8);
        var stored =
                new ShardStored(new ShardId(new ChunkId(stream, 0), 6), DISK, 1, Bytes.EMPTY, 1);
        List<String> failures = new CopyOnWriteArrayList<>();
        try (Projection projection = Projection.start(config, kafka, failures::add);
                Admin admin = Admin.create(kafka.with(Map.of()))) {
            await().atMost(WAIT_MAX).until(() -> projection.lagRecords().isPresent());
            GrowingTopics.growTo(admin, 8);
            await().atMost(WAIT_MAX).until(() -> log.partitionCount(Topics.SHARD_EVENTS) == 8);
            log.append(Topics.SHARD_EVENTS, RecordKeys.ofStream(stream), stored).join();
            await().atMost(WAIT_MAX).untilAsserted(() -> assertTables("3 4 5 6", 1));
        }
        assertThat(failures).isEmpty();
    }

    private void assertPausesUntilReconciled() {
        byte[] key = RecordKeys.ofText("reconcile");
        List<String> failures = new CopyOnWriteArrayList<>();
        try (Projection projection = Projection.start(config, kafka, failures::add)) {
            await().atMost(WAIT_MAX).until(() -> projection.lagRecords().isPresent());
            log.append(Topics.LOG_INTEGRITY, key, new LogDiverged(0, "test", 0)).join();
            await().atMost(WAIT_MAX).until(() -> projection.lagRecords().isEmpty());

            log.append(Topics.LOG_INTEGRITY, key, new ReconcileStarted(1, 0)).join();
            log.append(Topics.LOG_INTEGRITY, key, new ReconcileFinished(1, 0, List.of())).join();
            await().atMost(WAIT_MAX).until(() -> projection.lagRecords().orElse(1) == 0);
        }
        assertThat(failures).isEmpty();
        assertThat(ProjectionLag.of(config, kafka)).as("of the new generation").isNotEmpty();
    }

    private void replace(int deleted, int stored) {
        append(Topics.SHARD_EVENTS, new ShardDeleted(shard(deleted), DISK, 1));
        append(Topics.SHARD_EVENTS, new ShardStored(shard(stored), DISK, 1, Bytes.EMPTY, 1));
        append(Topics.REPAIR_EVENTS, new RepairFailed(shard(stored), DISK, 1, "test", 1));
    }

    private <T> void append(Topic<T> topic, T event) {
        LogPosition at = log.append(topic, RecordKeys.ofStream(STREAM), event).join();
        ends.put(new TopicPartition(topic.name(), at.partition()), at.offset() + 1);
    }

    private void expireAll() throws Exception {
        assertThat(new ArchiveWriter(kafka, store, Duration.ZERO).archive(ends))
                .containsAllEntriesOf(ends);
        Map<TopicPartition, RecordsToDelete> truncated = new HashMap<>();
        ends.forEach((of, end) -> truncated.put(of, RecordsToDelete.beforeOffset(end)));
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            var _ = admin.deleteRecords(truncated).all().get();
        }
        var expiry =
                new ArchiveExpiry(
                        store,
                        Duration.ofMillis(1),
                        0,
                        () -> LoggedState.of(kafka, store),
                        () -> {});
        await().atMost(WAIT_MAX)
                .pollInSameThread()
                .until(() -> {
                    log.append(Topics.HEARTBEATS, RecordKeys.ofText("n"), ArchiveIT.heartbeat())
                            .join();
                    var _ = expiry.expire(kafka, Long.MAX_VALUE, Set.of());
                    FileArchive archive = new FileArchive(store);
                    return archive.find(new Query(Topics.SHARD_EVENTS, 0, 0, 99, 0)).isEmpty()
                            && archive.find(new Query(Topics.REPAIR_EVENTS, 0, 0, 99, 0)).isEmpty();
                });
    }

    private void assertProjects(String shards, int repairCount) throws SQLException {
        List<String> failures = new CopyOnWriteArrayList<>();
        try (Projection projection = Projection.start(config, kafka, failures::add)) {
            await().atMost(WAIT_MAX)
                    .until(() -> !failures.isEmpty() || projection.lagRecords().orElse(1) == 0);
        }
        assertThat(failures).isEmpty();
        assertTables(shards, repairCount);
    }

    private void assertTables(String shards, int repairCount) throws SQLException {
        try (Connection database = DriverManager.getConnection(config.jdbcUrl());
                Statement statement = database.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "select string_agg(shard_index::text, ' ' order by shard_index),"
                                        + " (select count(*) from repairs) from shards")) {
            assertThat(row.next()).isTrue();
            assertThat(row.getString(1)).isEqualTo(shards);
            assertThat(row.getInt(2)).isEqualTo(repairCount);
        }
    }

    private static ShardId shard(int index) {
        return new ShardId(new ChunkId(STREAM, 0), index);
    }
}
