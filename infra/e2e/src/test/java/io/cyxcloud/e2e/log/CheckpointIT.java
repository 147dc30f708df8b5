package io.cyxcloud.e2e.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.backup.checkpoint.CheckpointContext;
import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import io.cyxcloud.backup.checkpoint.CheckpointLoop;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.backup.format.CausalEndOffsets;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.checkpoint.ImageCut;
import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.StateRow;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.checkpoint.core.CheckpointStage;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.placement.store.LiveRows;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.LogConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the checkpoint leader against a cluster, stops it at every stage, damages a checkpoint and
 * wakes up a former leader. The retention is zero, so that only checkpoints limit the truncation.
 */
@Tag("faults")
@SuppressWarnings("NullAway.Init") // the test sets the fields
class CheckpointIT {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final Duration NEVER = Duration.ofDays(1);

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Map<String, Integer> written = new HashMap<>();
    private final Map<StoreImage, List<StateRow>> savedImages = new HashMap<>();
    @TempDir private Path directory;
    private TestBucketClient objects;
    private CheckpointContext context;
    private LogBackup backup;
    private Clones clones;
    private BucketId bucketId;
    private CausalEndOffsets offsets;

    @Test
    void losesNothingWhereverTheLeaderStops() throws Exception {
        try (MachineCluster cluster = MachineCluster.start(data(), 2);
                TestBucketClient bucket = new TestBucketClient(cluster, "checkpoints");
                Admin admin = Admin.create(cluster.kafka().with(Map.of()))) {
            CyxConfig config = cluster.configuration(PeerRole.METADATA).load();
            try (ProcessContext process = ProcessContext.connect(config, true, _ -> {});
                    ClusterFiles files =
                            ClusterFiles.open(config, process, process.metadata(config))) {
                LogConfig log =
                        new LogConfig(
                                true,
                                NEVER,
                                NEVER,
                                Duration.ZERO,
                                ByteSize.parse("4GiB"),
                                Duration.ZERO);
                objects = bucket;
                context =
                        new CheckpointContext(
                                log,
                                process.kafka(),
                                process.foregroundLog(),
                                () -> OptionalLong.of(0),
                                files,
                                directory.resolve("sort"),
                                this::scanSavedImage,
                                _ -> true,
                                _ -> {});
                backup = new LogBackup(files, new LogIdentity(process.kafka(), admin).current());
                offsets = new CausalEndOffsets(admin);
                objects.createBucket();
                clones = new Clones(process.metadata(config));
                bucketId = clones.metadata().bucket(objects.name()).orElseThrow().bucket();

                stopsAtEveryStage();
                skipsStepsUntilAClientWrites();
                replacesADamagedCheckpoint();
                replacesBothCheckpoints();
                fencesAFormerLeader();
                assertNoChunkWasReportedLost();
                sharesTheImagesWithTheirOwner();
                purgesOnRequest();
            }
        }
    }

    private void stopsAtEveryStage() throws Exception {
        for (CheckpointStage stage : CheckpointStage.values()) {
            // Each change is copied on write, which a replay from a checkpoint must repeat.
            clones.snapshot(bucketId, stage.name(), 0);
            change(stage.name());
            if (stage == CheckpointStage.DELETE) {
                assertThat(logStart(Topics.OBJECT_COMMANDS)).isZero();
                assertReplayMatchesLiveState("from-origin");
                assertImagesMatchChangelogs();
            }
            try (CheckpointLeader leader = leader(at -> crashIf(at == stage))) {
                assertThatThrownBy(leader::checkpoint).as("%s", stage).isInstanceOf(Crash.class);
            }
            assertRecoverable();
        }
        assertThat(logStart(Topics.OBJECT_COMMANDS)).isPositive();
        clones.drop(bucketId, clones.of(bucketId).getFirst().id());
        clones.snapshot(bucketId, "tail", 0);
        change("tail");
        new CloneCollector(clones, _ -> true).run(System.currentTimeMillis());
        assertReplayMatchesLiveState("from-checkpoint");
    }

    private void assertNoChunkWasReportedLost() {
        List<ChunkEvent> events = new ArrayList<>();
        var tail = new EventTail<>(context.kafka(), Topics.CHUNK_EVENTS, EventTail.From.BEGINNING);
        try {
            await().pollInSameThread()
                    .atMost(WAIT_MAX)
                    .until(() -> {
                        tail.drain((_, _, event) -> events.add(event));
                        return events.stream().anyMatch(ChunkEvent.ChunkReleased.class::isInstance);
                    });
        } finally {
            tail.closeIdle();
        }
        assertThat(events).noneMatch(ChunkEvent.ChunkLost.class::isInstance);
    }

    private void skipsStepsUntilAClientWrites() throws Exception {
        try (CheckpointLeader leader = leader(_ -> {})) {
            // Shard events of the last upload can still arrive. Those of the steps must not count.
            await().pollInSameThread()
                    .atMost(WAIT_MAX)
                    .until(() -> {
                        List<Long> before = backup.steps().numbers();
                        leader.step();
                        return backup.steps().numbers().equals(before);
                    });
            long idle = backup.steps().numbers().getLast();
            put("smallest", 0);
            leader.step();
            assertThat(backup.steps().numbers().getLast()).isGreaterThan(idle);
        }
    }

