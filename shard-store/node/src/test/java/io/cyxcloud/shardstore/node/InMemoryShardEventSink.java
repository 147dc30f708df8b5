package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.kafka.HeartbeatSource;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** An in-memory event log that can simulate an outage. */
final class InMemoryShardEventSink implements ShardEventSink, HeartbeatSource {
    final List<ShardEvent> events = new CopyOnWriteArrayList<>();
    final List<Heartbeat> heartbeats = new CopyOnWriteArrayList<>();
    private final List<Consumer<Heartbeat>> followers = new CopyOnWriteArrayList<>();
    volatile boolean unavailable;

    @Override
    public CompletableFuture<?> publish(ShardEvent event) {
        return append(events, event);
    }

    @Override
    public CompletableFuture<?> publish(Heartbeat heartbeat) {
        CompletableFuture<?> appended = append(heartbeats, heartbeat);
        followers.forEach(follower -> follower.accept(heartbeat));
        return appended;
    }

    @Override
    public Subscription subscribe(DiskId node, Consumer<Heartbeat> sink) {
        followers.add(sink);
        return () -> followers.remove(sink);
    }

    private <T> CompletableFuture<?> append(List<T> log, T record) {
        if (unavailable) {
            return CompletableFuture.failedFuture(new IllegalStateException("away"));
        }
        log.add(record);
        return CompletableFuture.completedFuture(log.size());
    }
}
