package io.cyxcloud.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.SimulatedCluster.Fault;
import io.cyxcloud.ingest.shards.WatchedTransport;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchedTransportTest {
    private static final ShardId SHARD =
            new ShardId(new ChunkId(new StreamId(new UUID(1, 1)), 0), 0);

    private final SimulatedCluster cluster = new SimulatedCluster(3, new Random(1));
    private final List<DiskId> reported = new CopyOnWriteArrayList<>();
    private volatile boolean needed = true;
    private volatile long reportedNanos;
    private final WatchedTransport transport =
            new WatchedTransport(
                    cluster,
                    disk -> {
                        reported.add(disk);
                        reportedNanos = System.nanoTime();
                        return needed;
                    },
                    Duration.ofMillis(20),
                    Duration.ofMillis(200));

    @AfterEach
    void close() {
        transport.close();
        cluster.close();
    }

    private void sendRequest(int disk) {
        var _ = transport.stat(cluster.disks.get(disk), SHARD);
    }

    private DiskId id(int disk) {
        return cluster.disks.get(disk).id();
    }

    @Test
    void reportsUnreachableDiskUntilItResponds() {
        cluster.faults.put(id(1), Fault.DOWN);
        sendRequest(0);
        sendRequest(1);
        await().atMost(Duration.ofSeconds(5)).until(() -> reported.size() > 3);
        assertThat(reported).containsOnly(id(1));
        cluster.faults.clear();
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
    }

    @Test
    void reportsHungDiskUntilItResponds() {
        cluster.faults.put(id(2), Fault.HANGS);
        sendRequest(0);
        sendRequest(2);
        await().atMost(Duration.ofSeconds(5)).until(() -> reported.size() > 3);
        assertThat(reported).containsOnly(id(2));
        cluster.resumeHungDisks();
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
    }

    @Test
    void stopsWatchingDiskThatIsNotNeeded() {
        needed = false;
        cluster.faults.put(id(1), Fault.DOWN);
        sendRequest(1);
        await().atMost(Duration.ofSeconds(5)).until(() -> reported.size() == 1);
        await().atMost(Duration.ofSeconds(5)).until(this::isQuiet);
        assertThat(reported).hasSize(1);
    }

    /** Returns whether no disk was reported for fifteen periods. */
    private boolean isQuiet() {
        return System.nanoTime() - reportedNanos > Duration.ofMillis(300).toNanos();
    }
}
