package io.cyxcloud.s3.notification;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.topic.Topics;

import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Consumes and delivers one target's notifications. Each target has its own consumer group, so
 * targets do not block each other. An offset is committed once the target has accepted everything
 * before it.
 *
 * <p>One thread keeps polling while another delivers, so an unavailable target does not evict the
 * consumer from its group. When partitions are revoked, the delivery in flight is abandoned and the
 * new owner repeats it.
 */
final class TargetFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TargetFeed.class);

    private static final String GROUP_PREFIX = "cyx-notifications.";
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final String name;
    private final KafkaAccess kafka;
    private final RecordDecoder<ObjectNotification> decoder =
            RecordDecoder.lenient(Topics.NOTIFICATIONS);
    private final RestartBackoff backoff;
    private final NotificationSink target;
    private final NotificationDeliverer deliveries;
    private final ExecutorService deliverer;
    private final Thread thread;
    private volatile boolean closing;

    private volatile @Nullable Future<?> currentDelivery;

    /** Starts the polling thread. */
    TargetFeed(String name, NotificationSink target, KafkaAccess kafka, String region) {
        this.name = name;
        this.kafka = kafka;
        this.target = target;
        this.backoff = new RestartBackoff("notification target " + name);
        this.deliveries = new NotificationDeliverer(target, region, backoff);
        this.deliverer = Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
        this.thread = Thread.ofPlatform().name("notifications-" + name).start(this::run);
    }

    @Override
    public void close() {
        closing = true;
        backoff.close();
        abandon(); // no interrupt: a consumer that does not leave its group cleanly delays the
                   // rebalance
        try {
            if (!thread.join(STOP_MAX)) {
                LOG.warn("notification target {} did not stop within the shutdown timeout", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        deliverer.shutdownNow();
        deliveries.close();
        target.close();
    }

    private void run() {
        while (!closing) {
            try (KafkaConsumer<byte[], byte[]> consumer =
                    GroupConsumer.open(kafka, GROUP_PREFIX + name)) {
                consumer.subscribe(
                        List.of(Topics.NOTIFICATIONS.name()), new RebalanceListener(consumer));
                while (!closing) {
                    consumer.resume(consumer.paused());
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_MAX);
                    if (!records.isEmpty() && deliver(consumer, records)) {
                        consumer.commitSync();
                    }
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) { // a broker is unavailable, or the group has rebalanced
                abandon();
                if (!closing) {
                    backoff.backoff(e);
                }
            }
        }
    }

    /**
     * Returns true once the target has accepted all records, or false if the delivery was
     * abandoned.
     */
    private boolean deliver(
            KafkaConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
            throws InterruptedException {
        List<ObjectNotification> batch = forThisTarget(records);
        if (batch.isEmpty()) {
            return true;
        }
        consumer.pause(consumer.assignment());
        Future<?> delivery =
                deliverer.submit(() -> {
                    deliveries.deliver(batch);
                    return batch.size();
                });
        currentDelivery = delivery;
        while (true) {
            try {
                var _ = delivery.get(POLL_MAX.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                if (closing) {
                    abandon();
                }
                var _ =
                        consumer.poll(
                                Duration
                                        .ZERO); // all partitions are paused; this poll only keeps
                                                // the group membership
            } catch (CancellationException e) {
                return false;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private List<ObjectNotification> forThisTarget(ConsumerRecords<byte[], byte[]> records) {
        List<ObjectNotification> matching = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            // A record of newer software throws, so its notification is not lost.
            decoder.read(record)
                    .filter(event -> event.target().equals(name))
                    .ifPresent(matching::add);
        }
        return matching;
    }

    private void abandon() {
        Future<?> delivery = currentDelivery;
        if (delivery != null) {
            delivery.cancel(true);
        }
    }

    /** Abandons the delivery in flight when partitions move between group members. */
    private final class RebalanceListener implements ConsumerRebalanceListener {
        private final KafkaConsumer<byte[], byte[]> consumer;

        RebalanceListener(KafkaConsumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            abandon();
        }

        /**
         * Pauses new partitions, so that no records arrive before an abandoned delivery is noticed.
         */
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
        }
    }
}
