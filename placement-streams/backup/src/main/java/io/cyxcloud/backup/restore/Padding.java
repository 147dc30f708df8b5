package io.cyxcloud.backup.restore;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.log.AdminFutures;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Moves the beginning of empty partitions to given offsets. Our brokers skip all but the last
 * offset before it. Other brokers cannot set an offset, so this appends a padding record for each
 * and deletes them again, with one producer per core. Blocking.
 */
final class Padding {
    /** The offsets between two deletions. They take about 100 MB on a broker. */
    private static final long ROUND_OFFSETS = 20_000_000;

    /** Fewer offsets take two batches of padding, which need fewer syncs than a skip. */
    private static final long SKIPPED_OFFSETS_MIN = 10_000;

    private static final int PRODUCERS_MAX = 8;
    private static final long REPORT_SECONDS = 5;

    private final KafkaAccess kafka;
    private final Admin admin;
    private final Map<TopicPartition, Long> skipped;
    private final AtomicLong doneCount = new AtomicLong();

    private Padding(KafkaAccess kafka, Admin admin, Map<TopicPartition, Long> skipped) {
        this.skipped = skipped;
        this.kafka = kafka;
        this.admin = admin;
    }

    /**
     * Makes each partition begin and end at its offset.
     *
     * @throws OperatorException if a write fails or another producer writes to a partition
     */
    static void skipTo(
            KafkaAccess kafka,
            Admin admin,
            Map<TopicPartition, Long> offsets,
            Consumer<String> progress)
            throws InterruptedException {
        Map<TopicPartition, Long> skipped = skip(admin, offsets);
        Padding padding = new Padding(kafka, admin, skipped);
        Queue<Map.Entry<TopicPartition, Long>> longestFirst =
                offsets.entrySet().stream()
                        .filter(entry -> entry.getValue() > 0)
                        .sorted(Map.Entry.<TopicPartition, Long>comparingByValue().reversed())
                        .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
        long total =
                longestFirst.stream()
                        .mapToLong(one -> one.getValue() - skipped.getOrDefault(one.getKey(), 0L))
                        .sum();
        int count =
                Math.min(
                        longestFirst.size(),
                        Math.min(PRODUCERS_MAX, ResourceBudget.ofProcess().cores()));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<Boolean> workers = new ExecutorCompletionService<>(threads);
            for (int i = 0; i < count; i++) {
                var _ = workers.submit(() -> padding.work(longestFirst));
            }
            while (count > 0) {
                Future<Boolean> finished = workers.poll(REPORT_SECONDS, TimeUnit.SECONDS);
                if (finished != null) {
                    var _ = finished.get();
                    count--;
                }
                if (finished == null || count == 0) {
                    progress.accept(
                            "padded %,d of %s before the checkpoint"
                                    .formatted(
                                            padding.doneCount.get(), Plural.of(total, "offset")));
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Asks the brokers to skip, by deleting before a negated offset, and returns the new ends. The
     * padding record that remains makes the skip durable on the followers.
     */
    private static Map<TopicPartition, Long> skip(Admin admin, Map<TopicPartition, Long> offsets)
            throws InterruptedException {
        Map<TopicPartition, RecordsToDelete> requests = new HashMap<>();
        offsets.forEach((partition, offset) -> {
            if (offset > SKIPPED_OFFSETS_MIN) {
                requests.put(partition, RecordsToDelete.beforeOffset(-(offset - 1)));
            }
        });
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (var result : admin.deleteRecords(requests).lowWatermarks().entrySet()) {
            try {
                ends.put(result.getKey(), result.getValue().get().lowWatermark());
            } catch (ExecutionException e) {
                // Any other error is the rejection by a broker that cannot skip.
                if (e.getCause() instanceof RetriableException cause) {
                    throw LogWriter.writeFailed(result.getKey(), cause);
                }
            }
        }
        return ends;
    }

    private boolean work(Queue<Map.Entry<TopicPartition, Long>> partitions)
            throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer = LogWriter.producer(kafka);
        try {
            for (var next = partitions.poll(); next != null; next = partitions.poll()) {
                for (long at = skipped.getOrDefault(next.getKey(), 0L);
                        at < next.getValue();
                        at += ROUND_OFFSETS) {
                    long end = Math.min(next.getValue(), at + ROUND_OFFSETS);
                    append(producer, next.getKey(), at, end);
                    var before = Map.of(next.getKey(), RecordsToDelete.beforeOffset(end));
                    AdminFutures.get(admin.deleteRecords(before).all());
                }
            }
            return true;
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Checks only a sample of the offsets: a failed or a foreign record shifts all later ones. */
    private void append(
            KafkaProducer<byte[], byte[]> producer, TopicPartition partition, long from, long to)
            throws InterruptedException {
        // With timestamp 0, the next record rolls the segment, and RecordCursor recognizes these.
        ProducerRecord<byte[], byte[]> record = LogWriter.padding(partition, 0);
        for (long at = from; at < to; ) {
            long count = Math.min(to - at, ROUND_OFFSETS / 20);
            for (long i = 1; i < count; i++) {
                var _ = producer.send(record);
            }
            at += count;
            try {
                LogWriter.requireOffset(partition, at - 1, producer.send(record).get());
            } catch (ExecutionException e) {
                throw LogWriter.writeFailed(partition, Objects.requireNonNullElse(e.getCause(), e));
            }
            doneCount.addAndGet(count);
        }
    }
}
