package io.cyxcloud.e2e.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.quarantine.QuarantineLog;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.restore.LogRestore;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.KafkaEmittedOffsets;
import io.cyxcloud.runtime.log.RetentionBackstop;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBroker;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.tools.archive.ArchiveLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** A real cluster survives foreign records on every topic and a wrong clock, across a restart. */
@Tag("faults")
@Tag("long")
class ForeignRecordsAndClockIT {
    private static final String BUCKET = "survivor";
    private static final int SIZE = 100_000;
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final long MONTH_MS = Duration.ofDays(30).toMillis();
    private static final long YEAR_MS = Duration.ofDays(365).toMillis();

    @TempDir private Path directory;

    @Test
    void clusterKeepsServingAndAlertsUntilAcknowledged() throws Exception {
        List<String> foreign;
        try (MachineCluster cluster = MachineCluster.start(data(), 2);
                TestBucketClient objects = new TestBucketClient(cluster, BUCKET);
                ForeignProducer producer = new ForeignProducer(kafka(cluster))) {
            // Log time is a month old, as after a month of downtime.
            producer.setLogTime(System.currentTimeMillis() - MONTH_MS);
            objects.createBucket();
            objects.put("before", SIZE);
            asOfReadsSurvive(cluster, objects, () -> null);

            producer.writeEverywhere();
            producer.abandonOnWrongPartition();
            producer.writeTransactions(
                    List.of(
                            Topics.BUCKET_COMMANDS,
                            Topics.IDENTITY_COMMANDS,
                            Topics.OBJECT_COMMANDS,
                            Topics.PLACEMENTS));
            foreign = producer.written();
            assertThat(objects.keys()).contains("before");
            assertThat(cli(0, "user")).doesNotContain("unavailable");
            objects.put("after", SIZE);
            await().atMost(WAIT_MAX)
                    .untilAsserted(() ->
                            assertThat(quarantined()).containsExactlyInAnyOrderElementsOf(foreign));
        }

        try (MachineCluster cluster = MachineCluster.start(data(), 2);
                TestBucketClient objects = new TestBucketClient(cluster, BUCKET);
                ForeignProducer producer = new ForeignProducer(kafka(cluster))) {
            assertThat(objects.get("before")).isEqualTo(TestBucketClient.content("before", SIZE));
            assertThat(objects.get("after")).isEqualTo(TestBucketClient.content("after", SIZE));
            awaitStatus(1, foreign.size() + " foreign records", "30 days ahead of log time");
            assertThat(cli(0, "quarantine", foreign.get(2))).contains("hello", "cyx-event-id");
            otherReadersSkipForeignRecords(cluster);

            assertThat(cli(0, "quarantine", "--ack"))
                    .contains(foreign.size() + " quarantined records");
            assertThat(cli(0, "log", "confirm-clock")).startsWith("Confirmed");
            awaitStatus(0, "HEALTHY");
            assertThat(quarantined()).isEmpty();

            asOfReadsSurvive(
                    cluster,
                    objects,
                    () -> {
                        producer.stampObjectPartitions(System.currentTimeMillis() + YEAR_MS);
                        return null;
                    });
            awaitStatus(0, "HEALTHY");
            replayMatches();
            retentionPassesARecordFromTheFuture(kafka(cluster), producer);

            producer.writeNewer(Topics.IDENTITY_COMMANDS);
            awaitUpgradeAlert(kafka(cluster));
            awaitStatus(2, "upgrade all metadata instances");
        }
    }

    private static void asOfReadsSurvive(
            MachineCluster cluster, TestBucketClient objects, Callable<?> fault) throws Exception {
        objects.putText("history", "old", "STANDARD");
        Instant then = Instant.now();
        await().until(() -> Instant.now().isAfter(then.plusMillis(2)));
        objects.putText("history", "new", "STANDARD");
        fault.call();
        objects.put("streamed", SIZE);
        try (S3AsyncClient s3 = cluster.client()) {
            ResponseBytes<GetObjectResponse> past =
                    s3.getObject(
                                    b ->
                                            b.bucket(BUCKET)
                                                    .key("history")
                                                    .overrideConfiguration(o ->
                                                            o.putHeader(
                                                                    "x-cyx-as-of",
                                                                    then.toString())),
                                    AsyncResponseTransformer.toBytes())
                            .join();
            assertThat(past.asUtf8String()).isEqualTo("old");
        }
    }

