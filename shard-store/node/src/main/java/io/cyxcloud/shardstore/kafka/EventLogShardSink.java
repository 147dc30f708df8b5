package io.cyxcloud.shardstore.kafka;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes to the event log, keying shard events by stream and heartbeats by node. */
public final class EventLogShardSink implements ShardEventSink {
    private static final Logger LOG = LoggerFactory.getLogger(EventLogShardSink.class);

    private final EventLog log;
    private final MissingPartitions partitions;
    private final AtomicBoolean hasSkipped = new AtomicBoolean();

    public EventLogShardSink(EventLog log) {
        this.log = log;
        this.partitions =
                new MissingPartitions(
                        () -> log.fetchPartitionCount(Topics.SHARD_EVENTS), InstantSource.system());
    }

    /** Skips a shard whose partition a restore has undone, because its append would never end. */
    @Override
    public CompletableFuture<?> publish(ShardEvent event) {
        int partition = event.shard().chunk().stream().pinnedPartition();
        if (partition < log.partitionCount(Topics.SHARD_EVENTS)
                || !partitions.isMissing(partition, event.atMs())) {
            return publishNew(event);
        }
        if (!hasSkipped.getAndSet(true)) {
            LOG.warn(
                    "the log was restored from before a growth, and lacks the partition of {}. Such shards are kept until 'cyxcloud topics grow' runs again, or a purge discards them",
                    event.shard());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> publish(Heartbeat heartbeat) {
        byte[] key = RecordKeys.ofText(heartbeat.disk().value());
        return log.append(Topics.HEARTBEATS, key, heartbeat);
    }

    @Override
    public CompletableFuture<?> publishNew(ShardEvent event) {
        byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
        return log.append(Topics.SHARD_EVENTS, key, event);
    }
}
