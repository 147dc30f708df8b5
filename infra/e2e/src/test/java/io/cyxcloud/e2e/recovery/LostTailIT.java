package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.e2e.support.GarbageChecker;
import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.integrity.IntegrityEvent.LogDiverged;
import io.cyxcloud.events.integrity.IntegrityEvent.ReconcileStarted;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * The broker loses the end of some partitions. The cluster must delete no live data, raise an
 * alert, and recover with {@code cyxcloud recover} (G4). The cases share one cluster.
 */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class LostTailIT {
    private static final String BUCKET = "tail";
    private static final int OBJECTS = 10;
    private static final int OLD_BYTES = 100_000;
    private static final int NEW_BYTES = 110_000;
    private static final int OTHER_BYTES = 120_000;

    /** Longer than any lost tail: shards that were deleted before a loss cannot come back. */
    private static final Duration HORIZON = Duration.ofSeconds(20);

    private static final String OBJECT_CHANGELOG = "cyx-placement-objects-changelog";

    private Path data;
    private Path report;
    private BrokerLogFiles files;
    private SeparateRoles cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory.resolve("data");
        report = directory.resolve("lost.jsonl");
        files = new BrokerLogFiles(data);
        startCluster();
        try (TestBucketClient objects = objects()) {
            objects.createBucket();
            putAll(objects, OLD_BYTES);
        }
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    @Order(1)
    void oldVersionsSurviveWhenTheObjectPartitionsLoseTheirOverwrites() throws Exception {
        assertThat(run(0, "recover")).contains("No loss was detected");
        awaitCommitted(OBJECTS);
        var before = files.sizes("cyx.object-commands", "cyx.object-events", OBJECT_CHANGELOG);
        try (TestBucketClient objects = objects()) {
            putAll(objects, NEW_BYTES);
        }
        cluster.close();
        long overwrittenMs = System.currentTimeMillis();
        DirectoryTree.delete(data.resolve("state"));
        files.truncate(before);
        startCluster();

        awaitAlert();
        await("the history window to pass in the log")
                .until(() -> lastTimestampMs() > overwrittenMs + HORIZON.toMillis() + 5_000);
        assertAllHave(OLD_BYTES);
        assertThat(run(1, "log", "export", "--to", data.resolve("export").toString()))
                .contains("cyxcloud recover");
        assertThat(run(1, "recover")).as("without a terminal").contains("--yes");
        assertThat(run(0, "recover", "--dry-run")).contains("Plan: save the lost changes");

        CyxConfig config = cluster.configuration(PeerRole.OPERATOR).load();
        try (ProcessContext process = ProcessContext.connect(config, false, _ -> {})) {
            Metadata paused = process.metadata(config).pinned();
            Files.writeString(report, "planted");
            assertThat(run(1, "recover", "--yes", "--report", report.toString()))
                    .contains("already exists");
            assertThat(report).hasContent("planted");
            reconcile();
            BucketId bucket = paused.bucket(BUCKET).orElseThrow().bucket();
            CommandId id = new CommandId(UUID.randomUUID());
            var late = new DeleteObject(id, bucket, "key-0", new Always(), 1, null, false);
            assertThatThrownBy(() -> paused.execute(late)).hasMessageContaining("was recovered");
        }
        assertAllHave(OLD_BYTES);
    }

    @Test
    @Order(2)
    @Tag("long")
    void commandsLostUnderARunningClusterAreListedAndUndone() throws Exception {
        Map<Path, Long> before = files.sizes("cyx.object-commands", "cyx.identity-commands");
        run(0, "user", "create", "alice", "--tenant");
        JsonNode key = Json.MAPPER.readTree(run(0, "user", "key", "create", "alice", "--json"));
        try (TestBucketClient objects = objects();
                TestBucketClient alice = objectsOf(key)) {
            await("the new key")
                    .untilAsserted(
                            () -> assertThatCode(alice::createBucket).doesNotThrowAnyException());
            putAll(objects, NEW_BYTES);
            awaitCommitted(2 * OBJECTS);
            cluster.stop("broker");
            files.truncate(before);
            cluster.start("broker");

            awaitAlert();
            await("reads from the stores that are ahead of the log")
                    .ignoreExceptions()
                    .untilAsserted(() -> assertAllHave(NEW_BYTES));

            assertThat(reconcile()).contains("12 lost changes");
            assertThat(Files.readAllLines(report))
                    .hasSize(OBJECTS + 2)
                    .anyMatch(line -> line.contains("ObjectCommitted") && line.contains("key-7"))
                    .anyMatch(line -> line.contains("AccessKeyCreated"));
            assertAllHave(OLD_BYTES);
            await("the gateway to reject the lost key")
                    .untilAsserted(() ->
                            assertThat(
                                            TestBucketClient.rejection(alice::keys)
                                                    .awsErrorDetails()
                                                    .errorCode())
                                    .isEqualTo("InvalidAccessKeyId"));
        }
    }

    @Test
    @Order(3)
    @Tag("long")
    void placementsThatOnlyTheChunkStoreHasAreRestored() throws Exception {
        Map<Path, Long> before = files.sizes("cyx.placements");
        long startedMs = System.currentTimeMillis();
        try (TestBucketClient objects = objects()) {
            putAll(objects, OTHER_BYTES);
        }
        await("the chunk folds to commit")
                .until(() -> chunksWithEvents(startedMs).size() >= OBJECTS);
        cluster.stop("broker");
        files.truncate(before);
        cluster.start("broker");

        assertThat(awaitAlert()).contains("cyx.placements");
        assertThat(reconcile()).contains("lost placements");
        assertAllHave(OTHER_BYTES);
    }

    @Test
    @Order(4)
    @Tag("long")
    void aChangelogWithoutItsLastCommitMarkerDoesNotBlockStartup() throws Exception {
        try (TestBucketClient objects = objects()) {
            putAll(objects, NEW_BYTES);
        }
        cluster.close();
        DirectoryTree.delete(data.resolve("state"));
        files.truncateLastBatch(OBJECT_CHANGELOG);
        startCluster();

        assertThat(awaitAlert()).contains("lost the end of the transaction");
        assertAllHave(NEW_BYTES);
    }

    @Test
    @Order(5)
    @Tag("long")
    void anInterruptedReconciliationIsRepeatedAndDeletionResumes() throws Exception {
        long interruptedAt;
        try (EventLog log = new EventLog(kafka(), "test", EventLog.Limits.LOW_LATENCY)) {
            byte[] key = RecordKeys.ofText("test");
            // Findings of a superseded generation have no effect, but fill the topic.
            CompletableFuture.allOf(
                            Stream.generate(() ->
                                            log.append(
                                                    Topics.LOG_INTEGRITY,
                                                    key,
                                                    new LogDiverged(0, "late", 0)))
                                    .limit(IntegrityState.RECORDS_KEPT + 100)
                                    .toArray(CompletableFuture<?>[]::new))
                    .get();
            interruptedAt =
                    log.append(Topics.LOG_INTEGRITY, key, new ReconcileStarted(4, 0))
                            .get()
                            .offset();
        }
        reconcile();
        assertIntegrityTopicIsTruncated(interruptedAt);
        GarbageChecker garbage = new GarbageChecker(kafka());
        await("old and lost versions to be deleted").until(garbage::isCollected);
        garbage.assertNothingLiveWasDeleted();
        assertAllHave(NEW_BYTES);
        assertThat(new VerifyRunner(cluster).differences("--deep")).isEmpty();
        run(0, "log", "export", "--to", data.resolve("export").toString());
    }

    @Test
    @Order(6)
    void anOldTruncatedLogIsReconciledFromItsCheckpoint() throws Exception {
        cluster.close();
        files.continueAt(
                10_000_000_000L,
                "cyx.object-commands",
                "cyx.object-events",
                "cyx.stream-events",
                "cyx.placements",
                "cyx.shard-events");
        startCluster(true);
        run(0, "user", "create", "bob", "--tenant");
        JsonNode kept = Json.MAPPER.readTree(run(0, "user", "key", "create", "bob", "--json"));
        JsonNode revoked = Json.MAPPER.readTree(run(0, "user", "key", "create", "bob", "--json"));
        outgrowIdentities();
        run(0, "log", "checkpoint", "--truncate");
        run(0, "user", "key", "delete", revoked.required("accessKey").asText());
        try (TestBucketClient objects = objects()) {
            putAll(objects, OTHER_BYTES);
            Map<Path, Long> before = files.sizes("cyx.object-commands");
            putAll(objects, OLD_BYTES);
            // The log also loses the deletion of the backup files that this checkpoint replaces.
            run(0, "log", "checkpoint");
            Map<TopicPartition, RecordsToDelete> truncated = new HashMap<>();
            try (LogReader log = new LogReader(cluster.kafka(), Map.of())) {
                log.beginningOffsets(log.partitions(Topics.OBJECT_COMMANDS.name()))
                        .forEach((p, start) ->
                                truncated.put(p, RecordsToDelete.beforeOffset(start)));
            }
            cluster.stop("broker");
            files.truncate(before);
            cluster.start("broker");
            // A killed broker forgets the deletions of its last minute.
            try (Admin admin = Admin.create(cluster.kafka().with(Map.of()))) {
                var _ = admin.deleteRecords(truncated).all().get();
            }
        }
        awaitAlert();

        assertThat(run(1, "recover", "--yes"))
                .contains("the backup has records that cyx.object-commands");
        assertThat(reconcile("--accept-loss"))
                .contains("continuing from checkpoint ")
                .containsPattern("padded \\d{1,3} of \\d{1,3} offsets");
        assertAllHave(OTHER_BYTES);
        assertIdentitiesComeFromASnapshot(kept, revoked);
        run(0, "log", "checkpoint");
        // A replay completes all garbage collection that is due, which the cluster does in steps.
        await("the state to equal a replay").untilAsserted(this::assertStateEqualsReplay);
        assertThat(status()).doesNotContain("cyxcloud recover");
        String export = data.resolve("export").toString();
        assertThat(run(0, "log", "export", "--to", export)).contains("copying checkpoint");
        assertThat(run(0, "recover", "--dry-run", "--from", export)).contains("a checkpoint");
    }

    /** Makes enough changes for a snapshot. */
    private void outgrowIdentities() throws Exception {
        try (EventLog log = new EventLog(kafka(), "test", EventLog.Limits.LOW_LATENCY)) {
            for (int i = 0; i < 20; i++) {
                CommandId id = new CommandId(UUID.randomUUID());
                Entity policy = Entity.policy("large");
                IdentityCommand command =
                        i % 2 == 0
                                ? new IdentityCommand.CreateEntity(
                                        id, policy, "0".repeat(64), "", "x".repeat(20_000), 1)
                                : new IdentityCommand.DeleteEntity(id, policy, 1);
                var _ =
                        log.append(Topics.IDENTITY_COMMANDS, RecordKeys.ofText("large"), command)
                                .get();
            }
        }
        FoldCommits.awaitEvents(kafka(), AggregateKind.IDENTITY);
    }

    private void assertIdentitiesComeFromASnapshot(JsonNode kept, JsonNode revoked) {
        List<IdentityEvent> events = new ArrayList<>();
        read(Topics.IDENTITY_EVENTS, (_, _, event) -> events.add(event));
        assertThat(events.getFirst()).isInstanceOf(IdentityEvent.IdentitiesRestated.class);
        await("the gateway to know the key")
                .until(() -> errorOf(kept), Set.of("NoSuchBucket", "AccessDenied")::contains);
        assertThat(errorOf(revoked)).isEqualTo("InvalidAccessKeyId");
    }

    private String errorOf(JsonNode key) {
        try (TestBucketClient user = objectsOf(key)) {
            return TestBucketClient.rejection(user::keys).awsErrorDetails().errorCode();
        }
    }

    private void assertIntegrityTopicIsTruncated(long interruptedAt) {
        List<Long> offsets = new ArrayList<>();
        List<Long> starts = new ArrayList<>();
        read(
                Topics.LOG_INTEGRITY,
                (at, _, event) -> {
                    offsets.add(at.offset());
                    if (event instanceof ReconcileStarted started && started.generation() == 5) {
                        starts.add(at.offset());
                    }
                });
        assertThat(starts).hasSize(1);
        assertThat(offsets.getFirst() + IntegrityState.RECORDS_KEPT)
                .isBetween(interruptedAt + 1, starts.getFirst());
        assertThat(IntegrityView.read(kafka()))
                .usingRecursiveComparison()
                .ignoringFields("recoveredMs")
                .isEqualTo(new IntegrityState(5, false, null));
    }

    private void assertStateEqualsReplay() throws Exception {
        Path attempt = Files.createTempDirectory(report.getParent(), "replay");
        Path digests = attempt.resolve("digests.json");
        Files.writeString(digests, run(0, "log", "digest", "--json"));
        String output =
                run(
                        0,
                        "log",
                        "replay",
                        "--to",
                        digests.toString(),
                        "--into",
                        attempt.resolve("stores").toString());
        assertThat(output).contains("equal");
    }

    private void startCluster() throws Exception {
        startCluster(false);
    }

    private void startCluster(boolean checkpoints) throws Exception {
        cluster =
                SeparateRoles.start(
                        data,
                        Layout.ofRunning(4, 1),
                        "history.window=" + HORIZON.toSeconds() + "s",
                        "log.checkpoints=" + checkpoints,
                        "ingest.lease=30s",
                        "metadata.unplacedRetention=40s");
    }

    private String reconcile(String... options) throws IOException {
        Files.deleteIfExists(report);
        String output =
                run(
                        0,
                        Stream.concat(
                                        Stream.of(
                                                "recover", "--yes", "--report", report.toString()),
                                        Stream.of(options))
                                .toArray(String[]::new));
        awaitHealthy();
        return output;
    }

    private String awaitAlert() {
        return await("the alert")
                .until(this::status, status -> status.contains("cyxcloud recover"));
    }

    /** The cluster has no worker, whose jobs would append to the log. That is its only fault. */
    private void awaitHealthy() {
        await("a healthy cluster")
                .until(
                        this::status,
                        status -> status.matches("DEGRADED: no worker .*\\R[^-](?s).*"));
    }

    private void awaitCommitted(int count) {
        await("object events").until(() -> timestamps(Topics.OBJECT_EVENTS).size() >= count);
    }

    /** Returns the chunks that were placed since a time and have a committed chunk event. */
    private Set<ChunkId> chunksWithEvents(long sinceMs) {
        Set<ChunkId> placed = new HashSet<>();
        read(
                Topics.PLACEMENTS,
                (_, timestampMs, event) -> {
                    if (timestampMs >= sinceMs) {
                        placed.add(event.chunk());
                    }
                });
        Set<ChunkId> reported = new HashSet<>();
        read(Topics.CHUNK_EVENTS, (_, _, event) -> reported.add(event.chunk()));
        placed.retainAll(reported);
        return placed;
    }

    private long lastTimestampMs() {
        return timestamps(Topics.OBJECT_COMMANDS).stream().max(Long::compare).orElseThrow();
    }

    private List<Long> timestamps(Topic<?> topic) {
        List<Long> timestamps = new ArrayList<>();
        read(topic, (_, timestampMs, _) -> timestamps.add(timestampMs));
        return timestamps;
    }

    private <T> void read(Topic<T> topic, EventTail.Sink<T> sink) {
        EventTail.readAll(kafka(), topic, sink);
    }

    private static void putAll(TestBucketClient objects, int sizeBytes) {
        for (int i = 0; i < OBJECTS; i++) {
            objects.put("key-" + i, sizeBytes);
        }
    }

    private void assertAllHave(int sizeBytes) {
        try (TestBucketClient objects = objects()) {
            assertThat(objects.keys()).hasSize(OBJECTS);
            for (String key : objects.keys()) {
                assertThat(objects.get(key))
                        .as(key)
                        .hasSize(sizeBytes)
                        .isEqualTo(TestBucketClient.content(key, sizeBytes));
            }
        }
    }

    private TestBucketClient objects() {
        return new TestBucketClient(cluster, BUCKET);
    }

    private TestBucketClient objectsOf(JsonNode key) {
        var pair =
                AwsBasicCredentials.create(
                        key.required("accessKey").asText(), key.required("secret").asText());
        return new TestBucketClient(
                cluster.endpoint(), StaticCredentialsProvider.create(pair), "alice", 1);
    }

    private KafkaAccess kafka() {
        return cluster.kafka();
    }

    private String status() {
        StringWriter output = new StringWriter();
        var _ = Commands.run(output, "status", cluster.option());
        return output.toString();
    }

    private String run(int exitCode, String... arguments) {
        return Commands.output(
                exitCode,
                Stream.concat(Stream.of(arguments), Stream.of(cluster.option()))
                        .toArray(String[]::new));
    }

    private static ConditionFactory await(String condition) {
        return Awaitility.await(condition)
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1));
    }
}
