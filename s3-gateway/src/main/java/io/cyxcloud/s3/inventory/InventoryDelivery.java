package io.cyxcloud.s3.inventory;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates inventory reports when they are due. Only the gateway that is assigned the partition of
 * {@code cyx.bucket-events} does so; it reads the topic from the beginning to learn the
 * configurations. One report is generated at a time, on a separate thread, so that polling
 * continues.
 */
public final class InventoryDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryDelivery.class);
    private static final String GROUP = "cyx-inventories";

    private record RunningReport(DueReport due, Future<Boolean> finished) {}

    private final InventoryWriter writer;
    private final RecordDecoder<BucketEvent> decoder = RecordDecoder.lenient(Topics.BUCKET_EVENTS);
    private final RestartBackoff backoff = new RestartBackoff("inventory delivery");
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final ConsumerLoop loop;
    private volatile boolean closing;

    // confined to the polling thread
    private InventorySchedule schedule = new InventorySchedule();
    private @Nullable RunningReport running;

    /** Starts the polling thread. */
    public InventoryDelivery(KafkaAccess kafka, InventoryWriter writer) {

        this.writer = writer;
        this.loop =
                ConsumerLoop.history(
                        "inventories",
                        Topics.BUCKET_EVENTS,
                        kafka,
                        GROUP,
                        ConsumerLoop.Start.ARCHIVE,
                        Scheduler::new);
    }

    @Override
    public void close() {
        closing = true;
        backoff.close();
        executor.shutdownNow();
        loop.close();
    }

    private final class Scheduler implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;

        Scheduler(Consumer<?, ?> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) {
            records.forEach(record -> decoder.read(record).ifPresent(schedule::apply));
            if (isCaughtUp(consumer)) {
                startNextReport();
            }
        }

        /** Drops the schedule. The next owner rebuilds it from the topic. */
        @Override
        public void onRevoked() {
            schedule = new InventorySchedule();
        }
    }

    private static boolean isCaughtUp(Consumer<?, ?> consumer) {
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
}
