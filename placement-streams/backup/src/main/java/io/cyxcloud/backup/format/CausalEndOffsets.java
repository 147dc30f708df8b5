package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.core.ExportOrder;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes a causally consistent snapshot of the log's end offsets: the cause of every included record
 * is included too. See {@link ExportOrder}. Blocking and not thread-safe.
 */
public final class CausalEndOffsets {
    /** Longer than any CyxCloud transaction stays open. */
    private static final Duration TRANSACTION_MAX = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** More than the barriers that follow each other closely. */
    private static final int ATTEMPTS_MAX = 20;

    /** Reads offsets of several partitions. */
    public interface Reading<T> {
        T read() throws InterruptedException;
    }

    private final Admin admin;

    public CausalEndOffsets(Admin admin) {
        this.admin = admin;
    }

    /** Returns the exclusive end offset of each exported partition. */
    public Map<TopicPartition, Long> snapshot() throws InterruptedException {
        return betweenBarriers(this::readInOrder);
    }

    /**
     * Repeats a reading until it spans no barrier. A growth of the partition count appends one
     * before each step, because its steps on different partitions depend on each other.
     */
    public <T> T betweenBarriers(Reading<T> reading) throws InterruptedException {
        var barriers = List.of(new TopicPartition(Topics.LOG_INTEGRITY.name(), 0));
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var before = endOffsets(barriers, IsolationLevel.READ_UNCOMMITTED);
            T result = reading.read();
            if (before.equals(endOffsets(barriers, IsolationLevel.READ_UNCOMMITTED))) {
                return result;
            }
        }
        throw new OperatorException("the partition count is changing; try again");
    }

    private Map<TopicPartition, Long> readInOrder() throws InterruptedException {
        Map<String, Integer> counts = partitionCounts();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (List<Topic<?>> group : ExportOrder.groups()) {
            List<TopicPartition> partitions = new ArrayList<>();
            for (Topic<?> topic : group) {
                for (int p = 0; p < counts.getOrDefault(topic.name(), 0); p++) {
                    partitions.add(new TopicPartition(topic.name(), p));
                }
            }
            ends.putAll(committed(partitions));
        }
        return ends;
    }

    /** Returns each partition's start offset, which is 0 unless records were deleted. */
    public Map<TopicPartition, Long> startOffsets(Iterable<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> earliest = new HashMap<>();
        partitions.forEach(partition -> earliest.put(partition, OffsetSpec.earliest()));
        return offsets(earliest, IsolationLevel.READ_UNCOMMITTED);
    }

    /**
     * Returns the committed end offsets once all currently open transactions have ended. A
     * transaction's markers reach its partitions one by one, so part of it can be readable before
     * the rest.
     */
    public Map<TopicPartition, Long> committed(Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> written = endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED);
        long startNs = System.nanoTime();
        while (true) {
            Map<TopicPartition, Long> stable =
                    endOffsets(partitions, IsolationLevel.READ_COMMITTED);
            List<TopicPartition> open =
                    written.keySet().stream()
                            .filter(p -> stable.getOrDefault(p, 0L) < written.getOrDefault(p, 0L))
                            .toList();
            if (open.isEmpty()) {
                return stable;
            }
            if (System.nanoTime() - startNs > TRANSACTION_MAX.toNanos()) {
                throw new MetadataUnavailableException(
                        "a transaction in %s is still open; inspect it with 'kafka-transactions.sh'"
                                .formatted(open.getFirst()));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Returns the current last stable offsets, or the high watermarks. */
    public Map<TopicPartition, Long> endOffsets(
            Collection<TopicPartition> partitions, IsolationLevel isolation)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        return offsets(latest, isolation);
    }

    private Map<TopicPartition, Long> offsets(
            Map<TopicPartition, OffsetSpec> specs, IsolationLevel isolation)
            throws InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        AdminFutures.get(admin.listOffsets(specs, new ListOffsetsOptions(isolation)).all())
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    private Map<String, Integer> partitionCounts() throws InterruptedException {
        List<String> names = ExportOrder.topics().stream().map(Topic::name).toList();
        Map<String, Integer> counts = new HashMap<>();
        AdminFutures.get(admin.describeTopics(names).allTopicNames())
                .forEach((name, found) -> counts.put(name, partitionCount(found)));
        return counts;
    }

    private static int partitionCount(TopicDescription topic) {
        return topic.partitions().size();
    }
}
