package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.VerifyRunner;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.testkit.cluster.FakeOtlpCollector;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a corrupt shard is never served, is reported, and is rebuilt, and that the repair is
 * traced.
 */
@Tag("faults")
class DamageIT {
    /** One chunk. */
    private static final int SIZE = 1 << 20;

    /** A byte within the payload of the first record of a segment. */
    private static final long PAYLOAD_BYTE = 50_000;

    /** One data shard and one parity shard. A read would not notice damaged parity alone. */
    private static final List<Integer> DAMAGED_INDEXES = List.of(0, 3);

    @Test
    void flippedBytesAreServedFromParityReportedAndRepaired(@TempDir Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        try (FakeOtlpCollector collector = new FakeOtlpCollector();
                MachineCluster cluster =
                        MachineCluster.start(
                                data,
                                4,
                                "traces.endpoint=" + collector.endpoint(),
                                "traces.perMillion=1000000");
                TestBucketClient objects = new TestBucketClient(cluster, "damage")) {
            objects.createBucket();
            objects.put("victim", SIZE);
            KafkaAccess log = cluster.kafka();
            Awaitility.await("all shards stored")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> count(log, Topics.SHARD_EVENTS, ShardStored.class) == 4);

            for (ShardStored stored : found(log, Topics.SHARD_EVENTS, ShardStored.class)) {
                if (DAMAGED_INDEXES.contains(stored.shard().index())) {
                    flip(segment(cluster.diskDirectory(stored.disk().value())), PAYLOAD_BYTE);
                }
            }
            for (int round = 0; round < 3; round++) {
                assertThat(objects.get("victim"))
                        .isEqualTo(TestBucketClient.content("victim", SIZE));
            }

            Awaitility.await("damage reported")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> count(log, Topics.SHARD_EVENTS, ShardCorrupt.class) > 0);
            Awaitility.await("damage repaired")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !rebuilt(log).isEmpty());
            new RepairTrace(collector).await(rebuilt(log).getFirst());
            assertThat(objects.get("victim")).isEqualTo(TestBucketClient.content("victim", SIZE));

            // The deep audit finds and reports the corruption that no read touched.
            Awaitility.await("no difference")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> new VerifyRunner(cluster).differences("--deep").isEmpty());
            assertThat(count(log, Topics.SHARD_EVENTS, ShardCorrupt.class))
                    .isGreaterThanOrEqualTo(DAMAGED_INDEXES.size());
        }
    }

    private static Path segment(Path disk) throws IOException {
        try (Stream<Path> files = Files.walk(disk)) {
            return files.filter(f -> f.getFileName().toString().endsWith(".seg"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(at);
            int old = segment.read();
            segment.seek(at);
            segment.write(old ^ 0x10);
        }
    }

    private static List<ShardRelocated> rebuilt(KafkaAccess log) {
        return found(log, Topics.REPAIR_EVENTS, ShardRelocated.class).stream()
                .filter(shard -> !shard.sources().isEmpty())
                .toList();
    }

    private static int count(
            KafkaAccess log, Topic<ShardEvent> topic, Class<? extends ShardEvent> kind) {
        return found(log, topic, kind).size();
    }

    private static <T, K extends T> List<K> found(KafkaAccess log, Topic<T> topic, Class<K> kind) {
        List<K> found = new ArrayList<>();
        EventTail.readAll(
                log,
                topic,
                (position, timestampMs, event) -> {
                    if (kind.isInstance(event)) {
                        found.add(kind.cast(event));
                    }
                });
        return found;
    }
}
