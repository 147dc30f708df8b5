package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.core.BaselineMarker;
import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex.Slice;
import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the archive's expired files, and keeps a baseline from which the others can be folded.
 *
 * <p>A baseline is written from the current state, and becomes active once it is older than the
 * retention. If a file is lost, the first baseline that does not need it becomes active at once.
 *
 * <p>It keeps no state, so a crash loses nothing. Blocking and not thread-safe. Methods throw
 * {@link KafkaException} if no broker is available.
 */
public final class ArchiveExpiry {
    /** A partition, its topic's partition count, and its first offset in Kafka. */
    record Live(Topic<?> topic, int partition, int count, long start) {
        String directory() {
            return FileArchive.directory(topic.baseName(), partition);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveExpiry.class);

    /** More baselines would expire records more promptly, but each has the size of the state. */
    private static final int BASELINES_PER_RETENTION = 2;

    /** A baseline's time is at most this far ahead of the last heartbeat. */
    private static final long CLOCK_LEAD_MS_MAX = 60_000;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final BackupStore root;
    private final FileArchive files;
    private final Duration retention;
    private final long generation;
    private final BaselineSource source;
    private final BlockingTask cover;

    /**
     * Creates the expiry of an archive.
     *
     * @param root the store in which the archive has its directory
     * @param retention how long archived records are kept; zero for ever
     * @param generation that of the log
     * @param cover makes all files part of the recovery point
     */
    public ArchiveExpiry(
            BackupStore root,
            Duration retention,
            long generation,
            BaselineSource source,
            BlockingTask cover) {
        this.root = root;
        this.files = new FileArchive(root);
        this.retention = retention;
        this.generation = generation;
        this.source = source;
        this.cover = cover;
    }

    /**
     * Maintains the baselines, and deletes the files whose records are all older than the
     * retention. The time is limited to the brokers' stamp on the last heartbeat, so that one wrong
     * clock deletes nothing.
     *
     * @param nowMs Unix ms
     * @param lost the names of the files that can never be read again
     * @return the number of deleted files
     */
    public int expire(KafkaAccess kafka, long nowMs, Set<String> lost)
            throws IOException, InterruptedException {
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
            List<Live> log = new ArrayList<>();
            for (Topic<?> topic : ArchivedTopics.ALL) {
                var starts = reader.beginningOffsets(reader.partitions(topic.name()));
                starts.forEach((of, start) ->
                        log.add(new Live(topic, of.partition(), starts.size(), start)));
            }
            return expire(log, () -> startMs + (System.nanoTime() - startNs) / 1_000_000, lost);
        }
    }

    int expire(List<Live> log, LongSupplier clockMs, Set<String> lost)
            throws IOException, InterruptedException {
        long sinceMs = retention.isZero() ? 0 : clockMs.getAsLong() - retention.toMillis();
        List<Live> folded =
                log.stream()
                        .filter(of -> ArchivedTopics.WITH_BASELINE.contains(of.topic()))
                        .toList();
        // Listed first, so that a former leader deletes nothing that is written after its checks.
        List<String> stored = new ArrayList<>(root.list(FileArchive.MARKERS));
        stored.addAll(root.list(FileArchive.BASELINES));
        // By time. The log's beginning counts as an empty baseline of time 0.
        NavigableMap<Long, Long> generations = new TreeMap<>(Map.of(0L, generation));
        files.markers()
                .forEach(marker ->
                        generations.merge(marker.timeMs(), marker.generation(), Math::max));
        long activeMs = files.activeMs();
        NavigableSet<Long> usable = new TreeSet<>();
        for (var one : generations.tailMap(activeMs).entrySet()) {
            if (isUsable(one.getKey(), one.getValue(), folded, lost)) {
                usable.add(one.getKey());
            }
        }
        if (!usable.contains(activeMs)) {
            LOG.warn(
                    "The archive has lost events. Usage statements and new projections will start from a later baseline");
        }
        int count = 0;
        if (usable.isEmpty()) {
            count += deleteBaselines(stored, usable);
            stored.clear();
            usable.add(write(folded, clockMs, lost));
        }
        long nextMs = Objects.requireNonNullElse(usable.lower(sinceMs), usable.first());
        if (nextMs != activeMs || generations.getOrDefault(nextMs, generation) < generation) {
            mark(new BaselineMarker(nextMs, generation, true));
        }
        count += deleteBaselines(stored, usable.tailSet(nextMs));
        if (retention.isZero()) {
            return count;
        }
        for (Live of : log) {
            if (ArchivedTopics.expires(of.topic())) {
                long needed =
                        folded.contains(of)
                                ? Math.min(of.start(), end(nextMs, of))
                                : Long.MAX_VALUE;
                SegmentIndex index = files.list(of.directory());
                count += delete(of.directory(), index, index.expired(sinceMs, needed));
            }
        }
        long dueMs = clockMs.getAsLong() - retention.toMillis() / BASELINES_PER_RETENTION;
        if (usable.last() < dueMs && lacksRecordsBefore(usable.last(), dueMs, folded)) {
            var _ = write(folded, clockMs, lost);
        }
        return count;
    }

    private long end(long timeMs, Live of) throws IOException {
        return files.baselineEnd(timeMs, of.topic(), of.partition());
    }

