package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Pulls disks from a server, and checks its responses, chunk events and repairs. */
@Tag("faults")
class DiskLossIT {
    private static final int ONE_CHUNK = 1 << 20;
    private static final int NINE_CHUNKS = 9_000_001;
    private static final int INLINE = 100;
    private static final int GRACE_MS = 8_000;

    private final Map<String, Integer> written = new LinkedHashMap<>();

    /** Each stage, with 14, 11, 10 and 9 disks, builds on the previous one. */
    @Test
    void readsSurviveFourDisksAndWritesThree(@TempDir Path directory) throws Exception {
        try (MachineCluster cluster = start(directory, 14);
                TestBucketClient objects = new TestBucketClient(cluster, "losses")) {
            objects.createBucket();
            write(objects, "all");
            ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
            Set<ChunkId> chunks = chunkEvents.awaitComplete(1 + 9);
            StatusCommandRunner screen = new StatusCommandRunner(cluster);
            JsonNode initial =
                    Awaitility.await("the disks to confirm their shards")
                            .atMost(TestServer.WAIT_MAX)
                            .until(
                                    screen::fetch,
                                    status -> status.get("state").asText().equals("healthy"));
            assertThat(initial.get("redundancy").get("fullyRedundant").asInt())
                    .isEqualTo(chunks.size());
            // None of these disks has a log replica or the state stores.
            List<AutoCloseable> pulled = new ArrayList<>();
            for (String victim : List.of("m1-d4", "m1-d5", "m1-d6")) {
                pulled.add(cluster.pull(victim));
            }
            readAll(objects); // Read immediately, before the failures are detected.
            write(objects, "unnoticed");
            cluster.awaitHealthy(11);
            write(objects, "eleven");
            readAll(objects);

            pulled.add(cluster.pull("m1-d7"));
            readAll(objects);
            cluster.awaitHealthy(10);
            for (int size : new int[] {INLINE, ONE_CHUNK, NINE_CHUNKS}) {
                S3Exception rejected =
                        TestBucketClient.rejection(() -> objects.put("refused/" + size, size));
                assertThat(rejected.statusCode()).isEqualTo(503);
                assertThat(rejected.awsErrorDetails().errorMessage()).contains("11", "10");
            }
            readAll(objects);
            chunkEvents.await(
                    chunks,
                    "four shards missing",
                    event ->
                            event instanceof ChunkDegraded degraded
                                    && degraded.missing().size() == 4
                                    && degraded.availableCount() == 10);
            JsonNode withTen = screen.fetch();
            assertThat(withTen.get("reasons").get(0).asText()).contains("STANDARD needs 11");
            assertThat(withTen.get("redundancy").get("critical").asInt())
                    .isGreaterThanOrEqualTo(chunks.size());
            assertThat(withTen.get("redundancy").get("lost").asInt()).isZero();
            assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(written.keySet());

            AutoCloseable fifth = cluster.pull("m1-d8");
            cluster.awaitHealthy(9);
            // Until this event, the pulled disk may be degraded, and serve from its open files.
            chunkEvents.await(
                    chunks,
                    "lost",
                    event -> event instanceof ChunkLost lost && lost.availableCount() == 9);

            S3Exception unreadable =
                    TestBucketClient.rejection(() -> objects.get("all/" + ONE_CHUNK));
            assertThat(unreadable.statusCode()).isEqualTo(503);
            assertThat(unreadable.awsErrorDetails().errorMessage()).contains("10");
            assertThat(screen.fetch().get("redundancy").get("lost").asInt())
                    .isGreaterThanOrEqualTo(chunks.size());

            fifth.close();
            cluster.awaitHealthy(10);
            readAll(objects);
            for (AutoCloseable disk : pulled) {
                disk.close();
            }
            cluster.awaitHealthy(14);
            chunkEvents.await(chunks, "fully redundant again", ChunkComplete.class::isInstance);
            write(objects, "again");
            readAll(objects);
        }
    }

    /**
     * The fifteenth disk is the target. Of the classes that fit, only STANDARD waits for a disk.
     */
    @Test
    void shardsAreRebuiltOnlyAfterTheGracePeriod(@TempDir Path directory) throws Exception {
        try (MachineCluster cluster = start(directory, 15);
                TestBucketClient objects = new TestBucketClient(cluster, "repairs")) {
            objects.createBucket();
            write(objects, "all");
            ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
            Set<ChunkId> chunks = chunkEvents.awaitComplete(1 + 9);

            AutoCloseable pulled = cluster.pull("m1-d9");
            chunkEvents.awaitAny(chunks, "one shard missing", ChunkDegraded.class::isInstance);
            pulled.close();
            cluster.awaitHealthy(15);
            chunkEvents.await(chunks, "the disk's return", ChunkComplete.class::isInstance);

            long stoppedMs = System.currentTimeMillis();
            DiskId dead = new DiskId("m1-d13");
            var _ = cluster.pull(dead.value());
            readAll(objects);
            cluster.awaitHealthy(14);
            Awaitility.await("a shard of the dead disk to be rebuilt")
                    .atMost(TestServer.WAIT_MAX)
                    .until(() ->
                            chunkEvents.relocated(chunks).stream()
                                    .anyMatch(moved -> dead.equals(moved.from())));
            chunkEvents.await(
                    chunks, "fully redundant without the disk", ChunkComplete.class::isInstance);
            readAll(objects);

            // The first disk's shards are among them only if it took longer to return.
            List<RepairScheduled> repairs = chunkEvents.repairs(chunks);
            Map<ShardId, Long> missingSinceMs = chunkEvents.firstMissingMs();
            assertThat(repairs)
                    .isNotEmpty()
                    .allSatisfy(command ->
                            assertThat(missingSinceMs.get(command.shard()))
                                    .isLessThanOrEqualTo(command.atMs() - GRACE_MS));
            assertThat(repairs)
                    .filteredOn(command -> command.atMs() >= stoppedMs + GRACE_MS)
                    .isNotEmpty()
                    .flatExtracting(RepairScheduled::targets)
                    .extracting(ShardTarget::disk)
                    .doesNotContain(dead);
        }
    }

    private static MachineCluster start(Path directory, int diskCount) throws Exception {
        return MachineCluster.start(
                directory.resolve("data"),
                diskCount,
                "repair.grace=" + GRACE_MS + "ms",
                "ingest.chunkSize=1MiB");
    }

    private void write(TestBucketClient objects, String prefix) {
        for (int size : new int[] {INLINE, ONE_CHUNK, NINE_CHUNKS}) {
            String key = prefix + "/" + size;
            objects.put(key, size);
            written.put(key, size);
        }
    }

    private void readAll(TestBucketClient objects) {
        written.forEach((key, size) ->
                assertThat(objects.get(key))
                        .as(key)
                        .isEqualTo(TestBucketClient.content(key, size)));
    }
}
