package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.EventStream.Listener;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Broadcasts new events from the log to listeners. All listeners share one feed and one thread,
 * which exist only while there are listeners. Thread-safe.
 */
public final class EventBroadcaster implements AutoCloseable {
    /** Maximum number of concurrent listeners. Each adds work for every event that it receives. */
    public static final int LISTENERS_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(EventBroadcaster.class);

    private final KafkaAccess kafka;
    private final Map<Listener, EventFeed.Sink> listeners = new ConcurrentHashMap<>();
    private @Nullable EventFeed feed; // guarded by this
    private boolean closed; // guarded by this

    public EventBroadcaster(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /**
     * Subscribes a listener to events appended from now on.
     *
     * @param sink gets every record on the feed's thread, and passes some on to the listener
     * @return false if the listener limit is reached
     */
    public synchronized boolean add(Listener listener, EventFeed.Sink sink) {
        if (closed || listeners.size() >= LISTENERS_MAX) {
            return false;
        }
        listeners.put(listener, sink);
        if (feed == null) {
            EventFeed opened = new EventFeed(kafka, sinceNow());
            feed = opened;
            var _ = Thread.ofPlatform().daemon().name("console-events").start(() -> run(opened));
        }
        return true;
    }

    /** Unsubscribes a listener. */
    public synchronized void remove(Listener listener) {
        listeners.remove(listener);
        if (listeners.isEmpty() && feed != null) {
            feed.close();
            feed = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        for (Listener listener : Set.copyOf(listeners.keySet())) {
            listener.onEnd();
            remove(listener);
        }
    }

    private static Map<Topic<?>, Long> sinceNow() {
        Map<Topic<?>, Long> since = new HashMap<>();
        Topics.ALL.forEach(topic -> since.put(topic, System.currentTimeMillis()));
        return since;
    }

    private void run(EventFeed current) {
        try {
            current.run(entry -> listeners.values().forEach(sink -> sink.accept(entry)));
        } catch (RuntimeException e) {
            LOG.warn("event feed failed", e);
            synchronized (this) {
                if (feed == current) { // A newer feed may have replaced this one.
                    feed = null;
                    for (Listener listener : Set.copyOf(listeners.keySet())) {
                        listener.onEnd();
                        listeners.remove(listener);
                    }
                }
            }
        }
    }
}
