package io.cyxcloud.s3.notification;

import io.cyxcloud.events.log.KafkaAccess;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers S3 event notifications to targets, at least once and in order per key. Any number of
 * processes can share the work. Thread-safe.
 */
public final class NotificationService implements AutoCloseable {
    private final Map<String, TargetFeed> feeds = new HashMap<>();
    private final Function<String, Optional<TargetAddress>> addresses;
    private final KafkaAccess kafka;
    private final TargetMessages messages;

    /**
     * Creates a service without targets.
     *
     * @param addresses finds a target by name. It is called for each message, so none goes to an
     *     address that has been replaced
     */
    public NotificationService(
            Function<String, Optional<TargetAddress>> addresses,
            KafkaAccess kafka,
            TargetMessages messages) {
        this.addresses = addresses;
        this.kafka = kafka;
        this.messages = messages;
    }

    /** Starts and stops feeds, so that exactly these targets have one. */
    public synchronized void serve(Set<String> names) {
        Map.copyOf(feeds)
                .forEach((name, feed) -> {
                    if (!names.contains(name)) {
                        feeds.remove(name);
                        feed.close();
                    }
                });
        for (String name : names) {
            feeds.computeIfAbsent(
                    name, _ -> new TargetFeed(name, new CurrentSink(name), kafka, messages));
        }
    }

    @Override
    public void close() {
        serve(Set.of());
    }

    /** Delivers to the address that a name has now. */
    private final class CurrentSink implements NotificationSink {
        private final String name;
        private @Nullable TargetAddress address;
        private @Nullable NotificationSink sink;

        CurrentSink(String name) {
            this.name = name;
        }

        @Override
        public void deliver(String key, String message) throws IOException, InterruptedException {
            sinkFor(
                            addresses
                                    .apply(name)
                                    .orElseThrow(() -> new IOException("the target was removed")))
                    .deliver(key, message);
        }

        private synchronized NotificationSink sinkFor(TargetAddress current) {
            if (sink == null || !current.equals(address)) {
                close();
                sink = NotificationSink.open(current, kafka);
                address = current;
            }
            return sink;
        }

        @Override
        public synchronized void close() {
            if (sink != null) {
                sink.close();
            }
        }
    }
}
