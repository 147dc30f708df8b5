package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.RecordMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Cuts the tail off a stopped broker's partitions. The tail must lie in one segment. */
final class BrokerLogFiles {
    /** A record batch starts with its base offset (8 bytes) and the length of the rest (4). */
    private static final int BATCH_PREFIX_BYTES = 12;

    private final Path directory;

    BrokerLogFiles(Path clusterDirectory) {
        this.directory = clusterDirectory.resolve("broker");
    }

    /** Returns the current size of the last segments of these topics. The broker may be running. */
    Map<Path, Long> sizes(String... topics) throws IOException {
        Map<Path, Long> sizes = new HashMap<>();
        try (Stream<Path> partitions = Files.list(directory)) {
            for (Path partition : partitions.toList()) {
                String topic = partition.getFileName().toString().replaceAll("-\\d+$", "");
                if (List.of(topics).contains(topic)) {
                    Path segment = lastSegment(partition);
                    sizes.put(segment, Files.size(segment));
                }
            }
        }
        assertThat(sizes).hasSizeGreaterThanOrEqualTo(topics.length);
        return sizes;
    }

    /** Discards everything that was appended after the sizes were taken. */
    void truncate(Map<Path, Long> sizes) throws IOException {
        for (Map.Entry<Path, Long> size : sizes.entrySet()) {
            assertThat(lastSegment(size.getKey().resolveSibling(""))).isEqualTo(size.getKey());
            try (FileChannel file = FileChannel.open(size.getKey(), StandardOpenOption.WRITE)) {
                file.truncate(size.getValue());
            }
        }
        var _ = Files.deleteIfExists(directory.resolve(".kafka_cleanshutdown"));
    }

    /** Discards the last batch of each partition: in a changelog, that is a commit marker. */
    void truncateLastBatch(String topic) throws IOException {
        Map<Path, Long> sizes = new HashMap<>();
        for (Path segment : sizes(topic).keySet()) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
            List<Long> starts = new ArrayList<>(List.of(0L));
            for (int at = 0; at < bytes.limit(); at += BATCH_PREFIX_BYTES + bytes.getInt(at + 8)) {
                starts.add((long) at);
            }
            sizes.put(segment, starts.getLast());
        }
        truncate(sizes);
    }

    /** Continues each partition of these topics with a padding record at a later offset. */
    void continueAt(long offset, String... topics) throws IOException {
        for (Path segment : sizes(topics).keySet()) {
            String topic =
                    segment.resolveSibling("").getFileName().toString().replaceAll("-\\d+$", "");
            String epoch =
                    Files.readAllLines(segment.resolveSibling("leader-epoch-checkpoint"))
                            .getLast()
                            .split(" ", -1)[0];
            byte[] empty = {};
            var padding =
                    new SimpleRecord(
                            System.currentTimeMillis(),
                            empty,
                            empty,
                            RecordMarker.of(topic, empty).toArray());
            var batch =
                    MemoryRecords.withRecords(
                            offset, Compression.NONE, Integer.parseInt(epoch), padding);
            Files.write(
                    segment.resolveSibling("%020d.log".formatted(offset)),
                    Utils.toArray(batch.buffer()));
        }
        var _ = Files.deleteIfExists(directory.resolve(".kafka_cleanshutdown"));
    }

    private static Path lastSegment(Path partition) throws IOException {
        try (Stream<Path> files = Files.list(partition)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }
}
