package io.cyxcloud.tools.restore;

import io.cyxcloud.backup.format.LogExport;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.restore.LogRestore;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.kafka.recovery.PartitionRemains;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Continues a backup with the later records that replicas of its log still have. Blocking and not
 * thread-safe.
 */
public final class ReplicaTail implements LogRestore.Records {
    /** The folds write these again, so no effect is restored without its cause. */
    private static final Set<Topic<?>> DERIVED =
            Set.of(
                    Topics.BUCKET_EVENTS,
                    Topics.IDENTITY_EVENTS,
                    Topics.OBJECT_EVENTS,
                    Topics.STREAM_EVENTS,
                    Topics.CHUNK_EVENTS,
                    Topics.NOTIFICATIONS,
                    Topics.REPAIR_COMMANDS);

    /**
     * What the replicas have added.
     *
     * @param used the directories that were read; if there is none, all later changes are lost
     * @param unused the directories that belong to another log, or cannot be identified
     * @param movedCount the records that had reused offsets of the backup, and now follow it
     * @param losses the ranges of offsets that neither the backup nor a used replica has
     * @param possibleLosses the places where more records may have been
     */
    public record Result(
            List<String> used,
            List<String> unused,
            long recordCount,
            long movedCount,
            List<String> losses,
            List<String> possibleLosses) {
        /** Returns lines for the operator. */
        List<String> describe() {
            List<String> lines = new ArrayList<>();
            lines.add(
                    used.isEmpty()
                            ? "later changes are lost"
                            : "%d later records from %s"
                                    .formatted(recordCount, String.join(", ", used)));
            if (movedCount > 0) {
                lines.add(movedCount + " of them were written after a loss, and are decided again");
            }
            if (!used.isEmpty() && losses.isEmpty() && possibleLosses.isEmpty()) {
                lines.add("no record is missing up to the end of these replicas");
            }
            losses.forEach(loss -> lines.add("lost: " + loss));
            possibleLosses.forEach(loss -> lines.add("possibly lost: " + loss));
            unused.forEach(one -> lines.add("not recognized as a replica of this log: " + one));
            return lines;
        }
    }

    /** For each partition, which takes about 1 MB. */
    private static final int COMPARED_RECORDS_MAX = 10_000;

    /** The timestamps of a partition's last records in the backup. */
    private static final class Saved {
        private final TreeMap<Long, Long> timesByOffset = new TreeMap<>();
        private long latestMs;

        void add(LoggedRecord record) {
            latestMs = Math.max(latestMs, record.timestampMs());
            timesByOffset.put(record.offset(), record.timestampMs());
            if (timesByOffset.size() > COMPARED_RECORDS_MAX) {
                timesByOffset.pollFirstEntry();
            }
        }

        boolean contradicts(RecordBatch batch) {
            for (Record record : batch) {
                if (timesByOffset.getOrDefault(record.offset(), record.timestamp())
                        != record.timestamp()) {
                    return true;
                }
            }
            return false;
        }
    }

    private final RestorePlan plan;
    private final List<Path> replicas = new ArrayList<>();
    private final List<String> unused = new ArrayList<>();
    private final List<String> possibleLosses = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private long recordCount;
    private long movedCount;

    /** Selects the replicas of the plan's log among the directories of stopped brokers. */
    ReplicaTail(RestorePlan plan, List<Path> directories) throws IOException {
        this.plan = plan;
        String id = plan.backup().id().cluster();
        for (Path directory : directories) {
            if (JournalFile.needsReplay(directory)) {
                possibleLosses.add(
                        "the records in the journal of %s, which only the recovery itself replays"
                                .formatted(directory));
            }
            if (PartitionRemains.hasTopic(directory, Topics.LOG_INTEGRITY.name(), id)) {
                replicas.add(directory);
            } else if (!isUnfinishedRecovery(directory)) {
                unused.add(directory.toString());
            }
        }
    }

    /** Returns whether a source partition ends later in the backup than in the replicas. */
    boolean isBehindBackup() throws IOException {
        for (var end : Offsets.byPartition(plan.endOffsets()).entrySet()) {
            if (!replicas.isEmpty()
                    && Topics.hasReferencedOffsets(end.getKey().topic())
                    && new PartitionRemains(replicas, end.getKey()).end() < end.getValue()) {
                return true;
            }
        }
        return false;
    }

    /** Returns what {@link #read} has found. */
    Result result() {
        List<String> used = replicas.stream().map(Path::toString).toList();
        return new Result(used, unused, recordCount, movedCount, losses, possibleLosses);
    }

