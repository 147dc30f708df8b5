package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that class LOCAL on 17 disks rebuilds a lost disk's shards from their local groups. One of
 * the three datacenters then fails; see {@link DatacenterLossScenario}.
 */
@Tag("faults")
@Tag("long")
class LocalClassIT {
    /** One chunk gives the repair agent too few latency samples to hedge any read. */
    private static final int ONE_CHUNK = 4_000_000;

    @Test
    void rebuildsLostShardsFromLocalGroup(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (SeparateRoles cluster =
                        SeparateRoles.start(data, Layout.ofRunning(17, 3), "repair.grace=1s");
                TestBucketClient objects = new TestBucketClient(cluster, "local")) {
            objects.createBucket();
            objects.put("a", ONE_CHUNK, "LOCAL");
            ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
            Set<ChunkId> chunks = chunkEvents.placed("LOCAL");
            chunkEvents.await(chunks, "fully redundant", ChunkComplete.class::isInstance);

            ChunkPlaced first = chunkEvents.placements("LOCAL").getFirst();
            DiskId victim = first.disks().getFirst();
            cluster.stop(victim.value());
            assertReadable(objects); // Read immediately, before the failure is detected.
            chunkEvents.awaitAny(chunks, "one shard missing", ChunkDegraded.class::isInstance);
            chunkEvents.await(
                    chunks, "fully redundant without the disk", ChunkComplete.class::isInstance);

            ShardId lost = new ShardId(first.chunk(), 0);
            Awaitility.await("its first shard rebuilt")
                    .atMost(Duration.ofSeconds(30))
                    .until(() ->
                            chunkEvents.relocated(chunks).stream()
                                    .anyMatch(moved -> moved.shard().equals(lost)));
            assertThat(chunkEvents.relocated(chunks))
                    .allSatisfy(moved -> {
                        assertThat(moved.to()).isNotEqualTo(victim);
                        assertThat(moved.sources()).isEqualTo(sources(moved.shard().index()));
                    });
            assertReadable(objects);
            new DatacenterLossScenario(cluster).run(objects, victim.value());
        }
    }

    private static void assertReadable(TestBucketClient objects) {
        assertThat(objects.get("a")).isEqualTo(TestBucketClient.content("a", ONE_CHUNK));
    }

    /**
     * Returns the shards needed to rebuild a shard: the rest of its group (0-5 and 12, or 6-11 and
     * 13), or all data shards for a global parity.
     */
    private static List<Integer> sources(int index) {
        if (index >= 14) {
            return IntStream.range(0, 12).boxed().toList();
        }
        int group = index < 12 ? index / 6 : index - 12;
        return IntStream.concat(IntStream.range(6 * group, 6 * group + 6), IntStream.of(12 + group))
                .filter(other -> other != index)
                .boxed()
                .toList();
    }
}
