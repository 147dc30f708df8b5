package io.cyxcloud.server.archive;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.log.SkippedOffsets;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.archive.core.SegmentIndex;
import io.cyxcloud.server.archive.core.SegmentName;
import io.cyxcloud.server.backup.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the {@link ArchivedTopics} into the archive, and deletes expired files.
 *
 * <p>The writer keeps no state: each call continues after the files that exist. A crash therefore
 * loses nothing, and a former leader can only add a copy of records that are already there (see
 * {@link SegmentIndex}). Blocking and thread-safe. Methods throw {@link KafkaException} if the
 * brokers are unavailable.
 */
public final class ArchiveWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);

    /** A file costs a shard on each node, so a shorter range waits unless it is sensitive. */
    private static final int OFFSETS_MIN = 2_000;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final KafkaAccess kafka;
    private final FileArchive files;
    private final Duration retention;
    private final int offsetsMin;

    /**
     * Creates a writer.
     *
     * @param root the store in which the archive has its directory
     * @param retention how long archived records are kept; zero for ever
     */
    public ArchiveWriter(KafkaAccess kafka, BackupStore root, Duration retention) {
        this(kafka, root, retention, OFFSETS_MIN);
    }

    /** Creates a writer for which only ranges of fewer than {@code offsetsMin} offsets wait. */
    public ArchiveWriter(KafkaAccess kafka, BackupStore root, Duration retention, int offsetsMin) {
        this.kafka = kafka;
        this.files = new FileArchive(root);
        this.retention = retention;
        this.offsetsMin = offsetsMin;
    }

    /**
     * Archives new records. Writes nothing if there are none.
     *
     * @param stableEnds the offset up to which each partition may be archived; the access log, if
     *     absent, is archived to its current end
     * @return the offset before which a partition may be truncated, for each partition of the
     *     archived topics and of {@link Topics#IDENTITY_EVENTS}, which must stay complete
     * @throws IOException if the store fails, or the log is not intact
     */
    public Map<TopicPartition, Long> archive(Map<TopicPartition, Long> stableEnds)
            throws IOException, InterruptedException {
        // Read before the records: if the log is replaced meanwhile, the next generation hides
        // them.
        IntegrityState integrity = IntegrityView.read(kafka);
        if (!integrity.isIntact()) {
            throw new IOException("the log is not archived until 'cyxcloud log reconcile' has run");
        }
        Map<TopicPartition, Long> archived = new HashMap<>();
        LogReader reader =
                new LogReader(kafka, Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 1));
        try (RecordCursor cursor = new RecordCursor(reader, READ_TIMEOUT)) {
            for (Topic<?> topic : ArchivedTopics.ALL) {
                List<TopicPartition> partitions = reader.partitions(topic.name());
                reader.assign(partitions);
                Map<TopicPartition, Long> starts = reader.beginningOffsets(partitions);
                Map<TopicPartition, Long> ends =
                        new HashMap<>(
                                topic.equals(Topics.ACCESS_LOG)
                                        ? reader.endOffsets(partitions)
                                        : starts);
                ends.putAll(stableEnds);
                var run =
                        new TopicRun(
                                topic,
                                integrity.generation(),
                                cursor,
                                new SegmentBuilder<>(topic, partitions.size()));
                for (TopicPartition partition : partitions) {
                    long start = starts.getOrDefault(partition, 0L);
                    archived.put(
                            partition,
                            run.archive(partition, start, ends.getOrDefault(partition, 0L)));
                }
            }
            reader.assign(reader.partitions(Topics.IDENTITY_EVENTS.name()));
            archived.putAll(reader.beginningOffsets(reader.assignment()));
        }
        return archived;
    }

    /**
     * Deletes the files whose records are all older than the retention. The time is limited to the
     * brokers' stamp on the last heartbeat, so that one wrong clock deletes nothing.
     *
     * @param nowMs Unix ms
     * @return the number of deleted files
     */
    public int expire(long nowMs) throws IOException {
        if (retention.isZero()) {
            return 0;
        }
        int count = 0;
        LogReader reader =
                new LogReader(kafka, Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 1));
        try (RecordCursor cursor = new RecordCursor(reader, READ_TIMEOUT)) {
            long end = cursor.open(new TopicPartition(Topics.HEARTBEATS.name(), 0));
            ConsumerRecord<?, ?> heartbeat = cursor.last(end, _ -> true);
            if (heartbeat == null) {
                return 0;
            }
            long sinceMs = Math.min(nowMs, heartbeat.timestamp()) - retention.toMillis();
            for (Topic<?> topic : ArchivedTopics.ALL) {
                if (ArchivedTopics.expires(topic)) {
                    for (TopicPartition partition : reader.partitions(topic.name())) {
                        count +=
                                expire(
                                        FileArchive.directory(
                                                topic.baseName(), partition.partition()),
                                        sinceMs);
                    }
                }
            }
        }
        return count;
    }

    private int expire(String directory, long sinceMs) throws IOException {
        SegmentIndex index = files.list(directory);
        List<SegmentName> expired = index.expired(sinceMs);
        if (!expired.isEmpty() && expired.size() == index.fileCount()) {
            // An empty file keeps the archive's end, after which the next call continues.
            long end = index.end(index.generation()).orElseThrow();
            if (expired.getLast().from() == end) {
                expired = expired.subList(0, expired.size() - 1);
            } else {
                byte[] empty = SegmentBuilder.encode(List.of());
                files.add(directory, index.generation(), end, end, 0, empty);
            }
        }
        for (SegmentName name : expired) {
            files.delete(directory, name);
        }
        return expired.size();
    }

    /** Archives the partitions of one topic. */
    private final class TopicRun {
        private final Topic<?> topic;
        private final long generation;
        private final RecordCursor cursor;
        private final SegmentBuilder<?> segment;

        TopicRun(Topic<?> topic, long generation, RecordCursor cursor, SegmentBuilder<?> segment) {
            this.topic = topic;
            this.generation = generation;
            this.cursor = cursor;
            this.segment = segment;
        }

        /** Archives a partition that begins at {@code start}, and returns the archive's end. */
        long archive(TopicPartition partition, long start, long end)
                throws IOException, InterruptedException {
            String directory = FileArchive.directory(topic.baseName(), partition.partition());
            OptionalLong done = files.list(directory).end(generation);
            long from = Math.max(start, done.orElse(0));
            if (end - from < (segment.isSensitive() ? 1 : Math.max(1, offsetsMin))) {
                return from;
            }
            if (done.isPresent() && done.getAsLong() < start) {
                SkippedOffsets.report("the archive", partition, done.getAsLong(), start);
            }
            long to = Math.min(end, cursor.open(partition));
            while (from < to) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                long next = fill(from, to);
                if (next == from) {
                    LOG.warn(
                            "{} is not archived or truncated from offset {} on: upgrade this"
                                    + " instance to the software that wrote that record",
                            partition,
                            from);
                    break;
                }
                files.add(directory, generation, from, next, segment.latestMs(), segment.finish());
                from = next;
            }
            return from;
        }

        /** Adds records to the segment, and returns the offset before which it has all of them. */
        private long fill(long from, long to) {
            for (var record = cursor.from(from);
                    record != null && record.offset() < to;
                    record = cursor.from(record.offset() + 1)) {
                if (segment.isFull() || !segment.add(record)) {
                    return record.offset();
                }
            }
            return to;
        }
    }
}
