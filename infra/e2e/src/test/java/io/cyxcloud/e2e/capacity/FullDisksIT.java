package io.cyxcloud.e2e.capacity;

import static io.cyxcloud.e2e.capacity.FullCluster.eventually;
import static io.cyxcloud.e2e.capacity.FullCluster.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks that reach their configured capacity, with all data in their open segments. */
@Tag("faults")
final class FullDisksIT {
    private static final int SIZE = 4 << 20;

    @Test
    void purgeAndTheAutomaticTrimFreeSpace(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (MachineCluster cluster =
                        MachineCluster.start(
                                data,
                                14,
                                "disk.capacity=4MiB",
                                "history.autoTrimPercent=85",
                                "history.autoTrimKeep=0s");
                TestBucketClient objects = new TestBucketClient(cluster, "full")) {
            objects.createBucket();

            // The shards of a rejected upload must not stay until its lease ends.
            FullCluster.assertFull(
                    TestBucketClient.rejection(() -> objects.put("huge", 12 * SIZE)),
                    "disks are full");
            eventually("space of the rejected upload", () -> objects.put("first", 8 * SIZE));

            List<String> keys = FullCluster.fill(objects, "a", SIZE);
            assertThat(run(cluster, "object", "purge", "full", "first", "--yes"))
                    .contains("purged");
            eventually("space of the purged object", () -> objects.put("second", 7 * SIZE));

            keys.addAll(FullCluster.fill(objects, "b", SIZE));
            objects.delete("second");
            eventually("space of the deleted object", () -> objects.put("third", 4 * SIZE));

            for (String key : keys) {
                assertThat(objects.get(key)).as(key).isEqualTo(TestBucketClient.content(key, SIZE));
            }
        }
    }
}
