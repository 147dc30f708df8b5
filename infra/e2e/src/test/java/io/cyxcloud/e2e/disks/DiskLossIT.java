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
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Checks which operations work with 14, 11, 10 and 9 of a server's 14 disks, which chunk events are
 * emitted, and that redundancy is restored. It is one test because each stage builds on the
 * previous one.
 */
@Tag("faults")
class DiskLossIT {
    private static final int ONE_CHUNK = 1 << 20;
    private static final int NINE_CHUNKS = 9_000_001;
    private static final int INLINE = 100;
    private static final int GRACE_MS = 8_000;

    private final Map<String, Integer> written = new LinkedHashMap<>();

    @Test
    void readsSurviveFourDisksAndWritesThree(@TempDir Path directory) throws Exception {
        try (MachineCluster cluster =
                        MachineCluster.start(
                                directory.resolve("data"),
                                14,
                                "repair.grace=" + GRACE_MS + "ms",
                                "ingest.chunkSize=1MiB");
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
            assertLostShardsAreRebuilt(cluster, objects, chunkEvents);
        }
    }

    /** Uses COMPACT, whose six shards leave other disks free as repair targets. */
    private void assertLostShardsAreRebuilt(
            MachineCluster cluster, TestBucketClient objects, ChunkEventLog chunkEvents)
            throws Exception {
        for (int size : new int[] {ONE_CHUNK, NINE_CHUNKS}) {
            objects.put("compact/" + size, size, "COMPACT");
            written.put("compact/" + size, size);
        }
        Set<ChunkId> chunks = chunkEvents.placed("COMPACT");
        Set<DiskId> holders =
                chunkEvents.placements("COMPACT").stream()
                        .flatMap(placed -> placed.disks().stream())
                        .collect(Collectors.toSet());
        List<String> victims =
                cluster.diskNames().subList(8, 13).stream()
                        .filter(name -> holders.contains(new DiskId(name)))
                        .toList();
        chunkEvents.await(chunks, "fully redundant", ChunkComplete.class::isInstance);

        long stoppedMs = System.currentTimeMillis();
        AutoCloseable pulled = cluster.pull(victims.getFirst());
        chunkEvents.awaitAny(chunks, "one shard missing", ChunkDegraded.class::isInstance);
        pulled.close();
        chunkEvents.await(
                chunks, "fully redundant after the disk returns", ChunkComplete.class::isInstance);
        // Normally there are no repairs, unless the disk took longer than the grace period to
        // restart.
        assertThat(chunkEvents.repairs(chunks))
                .as("within the grace period")
                .allMatch(isAfterGrace(stoppedMs));

        long stoppedAgainMs = System.currentTimeMillis();
        var _ = cluster.pull(victims.getLast());
        readAll(objects);
        // The chunks may be complete again already, if the reads outlasted the grace period.
        Awaitility.await("a repair")
                .atMost(TestServer.WAIT_MAX)
                .until(() ->
                        chunkEvents.repairs(chunks).stream()
                                .anyMatch(command -> command.atMs() >= stoppedAgainMs));
        chunkEvents.await(
                chunks, "fully redundant without the disk", ChunkComplete.class::isInstance);
        cluster.awaitHealthy(13);
        assertThat(chunkEvents.repairs(chunks))
                .filteredOn(command -> command.atMs() >= stoppedAgainMs)
                .isNotEmpty()
                .allMatch(isAfterGrace(stoppedAgainMs))
                .flatExtracting(RepairScheduled::targets)
                .extracting(ShardTarget::disk)
                .doesNotContain(new DiskId(victims.getLast()));
        readAll(objects);
    }

    /**
     * Matches repairs scheduled after the grace period of a disk that stopped at the given time.
     */
    private static Predicate<RepairScheduled> isAfterGrace(long stoppedMs) {
        return command -> command.atMs() >= stoppedMs + GRACE_MS;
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
