package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import java.util.concurrent.CompletableFuture;

/** Publishes to the event log, keying shard events by stream and heartbeats by node. */
public final class EventLogShardSink implements ShardEventSink {
    private final EventLog log;

    public EventLogShardSink(EventLog log) {
        this.log = log;
    }

    @Override
    public CompletableFuture<?> publish(ShardEvent event) {
        byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
        return log.append(Topics.SHARD_EVENTS, key, event);
    }

    @Override
    public CompletableFuture<?> publish(Heartbeat heartbeat) {
        byte[] key = RecordKeys.ofText(heartbeat.disk().value());
        return log.append(Topics.HEARTBEATS, key, heartbeat);
    }
}
