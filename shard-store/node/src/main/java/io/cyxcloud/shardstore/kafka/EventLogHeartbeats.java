package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails the heartbeat topic on one thread for all nodes of a process, at one record per node per
 * second. After a failure it reopens the reader at the current end offset.
 */
public final class EventLogHeartbeats implements HeartbeatSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLogHeartbeats.class);
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final Map<DiskId, Consumer<Heartbeat>> subscribers = new ConcurrentHashMap<>();
    private final BackgroundThread thread = new BackgroundThread("heartbeats");

    /** Starts reading at the current end offset. The caller must close this instance. */
    public EventLogHeartbeats(KafkaAccess kafka) {
        this.kafka = kafka;
        EventTail<Heartbeat> first = open();
        thread.start(() -> run(first));
    }

    @Override
    public Subscription subscribe(DiskId node, Consumer<Heartbeat> sink) {
        subscribers.put(node, sink);
        return () -> subscribers.remove(node, sink);
    }

    private EventTail<Heartbeat> open() {
        return EventTail.following(kafka, Topics.HEARTBEATS, EventTail.From.NOW);
    }

    private void run(EventTail<Heartbeat> first) throws InterruptedException {
        follow(first);
        while (thread.pause(RETRY_BACKOFF)) {
            try {
                follow(open());
            } catch (RuntimeException e) {
                LOG.debug("heartbeats still cannot be read", e);
            }
        }
    }

    private void follow(EventTail<Heartbeat> tail) {
        thread.wakeWith(tail::close);
        try {
            tail.run((_, _, heartbeat) -> dispatch(heartbeat));
        } catch (RuntimeException e) {
            LOG.warn("failed to read heartbeats; retrying", e);
        }
    }

    private void dispatch(Heartbeat heartbeat) {
        Consumer<Heartbeat> sink = subscribers.get(heartbeat.disk());
        if (sink != null) {
            sink.accept(heartbeat);
        }
    }

    @Override
    public void close() {
        thread.stop(STOP_MAX);
    }
}
