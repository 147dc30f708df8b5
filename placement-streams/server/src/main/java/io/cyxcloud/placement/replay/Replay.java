package io.cyxcloud.placement.replay;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.PartitionDigest;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.runtime.FoldLimits;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Folds the log from its beginning into fresh stores, one per table and partition, using the same
 * processors as the live cluster. It only reads: it joins no group, opens no transaction and
 * publishes nothing. Blocking and not thread-safe.
 *
 * <p>The cluster map is not replayed, because it depends on clocks and every epoch is already a
 * record in {@code cyx.cluster-map}.
 */
public final class Replay {
    /**
     * The progress of one table.
     *
     * @param recordCount the number of records folded
     * @param offsetsRemaining the number of offsets remaining, including transaction markers
     * @param elapsed the time since the replay of this table began
     */
    public record Progress(
            MetadataTable table, long recordCount, long offsetsRemaining, Duration elapsed) {
        public long recordsPerSecond() {
            return elapsed.isZero() ? 0 : recordCount * 1_000_000_000L / elapsed.toNanos();
        }
    }

    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final int RECORDS_PER_POLL_MAX = 10_000;
    private static final int FETCH_BYTES_MAX = 16 << 20;

    /** If no expected record arrives for this long, the log is assumed to be lost. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    private final KafkaAccess kafka;
    private final Path directory;
    private final GarbageLimits garbage;
    private final Consumer<Progress> reports;

    /**
     * Creates a replay.
     *
     * @param directory the directory for the stores; must be empty or absent
     * @param garbage the garbage collection limits of the live instances
     * @param reports receives progress about once per second and at the end of each table
     */
    public Replay(
            KafkaAccess kafka, Path directory, GarbageLimits garbage, Consumer<Progress> reports) {
        this.kafka = kafka;
        this.directory = directory;
        this.garbage = garbage;
        this.reports = reports;
    }

    /**
     * Folds all tables.
     *
     * @return one digest per partition, ordered by table and partition
     * @throws IOException if the directory is not empty or cannot be created
     * @throws IllegalStateException if the log ends before {@code end}
     */
    public List<PartitionDigest> run(ReplayEnd end) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent()) {
                throw new IOException(directory + " is not empty");
            }
        }
        List<PartitionDigest> digests = new ArrayList<>();
        for (MetadataTable table : MetadataTable.values()) {
            try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
                digests.addAll(fold(consumer, table, end));
            }
        }
        return digests;
    }

    private List<PartitionDigest> fold(
            KafkaConsumer<byte[], byte[]> consumer, MetadataTable table, ReplayEnd end)
            throws InterruptedException {
        List<String> topics = ReplayedTable.topics(table);
        Map<TopicPartition, Long> ends = ReplayRange.endOffsets(consumer, topics, end);
        consumer.assign(ends.keySet());
        consumer.seekToBeginning(ends.keySet());
        FoldLimits limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        garbage,
                        consumer.partitionsFor(
                                        ReplayedTable.topics(MetadataTable.OBJECTS).getFirst())
                                .size(),
                        consumer.partitionsFor(
                                        ReplayedTable.topics(MetadataTable.CHUNKS).getFirst())
                                .size(),
                        _ -> {});
        try (ReplayedTable folded =
                new ReplayedTable(
                        table,
                        directory,
                        limits,
                        ReplayRange.partitionNumbers(ends, topics.getFirst()))) {
            read(consumer, table, ends, folded);
            return folded.digests();
        }
    }

    private void read(
            KafkaConsumer<byte[], byte[]> consumer,
            MetadataTable table,
            Map<TopicPartition, Long> ends,
            ReplayedTable folded) {
        long startNs = System.nanoTime();
        long reportedNs = startNs;
        long lastProgressNs = startNs;
        long count = 0;
        Set<TopicPartition> done = new HashSet<>();
        while (true) {
            long remaining = 0;
            for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
                long remainingInPartition = end.getValue() - consumer.position(end.getKey());
                if (remainingInPartition > 0) {
                    remaining += remainingInPartition;
                } else if (done.add(end.getKey())) {
                    consumer.pause(Set.of(end.getKey()));
                }
            }
            long nowNs = System.nanoTime();
            if (remaining == 0 || nowNs - reportedNs > REPORT_INTERVAL.toNanos()) {
                reportedNs = nowNs;
                reports.accept(
                        new Progress(table, count, remaining, Duration.ofNanos(nowNs - startNs)));
            }
            if (remaining == 0) {
                return;
            }
            long before = count;
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL_MAX);
            for (TopicPartition partition : polled.partitions()) {
                long end = ends.getOrDefault(partition, 0L);
                for (ConsumerRecord<byte[], byte[]> record : polled.records(partition)) {
                    if (record.offset() < end) {
                        folded.fold(record);
                        count++;
                    }
                }
            }
            lastProgressNs = count > before ? nowNs : lastProgressNs;
            if (nowNs - lastProgressNs > STALL_TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "the log stopped returning records "
                                + remaining
                                + " offsets before the end");
            }
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return kafka.reader(
                Map.of(
                        "auto.offset.reset",
                        "earliest",
                        "max.poll.records",
                        RECORDS_PER_POLL_MAX,
                        "fetch.max.bytes",
                        FETCH_BYTES_MAX,
                        "max.partition.fetch.bytes",
                        FETCH_BYTES_MAX / 4,
                        "receive.buffer.bytes",
                        1 << 20));
    }
}
