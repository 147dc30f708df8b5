package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.disk.Heartbeat;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes one heartbeat per period from a dedicated thread, which may block while the event log
 * is unavailable. A heartbeat is skipped while the previous one is in flight, because a burst of
 * stale heartbeats after an outage carries no information.
 */
public final class HeartbeatSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

    private final ShardEventSink eventSink;
    private final LongFunction<Optional<Heartbeat>> heartbeatFactory;
    private final ScheduledExecutorService thread;
    // Both fields are confined to the heartbeat thread.
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private long sequence;

    /**
     * Creates a sender.
     *
     * @param heartbeatFactory builds the heartbeat for a sequence number, starting at 1, or returns
     *     empty to skip it
     */
    public HeartbeatSender(
            String name,
            ShardEventSink eventSink,
            LongFunction<Optional<Heartbeat>> heartbeatFactory) {
        this.eventSink = eventSink;
        this.heartbeatFactory = heartbeatFactory;
        this.thread =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("heartbeat-" + name).factory());
    }

    public void start(Duration period) {
        thread.execute(() -> tick(period.toNanos()));
    }

    /** Sends an additional heartbeat. Does not block. */
    public void sendNow() {
        try {
            thread.execute(this::sendHeartbeat);
        } catch (RejectedExecutionException e) {
            // The sender is closed.
        }
    }

    private void tick(long periodNanos) {
        sendHeartbeat();
        try {
            var _ =
                    thread.schedule(
                            () -> tick(periodNanos),
                            SharedTicks.nanosUntilNext(periodNanos),
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The sender is closed.
        }
    }

    private void sendHeartbeat() {
        if (!last.isDone()) {
            return;
        }
        try {
            Optional<Heartbeat> next = heartbeatFactory.apply(sequence + 1);
            if (next.isPresent()) {
                sequence++;
                last = eventSink.publish(next.get());
            }
        } catch (RuntimeException e) {
            // An exception would cancel the schedule, and the next heartbeat may succeed.
            LOG.warn("failed to send a heartbeat: {}", e.toString());
        }
    }

    /** Stops sending without waiting for an in-flight heartbeat. */
    @Override
    public void close() {
        var _ = thread.shutdownNow();
    }
}
