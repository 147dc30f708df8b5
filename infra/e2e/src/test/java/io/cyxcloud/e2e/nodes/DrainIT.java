package io.cyxcloud.e2e.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Drains a node with the CLI, powers it off, and checks that no redundancy is lost. Thirteen nodes
 * are too few for RS(10,4), so the drain ends only when the STANDARD objects are re-encoded.
 */
@Tag("faults")
@Tag("concurrent")
class DrainIT {
    private static final int ONE_CHUNK = 1 << 20;
    private static final int PACKED = 100_001;
    private static final int NINE_CHUNKS = 9_000_001;

    private final Map<String, Integer> written = new LinkedHashMap<>();

    @Test
    void drainedNodeCanBePoweredOffWithoutLoss(@TempDir Path directory) throws Exception {
        try (SeparateRoles cluster =
                        SeparateRoles.start(
                                directory.resolve("data"),
                                Layout.FOUR_DATACENTERS,
                                "placement.drainMin=5s",
                                "ingest.chunkSize=1MiB",
                                "repair.reencodeAfter=1s",
                                RegionScenario.SETTING);
                RegionScenario region = new RegionScenario(cluster);
                TestBucketClient objects = new TestBucketClient(cluster, "drained")) {
            NodeCommandRunner operator = new NodeCommandRunner(cluster);
            objects.createBucket();
            put(objects, "geo/1", ONE_CHUNK, "GEO");
            put(objects, "geo/3", NINE_CHUNKS, "GEO");
            put(objects, "compact/3", NINE_CHUNKS, "COMPACT");
            put(objects, "standard/stream", NINE_CHUNKS, "STANDARD");
            put(objects, "standard/packed", PACKED, "STANDARD");
            region.store("drained", "compact/3");
            S3Exception rejected =
                    TestBucketClient.rejection(() -> objects.put("l", ONE_CHUNK, "LOCAL"));
            assertThat(rejected.statusCode()).isEqualTo(503);
            assertThat(rejected.awsErrorDetails().errorMessage()).contains("LOCAL needs 16 nodes");
            ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
            Set<ChunkId> chunks = chunkEvents.placed("GEO");
            chunks.addAll(chunkEvents.placed("COMPACT"));
            chunkEvents.await(chunks, "fully redundant", ChunkComplete.class::isInstance);

            Set<ChunkId> original = chunkEvents.placed("STANDARD");
            chunkEvents.await(original, "fully redundant", ChunkComplete.class::isInstance);

            assertThat(operator.node("drain", "dc1-n1")).as(operator.output()).isEqualTo(0);
            assertThat(operator.output()).contains("dc1-n1 is offline: it may be powered off");
            assertThat(chunkEvents.repairs(chunks))
                    .as("shards of twelve of the fourteen nodes")
                    .isNotEmpty()
                    .extracting(RepairScheduled::reason)
                    .containsOnly("on draining nodes only");

            region.assertShardsStayInRegion(chunkEvents);
            chunkEvents.await(original, "released", Objects::isNull);
            Set<ChunkId> reencoded = chunkEvents.placed("STANDARD");
            reencoded.removeIf(chunk -> chunk.generation() == 0);
            assertThat(reencoded)
                    .map(chunk -> new ChunkId(chunk.stream(), chunk.position()))
                    .containsAll(original);

            assertThat(operator.node("remove", "dc1-n1")).isEqualTo(1);
            assertThat(operator.output()).contains("is still running");
            cluster.stop("dc1-n1");
            written.forEach((key, size) ->
                    assertThat(objects.get(key))
                            .as(key)
                            .isEqualTo(TestBucketClient.content(key, size)));
            chunkEvents.await(chunks, "still fully redundant", ChunkComplete.class::isInstance);
            cluster.awaitHealthy(13);
            assertThat(operator.node("list")).isEqualTo(0);
            assertThat(operator.output()).containsPattern("dc1-n1 +offline");
        }
    }

    private void put(TestBucketClient objects, String key, int size, String storageClass) {
        objects.put(key, size, storageClass);
        written.put(key, size);
    }
}
