package io.cyxcloud.tools.restore;

import io.cyxcloud.events.log.LoggedHeader;
import io.cyxcloud.events.log.LoggedRecord;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.server.broker.recovery.PartitionRemains;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Continues a backup with the later records that replicas of its log still have (D425). Blocking
 * and not thread-safe.
 */
public final class ReplicaTail {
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
     */
    public record Result(
            List<String> used,
            List<String> unused,
            long recordCount,
            long movedCount,
            List<String> losses) {
        static final Result NONE = new Result(List.of(), List.of(), 0, 0, List.of());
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
    private final List<Path> replicas;
    private final Consumer<LoggedRecord> sink;
    private final List<String> losses = new ArrayList<>();
    private long recordCount;
    private long movedCount;

    private ReplicaTail(RestorePlan plan, List<Path> replicas, Consumer<LoggedRecord> sink) {
        this.plan = plan;
        this.replicas = replicas;
        this.sink = sink;
    }

    /**
     * Passes the plan's records and then the later ones to a sink, in offset order within each
     * partition.
     *
     * @param directories of stopped replicas of any logs
     */
    static Result readAll(RestorePlan plan, List<Path> directories, Consumer<LoggedRecord> sink)
            throws IOException {
        List<Path> used = plan.replicasAmong(directories);
        List<String> unused =
                directories.stream()
                        .filter(one -> !used.contains(one))
                        .map(Path::toString)
                        .toList();
        ReplicaTail tail = new ReplicaTail(plan, used, sink);
        tail.read();
        return new Result(
                used.stream().map(Path::toString).toList(),
                unused,
                tail.recordCount,
                tail.movedCount,
                tail.losses);
    }

    private void read() throws IOException {
        Map<TopicPartition, Saved> saved = new HashMap<>();
        plan.readRecords(record -> {
            sink.accept(record);
            var partition = new TopicPartition(TopicPrefix.add(record.topic()), record.partition());
            saved.computeIfAbsent(partition, _ -> new Saved()).add(record);
        });
        for (Topic<?> topic : Topics.ALL) {
            if (!replicas.isEmpty() && !DERIVED.contains(topic)) {
                List<Long> ends = plan.endOffsets().getOrDefault(topic.baseName(), List.of());
                for (int index = 0; index < ends.size(); index++) {
                    TopicPartition partition = new TopicPartition(topic.name(), index);
                    readAfter(
                            partition, ends.get(index), saved.getOrDefault(partition, new Saved()));
                }
            }
        }
    }

    private void readAfter(TopicPartition partition, long end, Saved saved) throws IOException {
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
            losses.add(
                    "%s: any records from offset %d on that it had before it lost its tail"
                            .formatted(partition, end));
        }
        losses.addAll(remains.losses(first));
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
            losses.add("%s: any records that reused offsets before %d".formatted(partition, first));
        }
        return first;
    }

    private static LoggedRecord logged(TopicPartition partition, long offset, Record record) {
        return new LoggedRecord(
                TopicPrefix.strip(partition.topic()),
                partition.partition(),
                offset,
                record.timestamp(),
                bytes(Utils.toNullableArray(record.key())),
                bytes(Utils.toNullableArray(record.value())),
                Stream.of(record.headers())
                        .map(header -> new LoggedHeader(header.key(), bytes(header.value())))
                        .toList());
    }

    private static @Nullable Bytes bytes(byte @Nullable [] content) {
        return content == null ? null : Bytes.copyOf(content);
    }
}