    private void otherReadersSkipForeignRecords(MachineCluster cluster) throws Exception {
        KafkaEmittedOffsets last = new KafkaEmittedOffsets(() -> kafka(cluster));
        assertThat(last.clusterMap().disks()).hasSize(2);
        assertThat(last.sourceOffset(Topics.BUCKET_EVENTS, 0)).isNotNegative();
        assertThat(cli(0, "usage", "--open", "--json")).isNotEmpty();
        String export = directory.resolve("export").toString();
        assertThat(cli(0, "log", "export", "--to", export)).contains("step 1");
        try (TestBroker other =
                TestBroker.start(Files.createDirectory(directory.resolve("other")))) {
            BackupStore files =
                    ArchiveLocation.open(export, cluster.configuration(PeerRole.OPERATOR).load());
            RestorePlan plan = RestorePlanner.choose(files, null, _ -> {});
            new LogRestore(other.kafka(), _ -> {}).run(plan, plan::readRecords, List.of(files));
            KafkaAccess imported = other.access();
            assertThat(new KafkaEmittedOffsets(() -> imported).clusterMap().disks()).hasSize(2);
        }
    }

    private void replayMatches() throws IOException {
        Path digests =
                Files.writeString(
                        directory.resolve("digests.json"), cli(0, "log", "digest", "--json"));
        var _ =
                cli(
                        0,
                        "log",
                        "replay",
                        "--to",
                        digests.toString(),
                        "--into",
                        directory.resolve("replayed").toString());

        // A replay to a time must not stop at the record from the future.
        String into = directory.resolve("replayed-now").toString();
        long rows = 0;
        String now = Instant.now().toString();
        String output = cli(0, "log", "replay", "--to", now, "--json", "--into", into);
        // Progress lines precede the JSON array.
        for (JsonNode digest : Json.MAPPER.readTree(output.substring(output.indexOf('[')))) {
            rows += objectRows(digest);
        }
        for (JsonNode digest : Json.MAPPER.readTree(digests.toFile())) {
            rows -= objectRows(digest);
        }
        assertThat(rows).as("rows in the replay minus live rows").isZero();
    }

    private static long objectRows(JsonNode digest) {
        return digest.required("table").asText().equals("OBJECTS")
                ? digest.required("rowCount").asLong()
                : 0;
    }

    private static void retentionPassesARecordFromTheFuture(
            KafkaAccess kafka, ForeignProducer producer) throws Exception {
        TopicPartition partition = new TopicPartition(Topics.DISK_COMMANDS.name(), 0);
        long nowMs = System.currentTimeMillis();
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1))).all().get();
            List<Long> offsets =
                    producer.stamp(
                            Topics.DISK_COMMANDS, nowMs + YEAR_MS, nowMs - MONTH_MS, nowMs, nowMs);
            RetentionBackstop.run(kafka, nowMs);
            assertThat(
                            admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                    .partitionResult(partition)
                                    .get()
                                    .offset())
                    .isEqualTo(offsets.get(2));
        }
    }

    private static void awaitUpgradeAlert(KafkaAccess kafka) {
        try (QuarantineLog log = new QuarantineLog(kafka)) {
            await().atMost(WAIT_MAX).pollInSameThread().until(() -> !log.read().alerts().isEmpty());
        }
    }

    /** The command has a time limit, and reports what it could not read as unknown. */
    private void awaitStatus(int exitCode, String... texts) {
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(cli(exitCode, "status")).contains(texts));
    }

    private List<String> quarantined() {
        return cli(0, "quarantine")
                .lines()
                .filter(line -> line.startsWith("cyx."))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private String cli(int exitCode, String... arguments) {
        return Commands.output(
                exitCode,
                Stream.concat(Stream.of(arguments), Stream.of("--data", data().toString()))
                        .toArray(String[]::new));
    }

    private Path data() {
        return directory.resolve("data");
    }

    private static KafkaAccess kafka(MachineCluster cluster) {
        return cluster.kafka();
    }
}
