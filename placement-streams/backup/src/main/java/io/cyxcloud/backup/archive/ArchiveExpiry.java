package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.PartitionFiles.LostFileException;
import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogArchive.Baseline;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the archive's expired files. Those of {@link ArchivedTopics#WITH_BASELINE} are first
 * compacted into their partition's baseline.
 *
 * <p>It keeps no state, and deletes a file only after a complete baseline replaces it. A crash
 * therefore loses nothing, and a former leader deletes only what its successor may delete too.
 * Blocking and not thread-safe. Methods throw {@link KafkaException} if no broker is available.
 */
public final class ArchiveExpiry {
    /** A call into the checkpoint leader, on whose thread files expire. */
    public interface Callback {
        void run() throws IOException, InterruptedException;
    }

    /** The records in Kafka. */
    interface LiveLog {
        int partitionCount(Topic<?> topic);

        /** Returns the first offset. */
        long start(Topic<?> topic, int partition);

        void read(Topic<?> topic, int partition, Consumer<Object> sink);
    }

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveExpiry.class);

    /** A baseline has the size of the state, so it is rewritten only this often per retention. */
    public static final int REWRITES_PER_RETENTION = 4;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final FileArchive files;
    private final Duration retention;
    private final Duration overlap;
    private final Path scratch;
    private final Callback proceed;
    private final Callback cover;

    /**
     * Creates the expiry of an archive.
     *
     * @param root the store in which the archive has its directory
     * @param retention how long archived records are kept; zero for ever
     * @param overlap how long files remain after a baseline has replaced them, for the recovery of
     *     an export that does not know the baseline
     * @param scratch a directory for exclusive use, which exists only during a compaction
     * @param proceed called between the files of a compaction, which can take long
     * @param cover makes all files part of the recovery point
     */
    public ArchiveExpiry(
            BackupStore root,
            Duration retention,
            Duration overlap,
            Path scratch,
            Callback proceed,
            Callback cover) {
        this.files = new FileArchive(root);
        this.retention = retention;
        this.overlap = overlap;
        this.scratch = scratch;
        this.proceed = proceed;
        this.cover = cover;
    }

    /**
     * Deletes the files whose records are all older than the retention. The time is limited to the
     * brokers' stamp on the last heartbeat, so that one wrong clock deletes nothing.
     *
     * @param nowMs Unix ms
     * @return the number of deleted files
     */
    public int expire(KafkaAccess kafka, long nowMs) throws IOException, InterruptedException {
        if (retention.isZero()) {
            return 0;
        }
        LogReader reader =
                new LogReader(kafka, Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 1));
        try (RecordCursor cursor = new RecordCursor(reader, READ_TIMEOUT)) {
            long end = cursor.open(new TopicPartition(Topics.HEARTBEATS.name(), 0));
            ConsumerRecord<?, ?> heartbeat = cursor.last(end, _ -> true);
            if (heartbeat == null) {
                return 0;
            }
            long startMs = Math.min(nowMs, heartbeat.timestamp());
            long startNs = System.nanoTime();
            return expire(
                    new KafkaLog(reader, cursor),
                    () -> startMs + (System.nanoTime() - startNs) / 1_000_000);
        }
    }

    int expire(LiveLog log, LongSupplier clockMs) throws IOException, InterruptedException {
        long nowMs = clockMs.getAsLong();
        long sinceMs = nowMs - retention.toMillis();
        int count = 0;
        List<PartitionFiles> replaced = new ArrayList<>();
        for (Topic<?> topic : ArchivedTopics.WITH_BASELINE) {
            for (int partition = 0; partition < log.partitionCount(topic); partition++) {
                PartitionFiles of = PartitionFiles.list(files, topic, partition);
                OptionalLong coveredMs = of.baselines().coveredMs(of.baseline().end());
                if (coveredMs.isPresent()) {
                    if (nowMs - coveredMs.getAsLong() < overlap.toMillis()) {
                        continue;
                    }
                    count += deleteReplaced(of, sinceMs);
                }
                count += compact(log, PartitionFiles.list(files, topic, partition), sinceMs);
                PartitionFiles after = PartitionFiles.list(files, topic, partition);
                if (!replacedSegments(after, sinceMs).isEmpty()
                        || !after.baselines().endsBefore(after.baseline().end()).isEmpty()) {
                    replaced.add(after);
                }
            }
        }
        if (!replaced.isEmpty()) {
            cover.run(); // Otherwise a recovery would know only the files that are deleted next.
        }
        for (PartitionFiles of : replaced) {
            if (overlap.isZero()) {
                count += deleteReplaced(of, sinceMs);
            } else {
                long end = of.baseline().end();
                addMarker(of.baselineDirectory(end), of.segments(), end, clockMs.getAsLong());
            }
        }
        for (Topic<?> topic : ArchivedTopics.ALL) {
            if (ArchivedTopics.expires(topic) && !ArchivedTopics.WITH_BASELINE.contains(topic)) {
                for (int partition = 0; partition < log.partitionCount(topic); partition++) {
                    String directory = FileArchive.directory(topic.baseName(), partition);
                    SegmentIndex index = files.list(directory);
                    count += delete(directory, index, index.expired(sinceMs, Long.MAX_VALUE));
                }
            }
        }
        return count;
    }

    /**
     * Returns whether files that a log knew at a time have been replaced by a later baseline and
     * deleted. A recovery to that time cannot fold the archive.
     *
     * @param root the cluster's store as it is now
     * @param atMs Unix ms
     */
    public static boolean hasReplacedSince(BackupStore root, long atMs) throws IOException {
        FileArchive files = new FileArchive(root);
        for (Topic<?> topic : ArchivedTopics.WITH_BASELINE) {
            for (int partition : files.partitionsWithBaseline(topic)) {
                if (PartitionFiles.list(files, topic, partition).hasReplacedSince(atMs)) {
                    return true;
                }
            }
        }
        return false;
    }

    private int deleteReplaced(PartitionFiles of, long sinceMs) throws IOException {
        return delete(of.directory(), of.segments(), replacedSegments(of, sinceMs))
                + deleteBaselines(of, of.baseline().end());
    }

    private void addMarker(String directory, SegmentIndex index, long at, long atMs)
            throws IOException {
        files.add(directory, index.generation(), at, at, atMs, SegmentBuilder.encode(List.of()));
    }

    private static List<SegmentName> replacedSegments(PartitionFiles of, long sinceMs) {
        long end = of.baseline().end();
        return end == 0
                ? List.of()
                : withoutEndMarker(of.segments(), of.segments().expired(sinceMs, end));
    }

    /**
     * Writes a baseline if one is due. If that is impossible, deletes the expired files at once.
     *
     * @return the number of deleted files
     */
    private int compact(LiveLog log, PartitionFiles source, long sinceMs)
            throws IOException, InterruptedException {
        SegmentIndex segments = source.segments();
        // A recovery can still replace the records in Kafka, so a baseline never includes them.
        List<SegmentName> expired =
                segments.expired(sinceMs, log.start(source.topic(), source.partition()));
        long end = segments.endOf(expired);
        long dueMs = sinceMs - retention.toMillis() / REWRITES_PER_RETENTION;
        if (segments.slices(source.baseline().end(), end).stream()
                .mapToLong(slice -> slice.file().latestMs())
                .noneMatch(atMs -> atMs > 0 && atMs < dueMs)) {
            return 0;
        }
        long latestMs =
                expired.stream()
                        .mapToLong(SegmentName::latestMs)
                        .reduce(source.baseline().latestMs(), Math::max);
        try {
            return write(log, source, new Baseline(end, latestMs))
                    ? 0
                    : delete(source.directory(), segments, expired)
                            + deleteBaselines(source, end + 1);
        } catch (UnreadableRecordException e) {
            LOG.warn(
                    "The archive of {} does not expire until this instance is upgraded: {}",
                    source,
                    e.getMessage());
            return 0;
        }
    }

    /** Writes a baseline. Returns false if that is impossible, because records are lost. */
    private boolean write(LiveLog log, PartitionFiles source, Baseline next)
            throws IOException, InterruptedException {
        Topic<?> topic = source.topic();
        var writer = new BaselineWriter(source, next, log.partitionCount(topic), proceed);
        if (topic.equals(Topics.ACCESS_LOG)) {
            writer.writeEmpty();
            return true;
        }
        // Without the releases, the placements' baseline would grow for ever.
        if (!source.segments().covers(source.baseline().end(), next.end())
                || (topic.equals(Topics.PLACEMENTS)
                        && PartitionFiles.list(files, Topics.CHUNK_EVENTS, source.partition())
                                .hasLostBeginning())) {
            reportLoss(source, "records are missing from the archive");
            return false;
        }
        try {
            writer.write(log, scratch);
            return true;
        } catch (LostFileException e) {
            reportLoss(source, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static void reportLoss(PartitionFiles source, String reason) {
        LOG.warn(
                "The archive of {} expires without a baseline, which usage statements and a new"
                        + " projection need: {}",
                source,
                reason);
    }

    private int deleteBaselines(PartitionFiles source, long endsBefore) throws IOException {
        int count = 0;
        for (long end : source.baselines().endsBefore(endsBefore)) {
            for (SegmentName name : source.baselines().names(end)) {
                files.delete(source.baselineDirectory(end), name);
                count++;
            }
        }
        return count;
    }

    private int delete(String directory, SegmentIndex index, List<SegmentName> expired)
            throws IOException {
        List<SegmentName> deleted = withoutEndMarker(index, expired);
        if (!deleted.isEmpty() && deleted.size() == index.fileCount()) {
            // An empty file keeps the archive's end, after which the writer continues.
            addMarker(directory, index, index.end(index.generation()).orElseThrow(), 0);
        }
        for (SegmentName name : deleted) {
            files.delete(directory, name);
        }
        return deleted.size();
    }

    private static List<SegmentName> withoutEndMarker(SegmentIndex index, List<SegmentName> names) {
        boolean hasMarker =
                !names.isEmpty()
                        && names.size() == index.fileCount()
                        && names.getLast().from() == index.end(index.generation()).orElseThrow();
        return hasMarker ? names.subList(0, names.size() - 1) : names;
    }

    private record KafkaLog(LogReader reader, RecordCursor cursor) implements LiveLog {
        @Override
        public int partitionCount(Topic<?> topic) {
            return reader.partitions(topic.name()).size();
        }

        @Override
        public long start(Topic<?> topic, int partition) {
            TopicPartition of = new TopicPartition(topic.name(), partition);
            return reader.beginningOffsets(List.of(of)).getOrDefault(of, 0L);
        }

        @Override
        public void read(Topic<?> topic, int partition, Consumer<Object> sink) {
            int count = partitionCount(topic);
            RecordDecoder<?> decoder = RecordDecoder.strict(topic, () -> count);
            var _ = cursor.open(new TopicPartition(topic.name(), partition));
            for (var record = cursor.from(cursor.beginning());
                    record != null;
                    record = cursor.from(record.offset() + 1)) {
                decoder.read(record).ifPresent(sink);
            }
        }
    }
}
