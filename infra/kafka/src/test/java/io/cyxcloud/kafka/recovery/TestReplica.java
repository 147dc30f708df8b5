package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.broker.CommitMarks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;

/** The directory of a replica, with segments and indexes that Kafka's own classes have written. */
record TestReplica(Path root) {
    static TestReplica create(Path root, int id) throws IOException {
        Files.createDirectories(root.resolve(LogPartition.CONTROLLER.toString()));
        Files.writeString(root.resolve("meta.properties"), "cluster.id=test\nnode.id=" + id);
        new ReplicaFiles(root).controller().enterEpoch(9);
        CommitMarks.replace(root, Map.of());
        return new TestReplica(root);
    }

    ReplicaFiles files() {
        return new ReplicaFiles(root);
    }

    /** Writes a partition, and starts a new segment at every {@code segmentBatches}th batch. */
    void write(LogPartition partition, List<MemoryRecords> batches, int segmentBatches)
            throws IOException {
        Path directory = Files.createDirectories(files().directory(partition));
        Map<String, Long> epochs = new LinkedHashMap<>();
        LogConfig config =
                new LogConfig(Map.of("index.interval.bytes", 200, "segment.index.bytes", 4_096));
        for (int first = 0; first < batches.size(); first += segmentBatches) {
            long base = batches.get(first).firstBatch().baseOffset();
            try (LogSegment segment =
                    LogSegment.open(directory.toFile(), base, config, Time.SYSTEM, 0, false)) {
                for (MemoryRecords records :
                        batches.stream().skip(first).limit(segmentBatches).toList()) {
                    RecordBatch batch = records.firstBatch();
                    segment.append(batch.lastOffset(), records);
                    epochs.putIfAbsent(
                            String.valueOf(batch.partitionLeaderEpoch()), batch.baseOffset());
                }
                segment.onBecomeInactiveSegment();
            }
        }
        CheckpointTable.write(directory.resolve(PartitionScan.EPOCHS), epochs);
        Files.writeString(
                directory.resolve(ReplicaFiles.TOPIC_ID), ReplicaFiles.topicIdText(partition));
    }

    /** Records the present end offsets, as a clean stop does. */
    void stopCleanly(List<LogPartition> partitions) throws IOException {
        Map<String, Long> ends = new LinkedHashMap<>();
        for (LogPartition partition : partitions) {
            records(partition)
                    .batches()
                    .forEach(batch -> ends.put(ReplicaFiles.row(partition), batch.nextOffset()));
        }
        CheckpointTable.write(root.resolve(ReplicaFiles.SYNCED), ends);
        CheckpointTable.write(root.resolve(ReplicaFiles.COMMITTED), ends);
        Files.writeString(root.resolve(".kafka_cleanshutdown"), "{}");
    }

    /** Records that all of a partition's records are committed. */
    void commit(LogPartition partition) throws IOException {
        CommitMarks.replace(
                root,
                Map.of(
                        partition.markKey(),
                        records(partition).lastBatch().orElseThrow().nextOffset()));
    }

    List<Path> segments(LogPartition partition) throws IOException {
        Path directory = files().directory(partition);
        return PartitionScan.names(directory).stream()
                .filter(name -> name.endsWith(".log"))
                .map(directory::resolve)
                .toList();
    }

    /** Returns the bytes of all segments. */
    MemoryRecords records(LogPartition partition) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Path segment : segments(partition)) {
            all.writeBytes(Files.readAllBytes(segment));
        }
        return MemoryRecords.readableRecords(ByteBuffer.wrap(all.toByteArray()));
    }

    /** Flips a bit, counted through all segments. */
    void flip(LogPartition partition, long bit) throws IOException {
        long rest = bit;
        for (Path segment : segments(partition)) {
            if (rest < 8 * Files.size(segment)) {
                flip(segment, (int) rest);
                return;
            }
            rest -= 8 * Files.size(segment);
        }
        throw new AssertionError("no bit " + bit);
    }

    private static void flip(Path file, int bit) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        Files.write(file, bytes);
    }
}
