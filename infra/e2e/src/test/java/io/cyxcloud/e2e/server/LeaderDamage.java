package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.server.machine.log.core.BrokerIds;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.metadata.MetadataRecordSerde;

/** Damages the replicas that led their partitions when the servers were killed. */
final class LeaderDamage {
    private static final String TOPIC = "cyx.object-commands";

    private LeaderDamage() {}

    /**
     * Flips a bit in the middle of another partition on each disk with a log replica. A disk that
     * led no partition has a follower damaged.
     */
    static void apply(List<DiskImage> images) throws IOException {
        List<Disk> replicas =
                images.stream()
                        .flatMap(image -> Disk.in(image.root()).stream())
                        .filter(disk -> Files.isDirectory(disk.log().resolve(TOPIC + "-0")))
                        .toList();
        assertThat(replicas).hasSize(3);
        Map<Integer, Integer> leaders = leaders(replicas.getFirst());
        for (Disk disk : replicas) {
            int partition =
                    Collections.max(
                                    leaders.entrySet(),
                                    Comparator.comparing(led ->
                                            BrokerIds.disk(led.getValue()).equals(disk.name())))
                            .getKey();
            Path segment =
                    Collections.max(
                            files(disk.log().resolve(TOPIC + "-" + partition), ".log"),
                            Comparator.comparingLong(file -> file.toFile().length()));
            TestServer.report(
                    "flipping a bit of %s (%d bytes), led by broker %d"
                            .formatted(segment, Files.size(segment), leaders.remove(partition)));
            FileDamage.FLIP.apply(segment, 0.5);
        }
    }

    /** Returns each partition's last leader, according to a disk's KRaft snapshots and log. */
    private static Map<Integer, Integer> leaders(Disk disk) throws IOException {
        Map<Integer, Integer> leaders = new TreeMap<>();
        Uuid id = Uuid.ZERO_UUID;
        for (String suffix : List.of(".checkpoint", ".log")) {
            for (Path file : files(disk.log().resolve("__cluster_metadata-0"), suffix)) {
                for (ApiMessage message : messages(file)) {
                    if (message instanceof TopicRecord topic && topic.name().equals(TOPIC)) {
                        id = topic.topicId();
                    } else if (message instanceof PartitionRecord first
                            && first.topicId().equals(id)) {
                        leaders.put(first.partitionId(), first.leader());
                    } else if (message instanceof PartitionChangeRecord change
                            && change.topicId().equals(id)
                            && change.leader() >= 0) {
                        leaders.put(change.partitionId(), change.leader());
                    }
                }
            }
        }
        return leaders;
    }

    private static List<ApiMessage> messages(Path file) throws IOException {
        List<ApiMessage> messages = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            if (!batch.isControlBatch()) {
                for (var record : batch) {
                    var value = new ByteBufferAccessor(record.value());
                    messages.add(
                            MetadataRecordSerde.INSTANCE.read(value, record.valueSize()).message());
                }
            }
        }
        return messages;
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
