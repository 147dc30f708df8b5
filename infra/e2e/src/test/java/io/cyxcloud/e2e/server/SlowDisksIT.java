package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.perf.compare.DeviceWork;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the device flushes of a server on four disks that flush as slowly as hard disks. */
@Tag("faults")
@Tag("alone") // A slower PUT overlaps more background flushes.
class SlowDisksIT {
    private static final int FLUSH_MS = 8;
    private static final int PUT_COUNT = 101;

    @Test
    void aPutFlushesLittleAndAnIdleServerRests(@TempDir Path directory) throws Exception {
        try (ServerCluster cluster = ServerCluster.onImages(directory)) {
            ServerCluster.Machine machine = cluster.foundOnSlowDisks(4, FLUSH_MS);
            List<Path> disks = machine.server().disks();
            try (var s3 = TestServer.client(machine.endpoint(), ServerCluster.BUCKET, 10)) {
                var _ = medianFlushes(s3, disks, 32 << 10); // a warm-up
                // An inline object has no shards, so these are the syncs of the three log replicas.
                assertThat(medianFlushes(s3, disks, 4 << 10)).isBetween(3.0, 9.0);
                assertThat(medianFlushes(s3, disks, 64 << 10)).isLessThanOrEqualTo(20);
            }
            awaitRest(disks);
            cluster.finish();
        }
    }

    /**
     * A write of any kind would make ext4 flush within five seconds. The backup is checked every 30
     * s.
     */
    private static void awaitRest(List<Path> disks) throws IOException {
        var last = new AtomicReference<>(DeviceWork.read(disks));
        await("a time without flushes")
                .atMost(Duration.ofMinutes(5))
                .during(Duration.ofSeconds(31))
                .until(() -> {
                    DeviceWork now = DeviceWork.read(disks);
                    return now.minus(last.getAndSet(now)).flushes() == 0;
                });
    }

    /** The mean would depend on the host's speed, because periodic work is spread over the PUTs. */
    private static double medianFlushes(TestBucketClient s3, List<Path> disks, int sizeBytes)
            throws IOException {
        double[] counts = new double[PUT_COUNT];
        DeviceWork before = DeviceWork.read(disks);
        for (int i = 0; i < counts.length; i++) {
            s3.put(sizeBytes + "/" + i, sizeBytes);
            DeviceWork after = DeviceWork.read(disks);
            counts[i] = after.minus(before).flushes();
            before = after;
        }
        Arrays.sort(counts);
        TestServer.report("flushes per PUT of " + sizeBytes + " bytes: " + Arrays.toString(counts));
        return counts[PUT_COUNT / 2];
    }
}
