package io.cyxcloud.s3.inventory;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.FaultPauses;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.client.OutOfHistoryException;
import io.cyxcloud.s3.core.S3Exception;
import io.cyxcloud.s3.core.inventory.WantedInventories;
import io.cyxcloud.s3.core.inventory.WantedInventories.Due;
import io.cyxcloud.s3.handlers.InventoryObjects;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates inventory reports when they are due. Only the gateway that is assigned the partition of {@code cyx.bucket-events} does so; it reads the topic from the beginning to learn the configurations. One report is generated at a time, on a separate thread, so that polling continues.
 */
public final class InventoryDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryDelivery.class);
    private static final String GROUP = "cyx-inventories";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private record UnderWay(Due due, Future<Boolean> ended) {}

    private final KafkaAccess kafka;
    private final InventoryObjects objects;
    private final RecordDecoder<BucketEvent> decoder = RecordDecoder.lenient(Topics.BUCKET_EVENTS);
    private final FaultPauses pauses = new FaultPauses("inventory delivery");
    private final ExecutorService making = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread thread;
    private volatile boolean closing;

    // confined to the polling thread
    private WantedInventories wanted = new WantedInventories();
    private @Nullable UnderWay underWay;

    /**
 * Starts the polling thread.
 */
    public InventoryDelivery(KafkaAccess kafka, InventoryObjects objects) {
        this.kafka = kafka;
        this.objects = objects;
        this.thread = Thread.ofPlatform().daemon().name("inventories").start(this::run);
    }

    @Override
    public void close() {
        closing = true;
        pauses.close();
        making.shutdownNow();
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
            wanted = new WantedInventories();
            try (KafkaConsumer<byte[], byte[]> consumer = GroupConsumer.open(kafka, GROUP)) {
                consumer.subscribe(List.of(Topics.BUCKET_EVENTS.name()), new Handover());
                follow(consumer);
            } catch (RuntimeException e) {
                if (!closing) {
                    pauses.pause(e);
                }
            }
        }
    }

    private void follow(KafkaConsumer<byte[], byte[]> consumer) {
        while (!closing) {
            consumer.poll(POLL_MAX)
                    .forEach(record -> decoder.read(record).ifPresent(wanted::apply));
            if (knowsAll(consumer)) {
                goOn();
            }
        }
    }

    private static boolean knowsAll(KafkaConsumer<byte[], byte[]> consumer) {
        return !consumer.assignment().isEmpty()
                && consumer.assignment().stream()
                        .allMatch(partition -> consumer.currentLag(partition).orElse(1) == 0);
    }

    /**
 * Starts the next due report once the previous one has finished.
 */
    private void goOn() {
        if (underWay != null) {
            if (!underWay.ended().isDone()) {
                return;
            }
            if (underWay.ended().resultNow()) {
                wanted.end(underWay.due());
            }
            underWay = null;
        }
        Due next = wanted.next(objects.logMs());
        if (next != null && !closing) {
            underWay = new UnderWay(next, making.submit(() -> make(next)));
        }
    }

    /**
 * Generates a report. Returns false if it should be retried.
 */
    private boolean make(Due due) {
        try {
            objects.write(due);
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
                pauses.pause(e);
            }
            return false;
        }
    }

    /**
 * Drops the schedule on revocation. The next owner rebuilds it from the topic.
 */
    private final class Handover implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            wanted = new WantedInventories();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }
}
