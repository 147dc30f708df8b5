package io.cyxcloud.s3.inventory;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.S3Exception;

import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Generates inventory reports when they are due. Only the gateway that is assigned the partition of
 * {@code cyx.bucket-events} does so; it reads the topic from the beginning to learn the
 * configurations. One report is generated at a time, on a separate thread, so that polling
 * continues.
 */
public final class InventoryDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryDelivery.class);
    private static final String GROUP = "cyx-inventories";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private record RunningReport(DueReport due, Future<Boolean> finished) {}

    private final KafkaAccess kafka;
    private final InventoryWriter writer;
    private final RecordDecoder<BucketEvent> decoder = RecordDecoder.lenient(Topics.BUCKET_EVENTS);
    private final RestartBackoff backoff = new RestartBackoff("inventory delivery");
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread thread;
    private volatile boolean closing;

    // confined to the polling thread
    private InventorySchedule schedule = new InventorySchedule();
    private @Nullable RunningReport running;

    /** Starts the polling thread. */
    public InventoryDelivery(KafkaAccess kafka, InventoryWriter writer) {
        this.kafka = kafka;
        this.writer = writer;
        this.thread = Thread.ofPlatform().daemon().name("inventories").start(this::run);
    }

    @Override
    public void close() {
        closing = true;
        backoff.close();
        executor.shutdownNow();
        try {
            if (!thread.join(STOP_MAX)) {
                LOG.warn("inventory delivery did not stop within the shutdown timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!closing) {
            schedule = new InventorySchedule();
            try (KafkaConsumer<byte[], byte[]> consumer = GroupConsumer.open(kafka, GROUP)) {
                consumer.subscribe(List.of(Topics.BUCKET_EVENTS.name()), new RebalanceListener());
                follow(consumer);
            } catch (RuntimeException e) {
                if (!closing) {
                    backoff.backoff(e);
                }
            }
        }
    }

    private void follow(KafkaConsumer<byte[], byte[]> consumer) {
        while (!closing) {
            consumer.poll(POLL_MAX)
                    .forEach(record -> decoder.read(record).ifPresent(schedule::apply));
            if (isCaughtUp(consumer)) {
                startNextReport();
            }
        }
    }

    private static boolean isCaughtUp(KafkaConsumer<byte[], byte[]> consumer) {
        return !consumer.assignment().isEmpty()
                && consumer.assignment().stream()
                        .allMatch(partition -> consumer.currentLag(partition).orElse(1) == 0);
    }

    /** Starts the next due report once the previous one has finished. */
    private void startNextReport() {
        if (running != null) {
            if (!running.finished().isDone()) {
                return;
            }
            if (running.finished().resultNow()) {
                schedule.markFinished(running.due());
            }
            running = null;
        }
        DueReport next = schedule.next(writer.logMs());
        if (next != null && !closing) {
            running = new RunningReport(next, executor.submit(() -> generate(next)));
        }
    }

    /** Generates a report. Returns false if it should be retried. */
    private boolean generate(DueReport due) {
        try {
            writer.write(due);
            return true;
        } catch (S3Exception | OutOfHistoryException e) {
            LOG.warn(
                    "skipping inventory report {} of {} as of {}: {}",
                    due.configuration().id(),
                    due.bucket(),
                    Instant.ofEpochMilli(due.atMs()),
                    e.getMessage());
            return true;
        } catch (IOException | RuntimeException e) {
            if (!closing) {
                backoff.backoff(e);
            }
            return false;
        }
    }

    /** Drops the schedule on revocation. The next owner rebuilds it from the topic. */
    private final class RebalanceListener implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            schedule = new InventorySchedule();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }
}