    private void replacesADamagedCheckpoint() throws Exception {
        List<String> before = backup.checkpoints();
        String file = backup.checkpoint(before.getFirst()).files().getFirst().name();
        backup.files().delete(file);
        String name = "logs/" + backup.id() + "/" + file;
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> context.files().diskFiles().find(name).isEmpty());
        try (CheckpointLeader leader = leader(_ -> {})) {
            leader.checkpoint();
        }
        assertThat(backup.checkpoints().subList(1, 3)).isEqualTo(before.subList(0, 2));
        assertThat(backup.checkpoints())
                .as("nothing is deleted until the two newest are intact")
                .hasSize(before.size() + 1);
        assertReplayMatchesLiveState("after-damage");
    }

    private void replacesBothCheckpoints() throws Exception {
        for (StoreImage image : backup.checkpoint(backup.checkpoints().getFirst()).stores()) {
            List<StateRow> rows = savedImages.computeIfAbsent(image, _ -> new ArrayList<>());
            backup.readRows(
                    image,
                    (key, value) -> rows.add(new StateRow(Bytes.copyOf(key), Bytes.copyOf(value))));
        }
        for (String name : backup.checkpoints()) {
            backup.files().delete(name);
        }
        change("without-checkpoints");
        try (CheckpointLeader leader = leader(_ -> {})) {
            leader.checkpoint();
        }
        assertThat(backup.checkpoints()).hasSize(1);
        assertRecoverable();
        assertReplayMatchesLiveState("after-loss");
        savedImages.clear();
    }

    /** Stands in for the stores of the leader's instance, as a standby that is behind. */
    private OptionalLong scanSavedImage(String store, int partition, LiveRows.Sink sink)
            throws IOException, InterruptedException {
        for (var saved : savedImages.entrySet()) {
            StoreImage image = saved.getKey();
            if (image.store().equals(store) && image.partition() == partition) {
                for (StateRow row : saved.getValue()) {
                    sink.accept(row.key().toArray(), requireNonNull(row.value()).toArray());
                }
                return OptionalLong.of(image.changelogOffset());
            }
        }
        return OptionalLong.empty();
    }

    private void fencesAFormerLeader() throws Exception {
        Consumer<CheckpointStage> pause =
                stage -> {
                    if (stage == CheckpointStage.CLAIM) {
                        assertThatCode(
                                        () -> {
                                            try (CheckpointLeader successor = leader(_ -> {})) {
                                                change("successor");
                                                successor.checkpoint();
                                            }
                                        })
                                .doesNotThrowAnyException();
                    }
                };
        try (CheckpointLeader former = leader(pause)) {
            assertThatThrownBy(former::checkpoint).hasMessageContaining("another export writes");
        }
        assertRecoverable();
    }

    private void sharesTheImagesWithTheirOwner() throws Exception {
        LongAdder ownerBytes = new LongAdder();
        CheckpointContext owner = instance(cut -> cut.partition() == 1, ownerBytes::add);
        try (var loop = new CheckpointLoop(owner, () -> false).start(List.of());
                CheckpointLeader leader =
                        new CheckpointLeader(
                                instance(owner.isOwn().negate(), _ -> {}), () -> true, _ -> {})) {
            change("shared");
            await().pollInSameThread()
                    .atMost(WAIT_MAX)
                    .until(() -> {
                        leader.checkpoint();
                        loop.awaitEarlierWrites();
                        return ownerBytes.sum() > 0;
                    });
            String late = backup.add(1, new byte[1], 1).name();
            leader.deleteLateFiles();
            assertThat(backup.files().list("data/")).doesNotContain(late);
        }
        assertRecoverable();
    }

    private CheckpointContext instance(Predicate<ImageCut> isOwn, LongConsumer writtenBytes) {
        return new CheckpointContext(
                context.config(),
                context.kafka(),
                context.log(),
                () -> OptionalLong.of(0),
                context.files(),
                context.tempDirectory(),
                LiveRows.NONE,
                isOwn,
                writtenBytes);
    }

    private void purgesOnRequest() throws Exception {
        change("purged");
        Map<TopicPartition, Long> ends = offsets.snapshot();
        ends.keySet()
                .removeIf(partition -> !partition.topic().equals(Topics.OBJECT_COMMANDS.name()));
        List<String> before = context.files().list("logs/");
        long startMs = System.currentTimeMillis();
        String output;
        try (CheckpointLoop _ = new CheckpointLoop(context, () -> true).start(List.of())) {
            output = command("log", "checkpoint", "--truncate", "--timeout", "300");
        }
        assertThat(output).contains("archiving events", "truncating the log", "recovery point");
        Map<TopicPartition, Long> starts = offsets.startOffsets(ends.keySet());
        ends.forEach(
                (partition, end) -> assertThat(starts.get(partition)).isGreaterThanOrEqualTo(end));
        assertThat(context.files().list("logs/")).doesNotContainAnyElementsOf(before);
        assertThat(backup.checkpoints()).hasSize(2);
        assertThat(
                        Json.MAPPER
                                .readTree(command("log", "--json"))
                                .required("purgedBeforeMs")
                                .asLong())
                .isGreaterThanOrEqualTo(startMs);
        assertRecoverable();
        assertReplayMatchesLiveState("after-purge");
        assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(written.keySet());
        written.forEach((key, size) ->
                assertThat(objects.get(key))
                        .as(key)
                        .isEqualTo(TestBucketClient.content(key, size)));
    }

    /**
     * Checks that the newest checkpoint, or the origin, is followed by steps that reach the log,
     * and that the log has everything after it.
     */
    private void assertRecoverable() throws Exception {

        for (String name : backup.checkpoints().stream().limit(1).toList()) {
            CheckpointManifest checkpoint = backup.checkpoint(name);

            for (BackupFile file : checkpoint.files()) {
                assertThat(backup.content(file)).isNotEmpty();
            }
            Map<TopicPartition, Long> needed = Offsets.byPartition(checkpoint.startOffsets());
            offsets.startOffsets(needed.keySet())
                    .forEach((p, start) ->
                            assertThat(needed.get(p)).as("%s", p).isGreaterThanOrEqualTo(start));
        }
        if (backup.steps().last().isPresent()) {
            RestorePlan plan = RestorePlanner.plan(backup, _ -> {});
            assertThat(plan.loss()).isNull();
            assertThat(plan.warnings()).isEmpty();
        } else {
            assertThat(logStart(Topics.OBJECT_COMMANDS)).isZero();
        }
    }

    /** Compares a checkpoint that was merged from an earlier one with the complete changelogs. */
    private void assertImagesMatchChangelogs() throws IOException {
        assertThat(backup.checkpoints()).hasSizeGreaterThan(1);
        try (LogReader reader = LogExport.reader(context.kafka())) {
            for (StoreImage image : backup.checkpoint(backup.checkpoints().getFirst()).stores()) {
                if (!image.store().equals("objects") && !image.store().equals("chunks")) {
                    continue;
                }
                String topic =
                        DerivedTopics.changelog(PlacementService.applicationId(), image.store());
                TopicPartition changelog = new TopicPartition(topic, image.partition());
                Map<byte[], StateRow> expected = new TreeMap<>(Arrays::compareUnsigned);
                reader.seek(Map.of(changelog, 0L));
                reader.readTo(
                        Map.of(changelog, image.changelogOffset()),
                        record ->
                                expected.compute(
                                        record.key(),
                                        (key, _) ->
                                                record.value() == null
                                                        ? null
                                                        : new StateRow(
                                                                Bytes.copyOf(key),
                                                                Bytes.copyOf(record.value()))));
                List<StateRow> rows = new ArrayList<>();
                backup.readRows(
                        image,
                        (key, value) ->
                                rows.add(new StateRow(Bytes.copyOf(key), Bytes.copyOf(value))));
                assertThat(rows).as("%s", changelog).containsExactlyElementsOf(expected.values());
            }
        }
    }

    private void assertReplayMatchesLiveState(String name) throws IOException {
        Path digests = directory.resolve(name + ".json");
        String live = command("log", "digest", "--json");
        Files.writeString(digests, live.substring(live.indexOf('[')));
        assertThat(
                        command(
                                "log",
                                "replay",
                                "--to",
                                digests.toString(),
                                "--into",
                                directory.resolve(name).toString()))
                .contains("equal, all");
    }

    /** Writes an inline object and a stream, and deletes an earlier object. */
    private void change(String name) {
        written.keySet().stream()
                .sorted()
                .findFirst()
                .ifPresent(key -> {
                    objects.delete(key);
                    written.remove(key);
                });
        put(name + "/small", 1_000);
        put(name + "/large", 100_000);
    }

    private void put(String key, int size) {
        objects.put(key, size);
        written.put(key, size);
    }

    /** Returns the highest start offset of a topic's partitions. */
    private long logStart(Topic<?> topic) throws InterruptedException {
        List<TopicPartition> partitions =
                offsets.snapshot().keySet().stream()
                        .filter(p -> p.topic().equals(topic.name()))
                        .toList();
        return Collections.max(offsets.startOffsets(partitions).values());
    }

    private CheckpointLeader leader(Consumer<CheckpointStage> listener)
            throws InterruptedException {
        return new CheckpointLeader(context, () -> true, listener);
    }

    private static void crashIf(boolean condition) {
        if (condition) {
            throw new Crash();
        }
    }

    private String command(String... arguments) {
        return Commands.output(
                Stream.concat(Stream.of(arguments), Stream.of("--data", data().toString()))
                        .toArray(String[]::new));
    }

    private Path data() {
        return directory.resolve("data");
    }
}
