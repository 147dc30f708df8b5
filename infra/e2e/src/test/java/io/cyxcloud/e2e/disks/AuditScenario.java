package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * Removes one shard, drops the acknowledgement of another and adds a stray shard, all without the
 * disk's knowledge. The audit must find exactly these differences, and the node must then reconcile
 * its disks with the log.
 */
final class AuditScenario {

    private static final String DISK = "dc2-n2";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    private final SeparateRoles cluster;

    private final String bucket;

    /**
     * Creates the scenario.
     *
     * @param bucket a bucket with one single-chunk object
     */
    AuditScenario(SeparateRoles cluster, String bucket) {
        this.cluster = cluster;

        this.bucket = bucket;
    }

    /** Waits until a deep audit finds no differences. */
    private void awaitCleanAudit() {
        Awaitility.await("no difference")
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> verify("--deep").isEmpty());
    }

    void run(TestBucketClient objects) throws Exception {
        String upload = objects.startUpload("begun", 1 << 20);
        assertThat(upload).isNotEmpty();
        awaitCleanAudit();
        cluster.stop("repair");
        cluster.stop(DISK);
        List<ShardId> stored = shards();
        assertThat(stored).as("one shard of the object and one of the part").hasSize(2);
        ShardId removed = stored.get(0);
        ShardId unacknowledged = stored.get(1);
        ShardId stray = new ShardId(new ChunkId(new StreamId(UUID.randomUUID()), 0), 3);
        ShardStat stat = tamper(removed, stray);
        append(new ShardDeleted(unacknowledged, new DiskId(DISK), System.currentTimeMillis()));
        cluster.start(DISK);
        cluster.awaitHealthy(14);
        Awaitility.await("the disk to report the lost shard after its start")
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> verify().contains("incomplete " + removed.chunk()));
        append(
                new ShardStored(
                        removed,
                        new DiskId(DISK),
                        stat.sizeBytes(),
                        stat.blake3(),
                        System.currentTimeMillis()));

        assertThat(verify())
                .containsExactlyInAnyOrder(
                        "shard-absent " + removed + " on " + DISK,
                        "shard-uncounted " + unacknowledged + " on " + DISK,
                        "incomplete " + unacknowledged.chunk(),
                        "shard-uncounted " + stray + " on " + DISK);

        cluster.stop(DISK);
        cluster.start(DISK, "disk.reconcileEvery=4s");
        cluster.start("repair");
        awaitCleanAudit();
        assertThat(verify("--bucket", bucket)).isEmpty();
    }

    private List<ShardId> shards() {
        List<ShardId> found = new ArrayList<>();
        try (ShardEngine engine = engine()) {
            engine.forEach((id, stat) -> found.add(id));
        }
        return found;
    }

    /** Modifies the disk, marks the changes as published, and describes the removed shard. */
    private ShardStat tamper(ShardId removed, ShardId stray) {
        byte[] bytes = {1, 2, 3};
        ShardStat stat;
        try (ShardEngine engine = engine()) {
            stat = engine.stat(removed).orElseThrow();
            engine.delete(removed).join();
            engine.put(stray, Unpooled.copiedBuffer(bytes), Blake3.hash(bytes)).join();
        }
        try (ShardEngine engine = engine()) {
            engine.markPublished(engine.openedAt());
        }
        return stat;
    }

    private ShardEngine engine() {
        return ShardEngine.open(cluster.diskDirectory(DISK), EngineConfig.ofCapacity(4L << 30));
    }

    private void append(ShardEvent event) {
        KafkaAccess access = cluster.kafka();
        try (EventLog log = new EventLog(access, "test", EventLog.Limits.LOW_LATENCY)) {
            log.append(
                            Topics.SHARD_EVENTS,
                            RecordKeys.ofStream(event.shard().chunk().stream()),
                            event)
                    .join();
        }
    }

    private List<String> verify(String... options) throws IOException {
        return new VerifyRunner(cluster).differences(options);
    }
}
