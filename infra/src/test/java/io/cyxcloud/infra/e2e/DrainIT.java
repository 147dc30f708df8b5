package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.ChunkId;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Drains a node with the CLI, powers it off, and checks that no redundancy is lost.
 */
class DrainIT {
    private static final int ONE_CHUNK = 1 << 20;
    private static final int THREE_CHUNKS = 9_000_001;

    private final Map<String, Integer> written = new LinkedHashMap<>();

    @Test
    void aDrainedNodeIsPoweredOffAndNothingIsMissed(@TempDir Path folder) throws Exception {
        try (TestCluster cluster =
                        TestCluster.start(
                                folder.resolve("data"),
                                "placement.drainMin=5s",
                                RegionScenario.SETTING);
                RegionScenario region = new RegionScenario(cluster);
                Objects objects = new Objects(cluster, "drained")) {
            Operator operator = new Operator(cluster);
            objects.createBucket();
            cluster.awaitHealthy(14);
            put(objects, "geo/1", ONE_CHUNK, "GEO");
            put(objects, "geo/3", THREE_CHUNKS, "GEO");
            put(objects, "compact/3", THREE_CHUNKS, "COMPACT");
            region.store("drained", "compact/3");
            S3Exception refused = Objects.refusal(() -> objects.put("l", ONE_CHUNK, "LOCAL"));
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.awsErrorDetails().errorMessage()).contains("LOCAL needs 16 nodes");
            ChunkWords words = new ChunkWords(cluster);
            Set<ChunkId> chunks = words.placed("GEO");
            chunks.addAll(words.placed("COMPACT"));
            words.await(chunks, "fully redundant", ChunkComplete.class::isInstance);

            assertThat(operator.node("drain", "dc1-n1")).isEqualTo(1);
            assertThat(operator.said()).contains("STANDARD needs 14 nodes", "Add a node");
            assertThat(operator.node("drain", "dc1-n1", "--unused", "STANDARD"))
                    .as(operator.said())
                    .isEqualTo(0);
            assertThat(operator.said()).contains("dc1-n1 is offline: it may be powered off");
            assertThat(words.repairs(chunks))
                    .as("shards of twelve of the fourteen nodes")
                    .isNotEmpty()
                    .extracting(RepairScheduled::reason)
                    .containsOnly("on draining nodes only");

            region.isKept(words);

            assertThat(operator.node("remove", "dc1-n1")).isEqualTo(1);
            assertThat(operator.said()).contains("is still running");
            cluster.stopNode("dc1-n1");
            written.forEach((key, size) ->
                    assertThat(objects.get(key)).as(key).isEqualTo(Objects.content(key, size)));
            words.await(chunks, "still fully redundant", ChunkComplete.class::isInstance);
            cluster.awaitHealthy(13);
            assertThat(operator.node("list")).isEqualTo(0);
            assertThat(operator.said()).containsPattern("dc1-n1 +offline");
        }
    }

    private void put(Objects objects, String key, int size, String storageClass) {
        objects.put(key, size, storageClass);
        written.put(key, size);
    }
}
