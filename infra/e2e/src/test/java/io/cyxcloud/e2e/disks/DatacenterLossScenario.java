package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;

/**
 * Stops one of three datacenters, which holds more than a third of the disks. GEO objects must stay
 * readable throughout. The disks must remain suspected rather than failed, so nothing is rebuilt.
 */
final class DatacenterLossScenario {
    private static final int SEVERAL_STRIPES = 9_000_001;

    /** Longer than it takes for a single suspected disk to be marked as failed. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private static final Duration WAIT_MAX = Duration.ofSeconds(90);

    private final SeparateRoles cluster;
    private final StatusCommandRunner status;

    DatacenterLossScenario(SeparateRoles cluster) {
        this.cluster = cluster;
        this.status = new StatusCommandRunner(cluster);
    }

    /**
     * Runs the scenario.
     *
     * @param failed a disk that has already failed; a different datacenter is stopped
     */
    void run(TestBucketClient objects, String failed) throws Exception {
        objects.put("geo", SEVERAL_STRIPES, "GEO");
        ChunkEventLog chunkEvents = new ChunkEventLog(cluster);
        chunkEvents.await(
                chunkEvents.placed("GEO"), "fully redundant", ChunkComplete.class::isInstance);
        String datacenter = failed.startsWith("dc1-") ? "dc2-" : "dc1-";
        List<String> lost =
                cluster.diskNames().stream().filter(disk -> disk.startsWith(datacenter)).toList();
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            all.invokeAll(lost.stream().map(this::stopping).toList());
        }
        // A pause of the failure detector restarts its timeouts.
        Awaitility.await("the disks to be suspected")
                .atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    assertReadable(objects);
                    String reasons = status.fetch().get("reasons").toString();
                    return reasons.contains(lost.size() + " disks are silent");
                });
        long suspectedMs = System.currentTimeMillis();
        Awaitility.await("the outage to last long enough")
                .atMost(WAIT_MAX)
                .until(() -> {
                    assertReadable(objects);
                    return System.currentTimeMillis() - suspectedMs > OUTAGE.toMillis();
                });
        JsonNode report = status.fetch();
        assertThat(report.get("reasons").toString())
                .contains(
                        "STANDARD needs 11",
                        "1 disk has failed",
                        lost.size() + " disks are silent");
        assertThat(report.get("redundancy").get("lost").asInt()).as(report.toString()).isZero();
    }

    private static void assertReadable(TestBucketClient objects) {
        assertThat(objects.get("geo")).isEqualTo(TestBucketClient.content("geo", SEVERAL_STRIPES));
    }

    private Callable<Void> stopping(String disk) {
        return () -> {
            cluster.stop(disk);
            return null;
        };
    }
}
