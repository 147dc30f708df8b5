package io.cyxcloud.s3.notification;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;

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

    private static final String GROUP_PREFIX = "cyx-notifications.";
    private static final Duration POLL_MAX = Duration.ofMillis(500);

    private final String name;

    private final RecordDecoder<ObjectNotification> decoder =
            RecordDecoder.lenient(Topics.NOTIFICATIONS).withApicurio();
    private final RestartBackoff backoff;
    private final NotificationSink target;
    private final NotificationDeliverer deliveries;
    private final ExecutorService deliverer;
    private final ConsumerLoop loop;

    /** Starts the polling thread. */
    TargetFeed(String name, NotificationSink target, KafkaAccess kafka, TargetMessages messages) {
        this.name = name;

        this.target = target;
        this.backoff = new RestartBackoff("notification target " + name);
        this.deliveries = new NotificationDeliverer(target, messages::format, backoff);
        this.deliverer = Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
        this.loop =
                ConsumerLoop.history(
                        "notifications-" + name,
                        Topics.NOTIFICATIONS,
                        kafka,
                        GROUP_PREFIX + name,
                        ConsumerLoop.Start.ARCHIVE,
                        Dispatcher::new);
    }

    @Override
    public void close() {
        loop.close();
        backoff.close();
        deliverer.shutdownNow();
        deliveries.close();
        target.close();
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

    /** Keeps all partitions paused while a delivery is in flight. */
    private final class Dispatcher implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;
        private @Nullable Future<?> delivery;

        Dispatcher(Consumer<?, ?> consumer) {
            this.consumer = consumer;
        }

        /** During a delivery, a poll only keeps the group membership. */
        @Override
        public Duration pollTimeout() {
            return delivery == null ? POLL_MAX : Duration.ZERO;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) throws InterruptedException {
            List<ObjectNotification> batch = forThisTarget(records);
            if (!batch.isEmpty()) {
                consumer.pause(consumer.assignment());
                delivery =
                        deliverer.submit(() -> {
                            deliveries.deliver(batch);
                            return batch.size();
                        });
            }
            boolean commit = delivery == null ? !records.isEmpty() : awaitAccepted(delivery);
            if (commit) {
                delivery = null;
                consumer.commitSync();
                consumer.resume(consumer.paused());
            }
        }

        /**
         * Abandons the delivery in flight. The next assignment starts without paused partitions.
         */
        @Override
        public void onRevoked() {
            if (delivery != null) {
                delivery.cancel(true);
                delivery = null;
            }
        }

        private static boolean awaitAccepted(Future<?> delivery) throws InterruptedException {
            try {
                var _ = delivery.get(POLL_MAX.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                return false;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }
}
