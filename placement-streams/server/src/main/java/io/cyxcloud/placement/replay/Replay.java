package io.cyxcloud.placement.replay;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/**
 * Folds the log, from its beginning or from a checkpoint, into fresh stores, one per table and
 * partition. It uses the same processors as the live cluster. It only reads: it joins no group,
 * opens no transaction and publishes nothing. Blocking and not thread-safe.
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

    /** Receives the final rows of each partition, which it may read during the call. */
    public interface Visitor {
        void visit(MetadataTable table, Rows rows);
    }

    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final int RECORDS_PER_POLL_MAX = 10_000;
    private static final int FETCH_BYTES_MAX = 16 << 20;

    private final KafkaAccess kafka;
    private final ReplayStart start;
    private final Path directory;
    private final Consumer<Progress> reports;

    /**
     * Creates a replay.
     *
     * @param directory the directory for the stores; must be empty or absent
     * @param reports receives progress about once per second and at the end of each table
     */
    public Replay(
            KafkaAccess kafka, ReplayStart start, Path directory, Consumer<Progress> reports) {
        this.kafka = kafka;
        this.start = start;
        this.directory = directory;
        this.reports = reports;
    }

    /**
     * Folds all tables.
     *
     * @return one digest per partition, ordered by table and partition
     * @throws IOException if the directory is not empty or cannot be created, or if the log is
     *     truncated and no checkpoint before {@code end} fits it
     * @throws org.apache.kafka.common.errors.TimeoutException if the log ends before {@code end}
     */
    public List<PartitionDigest> run(ReplayEnd end) throws IOException, InterruptedException {
        return run(end, (_, _) -> {});
    }

    /** Like {@link #run(ReplayEnd)}, and passes each partition to the visitor. */
    public List<PartitionDigest> run(ReplayEnd end, Visitor visitor)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent()) {
                throw new IOException(directory + " is not empty");
            }
        }
        List<PartitionDigest> digests = new ArrayList<>();
        for (MetadataTable table : MetadataTable.values()) {
            try (LogReader reader = reader()) {
                digests.addAll(fold(reader, table, end, visitor));
            }
        }
        return digests;
    }

    private List<PartitionDigest> fold(
            LogReader reader, MetadataTable table, ReplayEnd end, Visitor visitor)
            throws IOException, InterruptedException {
        List<String> topics = AggregateKind.of(table).inputs();
        Map<TopicPartition, Long> ends = ReplayRange.endOffsets(reader, topics, end);
        FoldLimits limits =
                new FoldLimits(
                        MembershipLimits.DEFAULT,
                        GarbageLimits.DEFAULT,
                        reader.partitions(Topics.WITH_INITIAL_COUNT.name()).size(),
                        reader.partitions(AggregateKind.CHUNKS.inputs().getFirst()).size(),
                        _ -> {});
        try (ReplayedTable folded = new ReplayedTable(table, limits);
                RecordCursor log = RecordCursor.committed(kafka, LOOKUP_TIMEOUT)) {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            for (int number : ReplayRange.partitionNumbers(ends, topics.getFirst())) {
                ReplaySeed seed =
                        ReplaySeed.create(
                                AggregateKind.of(table), number, directory, start, log, ends);
                folded.add(number, seed.store());
                offsets.putAll(seed.offsets());
            }
            ends.keySet().retainAll(offsets.keySet());
            offsets.keySet().retainAll(ends.keySet());
            reader.seek(offsets);
            read(reader, table, ends, folded);
            List<PartitionDigest> digests = folded.digests();
            folded.visit(visitor);
            return digests;
        } catch (OffsetOutOfRangeException e) {
            throw new IOException("the log was truncated during the replay; run it again", e);
        }
    }

    private void read(
            LogReader reader,
            MetadataTable table,
            Map<TopicPartition, Long> ends,
            ReplayedTable folded) {
        ProgressMeter meter = new ProgressMeter(table);
        var _ =
                reader.readTo(
                        ends,
                        remaining -> {
                            meter.reportIfDue(remaining);
                            return true;
                        },
                        record -> {
                            folded.fold(record);
                            meter.recordCount++;
                        });
        meter.report(0);
    }

    private final class ProgressMeter {
        private final MetadataTable table;
        private final long startNs = System.nanoTime();
        private long reportedNs = startNs;
        private long recordCount;

        ProgressMeter(MetadataTable table) {
            this.table = table;
        }

        void reportIfDue(long remaining) {
            if (System.nanoTime() - reportedNs > REPORT_INTERVAL.toNanos()) {
                report(remaining);
            }
        }

        void report(long remaining) {
            reportedNs = System.nanoTime();
            reports.accept(
                    new Progress(
                            table, recordCount, remaining, Duration.ofNanos(reportedNs - startNs)));
        }
    }

    private LogReader reader() {
        return new LogReader(
                kafka,
                Map.of(
                        "auto.offset.reset",
                        "none",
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
