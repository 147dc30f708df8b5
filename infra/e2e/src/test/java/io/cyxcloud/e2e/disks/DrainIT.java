package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Transition;

/**
 * Drains a disk with the CLI, pulls it, and checks that no redundancy is lost. Thirteen disks are
 * too few for RS(10,4), so the drain ends only when the STANDARD objects are re-encoded.
 */
@Tag("faults")
class DrainIT {
    private static final int ONE_CHUNK = 1 << 20;
    private static final int PACKED = 100_001;
    private static final int NINE_CHUNKS = 9_000_001;

    private final Map<String, Integer> written = new LinkedHashMap<>();

    @Test
    void drainedDiskCanBePulledWithoutLoss(@TempDir Path directory) throws Exception {
        try (MachineCluster cluster =
                        MachineCluster.start(
                                directory.resolve("data"),
                                14,
                                "metadata.drainMin=5s",
                                "ingest.chunkSize=1MiB",
                                "repair.reencodeAfter=1s");
                TestBucketClient objects = new TestBucketClient(cluster, "drained")) {

            objects.createBucket();

            put(objects, "compact/3", NINE_CHUNKS, "COMPACT");
            put(objects, "standard/stream", NINE_CHUNKS, "STANDARD");
            put(objects, "standard/packed", PACKED, "STANDARD");

            S3Exception rejected =
                    TestBucketClient.rejection(() -> objects.put("l", ONE_CHUNK, "LOCAL"));
            assertThat(rejected.statusCode()).isEqualTo(503);
            assertThat(rejected.awsErrorDetails().errorMessage()).contains("LOCAL needs 16 disks");
            ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
            Set<ChunkId> chunks = chunkEvents.placed("COMPACT");
            chunkEvents.await(chunks, "fully redundant", ChunkComplete.class::isInstance);

            Set<ChunkId> original = chunkEvents.placed("STANDARD");
            chunkEvents.await(original, "fully redundant", ChunkComplete.class::isInstance);

            // LOCAL does not fit, so this transition stays due.
            LifecycleRule rule =
                    LifecycleRule.builder()
                            .status("Enabled")
                            .filter(f -> f.prefix("compact/"))
                            .transitions(
                                    Transition.builder()
                                            .date(Instant.parse("2020-01-01T00:00:00Z"))
                                            .storageClass("LOCAL")
                                            .build())
                            .build();
            objects.client()
                    .putBucketLifecycleConfiguration(b ->
                            b.bucket(objects.name()).lifecycleConfiguration(c -> c.rules(rule)))
                    .join();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        var backlogs = new StatusCommandRunner(cluster).fetch().path("backlogs");
                        assertThat(backlogs.at("/lifecycle/amount").asLong(-1)).isOne();
                        assertThat(backlogs.at("/reencoding/amount").asLong(-1)).isNotNegative();
                    });

            String victim =
                    chunkEvents.placements("COMPACT").getFirst().disks().stream()
                            .map(DiskId::value)
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
            var _ = Commands.output("machine", "drain", victim, cluster.option());
            assertThat(chunkEvents.repairs(chunks))
                    .isNotEmpty()
                    .extracting(RepairScheduled::reason)
                    .containsOnly("on draining disks only");

            chunkEvents.await(original, "released", Objects::isNull);
            Set<ChunkId> reencoded = chunkEvents.placed("STANDARD");
            reencoded.removeIf(chunk -> chunk.generation() == 0);
            assertThat(reencoded)
                    .map(chunk -> new ChunkId(chunk.stream(), chunk.position()))
                    .containsAll(original);

            var _ = cluster.pull(victim);
            written.forEach((key, size) ->
                    assertThat(objects.get(key))
                            .as(key)
                            .isEqualTo(TestBucketClient.content(key, size)));
            chunkEvents.await(chunks, "still fully redundant", ChunkComplete.class::isInstance);
            cluster.awaitHealthy(13);
        }
    }

    @Test
    void cancellingAMachinesDrainReturnsItsDrainingDisk(@TempDir Path directory) throws Exception {
        try (MachineCluster cluster = MachineCluster.start(directory.resolve("data"), 4)) {
            var operator = new MachineCommandRunner(cluster);
            assertThat(operator.machine("drain", "--cancel", "m1-d4")).isOne();
            assertThat(operator.output()).contains("m1-d4 is not draining");
            assertThat(operator.machine("drain", "--no-wait", "m1-d4")).isZero();
            assertThat(operator.machine()).isZero();
            assertThat(operator.output()).containsPattern("m1-d4 +draining");

            assertThat(operator.machine("drain", "--cancel", "m1")).as(operator.output()).isZero();
            assertThat(operator.machine()).isZero();
            assertThat(operator.output()).containsPattern("m1-d4 +active");
            assertThat(operator.machine("drain", "--cancel", "m1")).isOne();
            cluster.awaitHealthy(4);
        }
    }

    private void put(TestBucketClient objects, String key, int size, String storageClass) {
        objects.put(key, size, storageClass);
        written.put(key, size);
    }
}
