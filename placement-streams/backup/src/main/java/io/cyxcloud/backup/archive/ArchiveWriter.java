package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.log.SkippedOffsets;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the {@link ArchivedTopics} into the archive.
 *
 * <p>The writer continues after the files that exist, which it lists only once. A crash therefore
 * loses nothing, and a former leader can only add a copy of records that are already there (see
 * {@link SegmentIndex}). Blocking and thread-safe. Methods throw {@link KafkaException} if the
 * brokers are unavailable.
 */
public final class ArchiveWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);

    /** A file costs a shard on each disk, so a shorter range waits unless it is sensitive. */
    private static final int OFFSETS_MIN = 2_000;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final KafkaAccess kafka;
    private final FileArchive files;
    private final Duration waitMax;

    /** The archive's ends by generation and directory. A listing grows with the cluster's age. */
    private final Map<String, OptionalLong> knownEnds = new ConcurrentHashMap<>();

    /**
     * Creates a writer.
     *
     * @param root the store in which the archive has its directory
     * @param waitMax how long a short range waits, by the timestamp of its first record
     */
    public ArchiveWriter(KafkaAccess kafka, BackupStore root, Duration waitMax) {
        this.kafka = kafka;
        this.files = new FileArchive(root);
        this.waitMax = waitMax;
    }

    /**
     * Archives new records. Writes nothing if there are none.
     *
     * @param stableEnds the offset up to which each partition may be archived; the access log, if
     *     absent, is archived to its current end
     * @return the offset before which a partition may be truncated, for each partition of the
     *     archived topics
     * @throws IOException if the store fails, or the log is not intact
     */
    public Map<TopicPartition, Long> archive(Map<TopicPartition, Long> stableEnds)
            throws IOException, InterruptedException {
        // Read before the records: if the log is replaced meanwhile, the next generation hides
        // them.
        IntegrityState integrity = IntegrityView.read(kafka);
        if (!integrity.isIntact()) {
            throw new IOException("the log is not archived until 'cyxcloud recover' has run");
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
        }
        return archived;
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
            String key = generation + "/" + directory;
            OptionalLong done = knownEnds.get(key);
            if (done == null || done.orElse(start) < start) { // Another leader may have continued.
                done = files.list(directory).end(generation);
                knownEnds.put(key, done);
            }
            long from = Math.max(start, done.orElse(0));
            if (end <= from || (end - from < OFFSETS_MIN && mayWait(partition, from))) {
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
                knownEnds.put(key, OptionalLong.of(next));
                from = next;
            }
            return from;
        }

        private boolean mayWait(TopicPartition partition, long from) {
            if (segment.isSensitive() || waitMax.isZero()) {
                return false;
            }
            var _ = cursor.open(partition);
            var first = cursor.from(from);
            return first == null
                    || System.currentTimeMillis() - first.timestamp() < waitMax.toMillis();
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