    private static String directory(long timeMs, Live of, long end) {
        return FileArchive.baselineDirectory(timeMs, of.topic(), of.partition()) + end + "/";
    }

    /** Returns whether a reader gets from a baseline to the records in Kafka. */
    private boolean isUsable(long timeMs, long writtenIn, List<Live> log, Set<String> lost)
            throws IOException {
        for (Live of : log) {
            long end = end(timeMs, of);
            // A reconciliation derives the events in Kafka again, perhaps from fewer commands.
            boolean mayDiffer =
                    writtenIn < generation
                            && of.topic().equals(Topics.OBJECT_EVENTS)
                            && (end > of.start()
                                    || files.list(of.directory()).slices(0, end).stream()
                                            .anyMatch(slice ->
                                                    slice.file().generation() > writtenIn));
            if (mayDiffer
                    || !isReadable(of, directory(timeMs, of, end), 0, end, lost)
                    || !isReadable(of, of.directory(), end, of.start(), lost)) {
                return false;
            }
        }
        return true;
    }

    private boolean isReadable(Live of, String directory, long from, long to, Set<String> lost)
            throws IOException {
        if (from >= to) {
            return true;
        }
        SegmentIndex index = files.list(directory);
        // Every recovery leaves a gap in the access log.
        return (index.covers(from, to) || of.topic().equals(Topics.ACCESS_LOG))
                && index.slices(from, to).stream()
                        .noneMatch(slice -> lost.contains(directory + slice.file()));
    }

    private boolean lacksRecordsBefore(long timeMs, long dueMs, List<Live> log) throws IOException {
        for (Live of : log) {
            for (Slice slice : files.list(of.directory()).slices(end(timeMs, of), Long.MAX_VALUE)) {
                if (ArchivedTopics.expires(of.topic()) && slice.file().latestMs() < dueMs) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Writes a baseline, and returns its time. */
    private long write(List<Live> log, LongSupplier clockMs, Set<String> lost)
            throws IOException, InterruptedException {
        BaselineSource.Snapshot state = source.take();
        long timeMs = Math.min(state.timeMs(), clockMs.getAsLong() + CLOCK_LEAD_MS_MAX);
        for (Live of : log) {
            long end =
                    ArchivedTopics.expires(of.topic())
                            ? Math.max(of.start(), state.end(of.topic(), of.partition()))
                            : isReadable(of, of.directory(), 0, of.start(), lost) ? 0 : of.start();
            if (end > 0 && of.topic().equals(Topics.USAGE_EVENTS)) {
                copyIntact(timeMs, of, end, lost);
            } else if (end > 0) {
                write(state, timeMs, of, end);
            }
        }
        mark(new BaselineMarker(timeMs, generation, false));
        return timeMs;
    }

    /** No store has the usage statements, so their baseline is the files that remain. */
    private void copyIntact(long timeMs, Live of, long end, Set<String> lost) throws IOException {
        String directory = directory(timeMs, of, end);
        long at = 0;
        for (Slice slice : files.list(of.directory()).slices(0, end)) {
            if (!lost.contains(of.directory() + slice.file())) {
                byte[] file = files.read(of.directory(), slice).orElseThrow().file().toArray();
                files.add(directory, generation, at, slice.to(), timeMs, file);
                at = slice.to();
            }
        }
        files.add(directory, generation, at, end, timeMs, SegmentBuilder.encode(List.of()));
    }

    /** Each file takes one offset, and the last one all that remain. */
    private void write(BaselineSource.Snapshot state, long timeMs, Live of, long end)
            throws IOException, InterruptedException {
        String directory = directory(timeMs, of, end);
        var file = new SegmentBuilder<>(of.topic(), of.count());
        long[] at = {0};
        BaselineSource.Sink sink =
                event -> {
                    if (file.isFull() && at[0] + 1 < end) {
                        files.add(directory, generation, at[0], at[0] + 1, timeMs, file.finish());
                        at[0]++;
                    }
                    file.addState(event, of.partition(), at[0], timeMs);
                };
        if (!of.topic().equals(Topics.ACCESS_LOG)) {
            state.read(of.topic(), of.partition(), of.count(), sink);
        }
        files.add(directory, generation, at[0], end, timeMs, file.finish());
    }

    private void mark(BaselineMarker marker) throws IOException, InterruptedException {
        var _ = root.create(FileArchive.MARKERS + marker, SegmentBuilder.encode(List.of()));
        cover.run();
    }

    private int deleteBaselines(List<String> stored, Set<Long> kept) throws IOException {
        List<String> names =
                stored.stream()
                        .filter(name -> !kept.contains(FileArchive.baselineMs(name)))
                        .toList();
        for (String name : names) {
            root.delete(name);
        }
        return names.size();
    }

    private int delete(String directory, SegmentIndex index, List<SegmentName> expired)
            throws IOException {
        List<SegmentName> deleted = withoutEndMarker(index, expired);
        if (!deleted.isEmpty() && deleted.size() == index.fileCount()) {
            // An empty file keeps the archive's end, after which the writer continues.
            long end = index.end(index.generation()).orElseThrow();
            files.add(directory, index.generation(), end, end, 0, SegmentBuilder.encode(List.of()));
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
}