    /** Passes the plan's records and then the later ones to a sink. Call it once. */
    @Override
    public void read(Consumer<LoggedRecord> sink) throws IOException {
        Map<TopicPartition, Saved> saved = new HashMap<>();
        plan.readRecords(record -> {
            sink.accept(record);
            var partition = new TopicPartition(TopicPrefix.add(record.topic()), record.partition());
            saved.computeIfAbsent(partition, _ -> new Saved()).add(record);
        });
        for (Topic<?> topic : Topics.ALL) {
            if (!replicas.isEmpty() && !DERIVED.contains(topic)) {
                List<Long> ends = plan.endOffsets().getOrDefault(topic.baseName(), List.of());
                int count = partitionCount(topic, ends.size());
                for (int index = 0; index < count; index++) {
                    TopicPartition partition = new TopicPartition(topic.name(), index);
                    readAfter(
                            partition,
                            index < ends.size() ? ends.get(index) : 0,
                            saved.getOrDefault(partition, new Saved()),
                            sink);
                }
            }
        }
    }

    /** Topics grow together and by doubling, so a missing directory hides no partition. */
    @Override
    public int partitionCount(Topic<?> topic, int plannedCount) {
        int count = plannedCount;
        while (Topics.grows(topic) && count > 0 && isExceeded(count)) {
            count *= 2;
        }
        return count;
    }

    private boolean isExceeded(int count) {
        return Topics.ALL.stream()
                .filter(Topics::grows)
                .anyMatch(topic ->
                        replicas.stream()
                                .anyMatch(replica ->
                                        PartitionRemains.partitionCount(replica, topic.name())
                                                > count));
    }

    /** Such a log has never served a request. */
    private static boolean isUnfinishedRecovery(Path directory) {
        Predicate<String> has = topic -> PartitionRemains.partitionCount(directory, topic) > 0;
        return Files.isReadable(directory)
                && (has.test(TopicPrefix.add(TopicDefinition.IMPORT_UNFINISHED))
                        || Topics.ALL.stream().map(Topic::name).noneMatch(has));
    }

    private void readAfter(
            TopicPartition partition, long end, Saved saved, Consumer<LoggedRecord> sink)
            throws IOException {
        PartitionRemains remains = new PartitionRemains(replicas, partition);
        long first = firstReusedOffset(partition, remains, end, saved);
        long shift = end - first;
        remains.read(
                first,
                batch -> {
                    // A transaction is a decision of a fold, which holds only in its own history.
                    if (shift == 0 || !batch.isTransactional()) {
                        for (Record record : batch) {
                            sink.accept(logged(partition, record.offset() + shift, record));
                            recordCount++;
                            movedCount += Long.signum(shift);
                        }
                    }
                });
        if (shift > 0) {
            possibleLosses.add(
                    "%s: any records from offset %d on that it had before it lost its tail"
                            .formatted(partition, end));
        }
        remains.findLosses(first, losses::add, possibleLosses::add);
    }

    /**
     * Returns the backup's end, unless the partition has lost a tail and reused its offsets. Where
     * the backup has no record to compare, only a later timestamp shows that.
     */
    private long firstReusedOffset(
            TopicPartition partition, PartitionRemains remains, long end, Saved saved)
            throws IOException {
        long latestMs = Math.max(plan.recoveryPointMs(), saved.latestMs);
        AtomicLong later = new AtomicLong(end);
        AtomicLong different = new AtomicLong(end);
        remains.read(
                0,
                batch -> {
                    if (batch.baseOffset() < end) {
                        later.set(
                                batch.maxTimestamp() > latestMs
                                        ? Math.min(later.get(), batch.baseOffset())
                                        : end);
                        if (different.get() == end && saved.contradicts(batch)) {
                            different.set(batch.baseOffset());
                        }
                    }
                });
        long first = Math.min(later.get(), different.get());
        if (first > 0 && first < later.get() && first <= saved.timesByOffset.firstKey()) {
            possibleLosses.add(
                    "%s: any records that reused offsets before %d".formatted(partition, first));
        }
        return first;
    }

    private static LoggedRecord logged(TopicPartition partition, long offset, Record record) {
        return new LoggedRecord(
                TopicPrefix.strip(partition.topic()),
                partition.partition(),
                offset,
                record.timestamp(),
                LogExport.bytes(Utils.toNullableArray(record.key())),
                LogExport.bytes(Utils.toNullableArray(record.value())),
                Stream.of(record.headers())
                        .map(header ->
                                new LoggedHeader(header.key(), LogExport.bytes(header.value())))
                        .toList());
    }
}
