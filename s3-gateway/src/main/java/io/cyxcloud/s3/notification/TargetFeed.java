package io.cyxcloud.s3.notification;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.FaultPauses;
import io.cyxcloud.events.log.GroupConsumer;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.topic.Topics;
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
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one target what it is to be told. Each target has a consumer group of its own, so that
 * none waits for another; its position is committed when the target has everything before it.
 *
 * <p>One thread polls, also while a batch is being delivered by another, so that a target that is
 * down does not cost the group its member. When partitions go to somebody else, what is under way
 * is given up, and delivered by the other one.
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
    private final FaultPauses pauses;
    private final Target target;
    private final Deliveries deliveries;
    private final ExecutorService deliverer;
    private final Thread thread;
    private volatile boolean closing;

    private volatile @Nullable Future<?> underWay;

    /** Starts. */
    TargetFeed(String name, Target target, KafkaAccess kafka, String region) {
        this.name = name;
        this.kafka = kafka;
        this.target = target;
        this.pauses = new FaultPauses("notification target " + name);
        this.deliveries = new Deliveries(target, region, pauses);
        this.deliverer = Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
        this.thread = Thread.ofPlatform().name("notifications-" + name).start(this::run);
    }

    @Override
    public void close() {
        closing = true;
        pauses.close();
        abandon(); // no interrupt: who does not leave the group in order holds it up
        try {
            if (!thread.join(STOP_MAX)) {
                LOG.warn("notification target {} is left behind: it does not stop in time", name);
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
                consumer.subscribe(List.of(Topics.NOTIFICATIONS.name()), new Handover(consumer));
                while (!closing) {
                    consumer.resume(consumer.paused());
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_MAX);
                    if (!records.isEmpty() && deliver(consumer, records)) {
                        consumer.commitSync();
                    }
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) { // a broker is away, or the group has changed
                abandon();
                if (!closing) {
                    pauses.pause(e);
                }
            }
        }
    }

    /** Whether the target has them all; not when the partitions went to somebody else. */
    private boolean deliver(
            KafkaConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
            throws InterruptedException {
        List<ObjectNotification> batch = mine(records);
        if (batch.isEmpty()) {
            return true;
        }
        consumer.pause(consumer.assignment());
        Future<?> delivery =
                deliverer.submit(() -> {
                    deliveries.deliver(batch);
                    return batch.size();
                });
        underWay = delivery;
        while (true) {
            try {
                var _ = delivery.get(POLL_MAX.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                if (closing) {
                    abandon();
                }
                var _ = consumer.poll(Duration.ZERO); // all is paused: it says that we live
            } catch (CancellationException e) {
                return false;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private List<ObjectNotification> mine(ConsumerRecords<byte[], byte[]> records) {
        List<ObjectNotification> mine = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            // A record of newer software throws, so its notification is not lost.
            decoder.read(record).filter(event -> event.target().equals(name)).ifPresent(mine::add);
        }
        return mine;
    }

    private void abandon() {
        Future<?> delivery = underWay;
        if (delivery != null) {
            delivery.cancel(true);
        }
    }

    /** Of partitions, between members of the group. */
    private final class Handover implements ConsumerRebalanceListener {
        private final KafkaConsumer<byte[], byte[]> consumer;

        Handover(KafkaConsumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            abandon();
        }

        /** Nothing may come while a delivery that was given up is still to be noticed. */
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
        }
    }
}
