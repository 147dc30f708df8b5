package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.Heartbeat;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails the heartbeat topic on one thread for all nodes of a process, at one record per node per
 * second. After a failure it reopens the reader at the current end offset.
 */
public final class EventLogHeartbeats implements HeartbeatSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLogHeartbeats.class);
    private static final long RETRY_BACKOFF_MS = 1_000;
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final Map<NodeId, Consumer<Heartbeat>> subscribers = new ConcurrentHashMap<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private @Nullable EventTail<Heartbeat> tail;

    /** Starts reading at the current end offset. The caller must close this instance. */
    public EventLogHeartbeats(KafkaAccess kafka) {
        this.kafka = kafka;
        EventTail<Heartbeat> first = open();
        this.tail = first;
        this.thread = Thread.ofPlatform().daemon().name("heartbeats").unstarted(() -> run(first));
        thread.start();
    }

    @Override
    public Subscription subscribe(NodeId node, Consumer<Heartbeat> sink) {
        subscribers.put(node, sink);
        return () -> subscribers.remove(node, sink);
    }

    private EventTail<Heartbeat> open() {
        return EventTail.following(kafka, Topics.HEARTBEATS, EventTail.From.NOW);
    }

    private void run(EventTail<Heartbeat> first) {
        EventTail<Heartbeat> current = first;
        while (true) {
            try {
                current.run((position, timestampMs, heartbeat) -> dispatch(heartbeat));
                return; // The reader was closed.
            } catch (RuntimeException e) {
                LOG.warn("failed to read heartbeats; retrying", e);
            }
            @Nullable EventTail<Heartbeat> next = reopen();
            if (next == null) {
                return;
            }
            current = next;
        }
    }

    private void dispatch(Heartbeat heartbeat) {
        Consumer<Heartbeat> sink = subscribers.get(heartbeat.node());
        if (sink != null) {
            sink.accept(heartbeat);
        }
    }

    private @Nullable EventTail<Heartbeat> reopen() {
        while (true) {
            try {
                if (closing.await(RETRY_BACKOFF_MS, TimeUnit.MILLISECONDS)) {
                    return null;
                }
                EventTail<Heartbeat> next = open();
                synchronized (this) {
                    if (closing.getCount() == 0) {
                        next.closeIdle();
                        return null;
                    }
                    tail = next;
                }
                return next;
            } catch (InterruptedException e) {
                return null;
            } catch (RuntimeException e) {
                LOG.debug("heartbeats still cannot be read", e);
            }
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closing.countDown();
            if (tail != null) {
                tail.close();
            }
        }
        try {
            thread.join(STOP_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
