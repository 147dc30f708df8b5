package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.archive.ArchiveWriter;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.billing.usage.UsageLog;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.placement.projection.Projection;
import io.cyxcloud.placement.projection.ProjectionConfig;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.LogHistory;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of a real cluster expires all events of some objects, which are still billed. */
@Tag("faults")
@Tag("long")
class ArchiveRetentionIT {
    private static final int OBJECT_COUNT = 8;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final List<Topic<?>> SMALL =
            List.of(Topics.BUCKET_EVENTS, Topics.DISK_EVENTS, Topics.IDENTITY_EVENTS);

    @Test
    void usageIsExactAfterEventsHaveExpiredOrWereLost(@TempDir Path data, @TempDir Path database)
            throws Exception {
        try (MachineCluster cluster =
                        MachineCluster.start(
                                data,
                                2,
                                "kafka.partitions=2",
                                "log.checkpoints=true",
                                "log.backupEvery=5s",
                                "log.archiveRetention=4s");
                TestBucketClient objects = new TestBucketClient(cluster, "kept");
                LogHistory history =
                        new LogHistory(cluster.configuration(PeerRole.METADATA).load())) {
            objects.createBucket();
            Commands.output("user", "create", "bob", cluster.option());
            for (int round = 1; round <= 2; round++) {
                for (int i = 0; i < OBJECT_COUNT; i++) {
                    objects.put("key-" + round + "-" + i, 1_000);
                }
                if (round == 1) {
                    objects.delete("key-1-1");
                } else {
                    Commands.output("topics", "grow", "4", "--yes", cluster.option());
                    Commands.output(
                            "object", "purge", "kept", "key-1-2", "--yes", cluster.option());
                }
                Commands.output("log", "checkpoint", "--truncate", "--data", data.toString());
                await().atMost(WAIT_MAX)
                        .pollInterval(Duration.ofSeconds(1))
                        .ignoreExceptions() // A file can expire while it is read.
                        .until(() -> clientEvents(history.kafka()).isEmpty());
            }

            assertUsage(history);
            assertThat(Commands.output(1, "usage", "close", "--data", data.toString()))
                    .contains("cannot be closed", "log.archiveRetention");

            loseArchive(cluster);
            await().atMost(WAIT_MAX)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() ->
                            Baselines.find(history.kafka(), SMALL).partitions().size()
                                    == SMALL.size());
            assertUsage(history);
            Commands.output("usage", cluster.option());
            assertProjects(history.kafka(), database);
        }
    }

    private static void assertUsage(LogHistory history) throws IOException {
        Day tomorrow = Day.of(System.currentTimeMillis()).plus(1);
        UsageLog usage = new UsageLog(history.kafka());
        assertThat(
                        usage.derive(DayRange.of(tomorrow, tomorrow), null)
                                .statements()
                                .getFirst()
                                .lines())
                .filteredOn(line -> line.kind() == AccountKind.TENANT)
                .extracting(AccountUsage::byteHours)
                .containsExactly(24L * 1_000 * (2 * OBJECT_COUNT - 2));
    }

    /** Moves the small topics into the archive, and deletes the shards of all its files. */
    private static void loseArchive(MachineCluster cluster) throws Exception {
        CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {});
                ClusterFiles files = ClusterFiles.open(config, context, context.metadata(config));
                ShardClient disks = context.shardClient(config);
                Admin admin = Admin.create(context.kafka().with(Map.of()))) {
            var ends =
                    new CausalEndOffsets(admin)
                            .committed(
                                    SMALL.stream()
                                            .map(topic -> new TopicPartition(topic.name(), 0))
                                            .toList());
            assertThat(new ArchiveWriter(context.kafka(), files, Duration.ZERO).archive(ends))
                    .containsAllEntriesOf(ends);
            for (var end : ends.entrySet()) {
                admin.deleteRecords(
                                Map.of(end.getKey(), RecordsToDelete.beforeOffset(end.getValue())))
                        .all()
                        .get();
            }
            Metadata metadata = context.metadata(config);
            for (String name : files.list(FileArchive.DIRECTORY)) {
                for (ChunkLocation chunk :
                        metadata.object(SystemBucket.ID, name)
                                .map(row ->
                                        metadata.chunks(StreamId.parse(row.version().etag()), 0, 1))
                                .orElse(List.of())) {
                    for (ShardLocation shard : chunk.shards()) {
                        DiskInfo disk = context.cluster().map().disk(shard.disk()).orElseThrow();
                        disks.delete(
                                        disk.id(),
                                        disk.endpoint(),
                                        new ShardId(chunk.chunk(), shard.index()))
                                .get();
                    }
                }
            }
        }
    }

    private static void assertProjects(KafkaAccess kafka, Path directory) throws Exception {
        int port = TestPorts.next();
        var config = new ProjectionConfig(LocalPostgres.jdbcUrl(port), "", Duration.ofDays(3));
        List<String> failures = new CopyOnWriteArrayList<>();
        try (LocalPostgres postgres = LocalPostgres.start(directory, port)) {
            await().atMost(WAIT_MAX).until(postgres::isReady);
            try (Projection projection = Projection.start(config, kafka, failures::add)) {
                await().atMost(WAIT_MAX)
                        .until(() -> !failures.isEmpty() || projection.lagRecords().orElse(1) == 0);
            }
            assertThat(failures).isEmpty();
            try (Connection database = DriverManager.getConnection(config.jdbcUrl());
                    ResultSet row =
                            database.createStatement()
                                    .executeQuery(
                                            "select count(*), (select name from users) from objects join buckets using (bucket_id) where name = 'kept'")) {
                assertThat(row.next()).isTrue();
                assertThat(row.getInt(1)).isEqualTo(2 * OBJECT_COUNT - 2);
                assertThat(row.getString(2)).isEqualTo("bob");
            }
        }
    }

    private static List<Object> clientEvents(KafkaAccess kafka) {
        List<Object> events = new ArrayList<>();
        EventFeed feed = new EventFeed(kafka, Map.of(Topics.OBJECT_EVENTS, 0L));
        try {
            feed.drain(entry -> events.add(entry.value()));
        } finally {
            feed.closeIdle();
        }
        events.removeIf(event ->
                !(event instanceof ObjectEvent.ObjectCommitted committed)
                        || committed.bucket().equals(SystemBucket.ID));
        return events;
    }
}
