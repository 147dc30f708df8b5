package io.cyxcloud.e2e.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.GarbageChecker;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestPorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Overwrites and deletes objects, aborts an upload, and stops a gateway during a write. With a
 * short history window and lease, the disks must end up with exactly the referenced shards,
 * according to both the log and their own indexes.
 */
@Tag("faults")
@Tag("long")
class GarbageCollectionIT {
    private static final int SIZE = 300_000;
    private static final Duration COLLECTION_TIMEOUT = Duration.ofMinutes(2);

    @Test
    void deletesOnlyUnreferencedShards(@TempDir Path directory) throws Exception {
        Map<DiskId, Set<ShardId>> retained;
        Map<String, Path> directories = new HashMap<>();
        try (MachineCluster cluster =
                        MachineCluster.start(
                                directory.resolve("data"),
                                2,
                                "ingest.lease=8s",
                                // The interrupted write has stored some chunks.
                                "ingest.chunkSize=2MiB",
                                "metadata.unplacedRetention=10s",
                                "history.window=2s");
                TestBucketClient objects = new TestBucketClient(cluster, "garbage", 4)) {
            objects.createBucket();

            for (int i = 0; i < 9; i++) {
                objects.put("o" + i, SIZE + i);
            }
            objects.put("o0", SIZE);
            objects.put("o1", 100); // Overwritten by an inline object.
            objects.delete("o2");
            objects.delete("o3");
            objects.abortUpload("u", SIZE);
            GarbageChecker garbage = new GarbageChecker(cluster.kafka());
            stopGatewayDuringWrite(cluster, garbage);
            objects.delete("cut"); // in case it was committed

            Awaitility.await("garbage is collected")
                    .atMost(COLLECTION_TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> garbage.isCollected() && !garbage.keys().contains("cut"));
            garbage.assertNothingLiveWasDeleted();
            for (String key : objects.keys()) {
                int size = key.equals("o1") ? 100 : size(key);
                assertThat(objects.get(key)).as(key).isEqualTo(TestBucketClient.content(key, size));
            }
            assertThat(objects.keys()).contains("o0", "o1", "o4", "o8").doesNotContain("o2", "u");
            retained = garbage.shardsByDisk();
            List<String> names = cluster.diskNames();
            names.forEach(name -> directories.put(name, cluster.diskDirectory(name)));
        }
        for (Map.Entry<String, Path> one : directories.entrySet()) {
            Set<ShardId> stored = new HashSet<>();
            ShardEngine.readIndex(one.getValue(), stored::add);
            assertThat(stored)
                    .as(one.getKey())
                    .isEqualTo(retained.getOrDefault(new DiskId(one.getKey()), Set.of()));
        }
    }

    private static void stopGatewayDuringWrite(MachineCluster cluster, GarbageChecker garbage)
            throws Exception {
        int port = TestPorts.next();
        CyxConfig config =
                cluster.configuration(PeerRole.GATEWAY)
                        .flags(List.of("gateway.port=" + port))
                        .load();
        try (TestBucketClient objects =
                        new TestBucketClient(
                                URI.create("http://127.0.0.1:" + port),
                                cluster.credentials(),
                                "garbage",
                                1);
                var _ = RoleKind.GATEWAY.start(config, _ -> {})) {
            CompletableFuture<?> interrupted = objects.createOnly("cut", 40 << 20);
            Awaitility.await("the large write has begun")
                    .atMost(COLLECTION_TIMEOUT)
                    .until(() -> garbage.holdsOrphan() || interrupted.isDone());
        }
    }

    private static int size(String key) {
        return key.equals("o0") ? SIZE : SIZE + Integer.parseInt(key.substring(1));
    }
}
